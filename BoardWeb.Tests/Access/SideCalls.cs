using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Histories;
using Connect.BoardWeb.Tests.Histories.Model;
using Connect.BoardWeb.Tests.Histories.TwoSides;
using Xunit;

namespace Connect.BoardWeb.Tests.Access;

/// <summary>A person who has signed up, with their session and a token of their own.</summary>
internal sealed record SidePerson(Guid Id, string Name, Login Browser, Login Program);

/// <summary>What people do with accounts and tokens on one side of a partition.</summary>
internal static class SideCalls
{
    public const string Password = "four words are enough";

    public static string NewName() => $"p{Guid.NewGuid():N}"[..12];

    public static async Task<SidePerson> PersonAsync(this Side side, string role = "member")
    {
        var name = NewName();
        var browser = new Login(new(name));
        Assert.Equal(302, (await side.FormAsync(browser, "/signup", ("name", name), ("password", Password))).Status);
        var account = await side.AccountAsync(name);
        await side.CallAsync($"PUT accounts/{account.Id}/role", new { role });
        return new(account.Id, name, browser, new(new(name), await side.Board.Node.OwnTokenAsync(account)));
    }

    public static async Task<AccountView> AccountAsync(this Side side, string name) =>
        Assert.Single(await side.Board.Node.Service<AccountReader>().NamedAsync(name, default));

    /// <param name="by">Null for the first administrator.</param>
    public static async Task<(Guid Id, Login Login)> TokenAsync(
        this Side side,
        Login? by,
        string? account = null,
        IReadOnlyList<string>? scopes = null
    )
    {
        var made = await side.CallAsync("POST tokens", new { account, scopes }, by);
        return ((Guid)made["id"]!, new(new("a token"), (string?)made["token"]));
    }

    /// <summary>Null if the password is refused.</summary>
    public static async Task<Login?> SignInAsync(this Side side, string name, string? password = Password)
    {
        var browser = new Login(new(name));
        return (await side.FormAsync(browser, "/signin", ("name", name), ("password", password))).Status == 302 ? browser : null;
    }

    public static async Task<Answer> FormAsync(this Side side, Login who, string address, params (string Name, object? Value)[] fields)
    {
        var page = await side.Board.SendAsync(who, new(HttpMethod.Get, "/signin"));
        var request = new HttpRequestMessage(HttpMethod.Post, address);
        request.Headers.Add("RequestVerificationToken", page.Find("__RequestVerificationToken\"[^>]*value=\"([^\"]+)"));
        request.Content = new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, $"{field.Value}")));
        var answer = await side.Board.SendAsync(who, request);
        Assert.True(answer.Status < 500, $"{address}: {answer.Body}");
        return answer;
    }

    public static (string Name, object? Value)[] HiddenFields(this Answer page) =>
        [
            .. Regex
                .Matches(page.Body, "type=\"hidden\" name=\"(\\w+)\" value=\"([^\"]*)")
                .Select(m => (m.Groups[1].Value, (object?)WebUtility.HtmlDecode(m.Groups[2].Value))),
        ];

    public static async Task<List<JsonNode>> ListAsync(this Side side, string address, Login? who = null) =>
        [.. (await side.CallAsync($"GET {address}", who: who))["items"]!.AsArray().OfType<JsonNode>()];

    public static async Task<bool> AdministersAsync(this Side side, Login who) =>
        (await side.Board.GetAsync(who, who.Token is null ? "/admin/held-grants" : "/api/v1/held-grants")).Status == 200;
}
