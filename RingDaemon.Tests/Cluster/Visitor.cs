using System.Net;
using System.Text.RegularExpressions;
using Connect.Node;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>A browser without scripts: it keeps cookies and sends forms with their hidden fields.</summary>
internal sealed partial class Visitor : IDisposable
{
    public const string Password = "four words are enough";

    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            UseProxy = false,
            CookieContainer = new(),
            AutomaticDecompression = DecompressionMethods.GZip,
        }.WrapSocketErrors()
    );
    private string _name = "";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async Task SignUpAsync(string board, string name)
    {
        _name = name;
        // For ten seconds after a lock-out, a node may replace the keys for forms. Then the user must load the form again.
        var status = await SendFormAsync(board + "/signup", name);
        if (status == HttpStatusCode.BadRequest)
            status = await SendFormAsync(board + "/signup", name);
        Assert.True(status == HttpStatusCode.OK && await IsSignedInAsync(board), $"{name} could not sign up: {status}");
    }

    public async Task SignInAsync(string board, string name)
    {
        _name = name;
        var status = await SendFormAsync(board + "/signin", name);
        Assert.True(status == HttpStatusCode.OK && await IsSignedInAsync(board), $"{name} could not sign in: {status}");
    }

    private async Task<HttpStatusCode> SendFormAsync(string url, string name)
    {
        var form = await _http.GetStringAsync(url, Cancel);
        var fields = InputPattern()
            .Matches(form[form.IndexOf("<main", StringComparison.Ordinal)..])
            .Select(m => m.Value)
            .ToDictionary(
                i => Of(i, "name"),
                i =>
                    Of(i, "type") == "hidden" ? Of(i, "value")
                    : Of(i, "type") == "password" ? Password
                    : Of(i, "name") == "Name" ? name
                    : ""
            );
        using var answer = await _http.PostAsync(url, new FormUrlEncodedContent(fields), Cancel);
        return answer.StatusCode;
    }

    public async Task<bool> IsSignedInAsync(string board) =>
        (await _http.GetStringAsync(board + "/", Cancel)).Contains(_name, StringComparison.Ordinal);

    /// <summary>Whether a page has this text. False also if there is no such page for this visitor.</summary>
    public async Task<bool> SeesAsync(string url, string text)
    {
        using var page = await _http.GetAsync(url, Cancel);
        Assert.True(page.StatusCode is HttpStatusCode.OK or HttpStatusCode.NotFound, $"{url}: {page.StatusCode}");
        return (await page.Content.ReadAsStringAsync(Cancel)).Contains(text, StringComparison.Ordinal);
    }

    public void Dispose() => _http.Dispose();

    private static string Of(string input, string attribute) => Regex.Match(input, $"{attribute}=\"([^\"]*)\"").Groups[1].Value;

    [GeneratedRegex(@"<input\s[^>]*>")]
    private static partial Regex InputPattern();
}
