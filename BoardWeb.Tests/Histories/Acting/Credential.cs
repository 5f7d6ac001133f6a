using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>A session or a token that the board has handed out, or the sender of an email. It is still used after it has ended.</summary>
/// <param name="row">That of the session, the token or the account; null for a guest.</param>
internal sealed partial class Credential(Row? row, Login login)
{
    private string? _formToken;

    public Row? Row => row;

    public Login Login => login;

    public string Account => row?[row.Table == "account" ? "id" : "account_id"] ?? "";

    /// <summary>The cookies after its latest request.</summary>
    private Login Latest { get; set; } = new(Person.Guest);

    public static IEnumerable<Credential> TokensIn(string text, IEnumerable<Row> rows) =>
        from token in Token().Matches(text).Select(found => found.Value).Distinct()
        let hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)))
        from stored in rows
        where stored["token_hash"] == hash || stored["doc_key"] == hash
        select new Credential(stored, new(Person.Guest, token));

    /// <summary>The sessions and tokens that its latest request has got.</summary>
    public IEnumerable<Credential> Received(Answer answer, List<Row> rows) =>
        rows.Where(each => each.Table == "begun_session")
            .Select(begun => new Credential(begun, Latest))
            .Concat(TokensIn(answer.Body, rows));

    /// <summary>Its own cookies stay as they are.</summary>
    public async Task<Answer> SendAsync(HistoryBoard board, Request request)
    {
        var message = request.ToHttp();
        if (!request.IsApi)
            message.Headers.Add("RequestVerificationToken", _formToken ??= await board.FormTokenAsync(login));
        Latest = new(Person.Guest, login.Token);
        foreach (var (name, cookie) in login.Cookies)
            Latest.Cookies[name] = cookie;
        if (request.Fields["opened"].FirstOrDefault() is { } link)
            await board.SendAsync(Latest, new(HttpMethod.Get, link));
        return await board.SendAsync(Latest, message);
    }

    [GeneratedRegex(@"connect\w*_[\w-]{43,}")]
    private static partial Regex Token();
}
