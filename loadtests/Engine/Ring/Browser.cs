using System.IO.Compression;
using System.Net;
using System.Text.RegularExpressions;
using Connect.Node;

namespace Connect.LoadTests.Ring;

/// <summary>Requests the pages of a board like a browser without scripts: with cookies and compression, but without images and
/// styles.</summary>
public sealed partial class Browser : IDisposable
{
    /// <summary>The name of the form field with the antiforgery token.</summary>
    public const string FormTokenField = "__RequestVerificationToken";

    /// <summary>A <c>User-Agent</c> whose views a board counts. It must report what was read: see <see cref="LastPostAsync"/>.</summary>
    public const string Firefox = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";

    /// <param name="url">The address of a board or of the load balancer.</param>
    /// <param name="timeout">The time limit of each request.</param>
    /// <param name="connections">The maximum number of requests at the same time.</param>
    /// <param name="from">An address of this machine; null for any.</param>
    public Browser(string url, TimeSpan timeout, int connections = int.MaxValue, IPAddress? from = null)
    {
        Http = new(
            new SocketsHttpHandler
            {
                UseProxy = false,
                AutomaticDecompression = DecompressionMethods.None,
                MaxConnectionsPerServer = connections,
                CookieContainer = Cookies,
            }
                .From(from)
                .WrapSocketErrors()
        )
        {
            BaseAddress = new(url),
            Timeout = timeout,
        };
        Http.DefaultRequestHeaders.AcceptEncoding.ParseAdd("br");
    }

    /// <summary>Requests compressed pages, and does not decompress them.</summary>
    public HttpClient Http { get; }

    public CookieContainer Cookies { get; } = new();

    /// <summary>The value of the header <c>Cookie</c> in the next request.</summary>
    public string CookieHeader => Cookies.GetCookieHeader(Http.BaseAddress!);

    /// <summary>True if the board answered with 429 or 503 during the last sign-up or sign-in. Another attempt can succeed.</summary>
    public bool WasBusy { get; private set; }

    /// <summary>The post that a reader of this whole page reports as read; null if the page asks for no report.</summary>
    public static async Task<string?> LastPostAsync(HttpContent page)
    {
        var sent = await page.ReadAsStreamAsync();
        var isCompressed = page.Headers.ContentEncoding.Contains("br");
        using var text = new StreamReader(isCompressed ? new BrotliStream(sent, CompressionMode.Decompress) : sent);
        return ReadLink().Match(await text.ReadToEndAsync()) is { Success: true } link ? link.Groups[1].Value : null;
    }

    /// <summary>The text of a page, or of the error page that the board sends instead.</summary>
    public async Task<string> TextAsync(string path, CancellationToken cancel) => (await PageAsync(path, cancel)).Text;

    /// <summary>The status and the text of a page.</summary>
    public async Task<(HttpStatusCode Status, string Text)> PageAsync(string path, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.AcceptEncoding.ParseAdd("identity");
        using var answer = await Http.SendAsync(request, cancel);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync(cancel));
    }

    /// <summary>Creates an account and signs in to it.</summary>
    /// <param name="name">A name that nobody has.</param>
    /// <param name="cancel">Cancels the requests.</param>
    /// <param name="board">The board that gets the form, if not the one of this browser. Both must have the same host.</param>
    /// <param name="address">The client's address, if the board shall not see the real one. A board accepts it only from its own
    /// machine.</param>
    /// <returns>The password.</returns>
    /// <exception cref="MeasurementException">The board refused. See also <see cref="WasBusy"/>.</exception>
    public async Task<string> SignUpAsync(string name, CancellationToken cancel, string? board = null, string? address = null)
    {
        var password = Guid.NewGuid().ToString("N");
        await SendFormAsync(board + "/signup", name, password, address, cancel);
        return password;
    }

    /// <param name="address">As in <see cref="SignUpAsync"/>.</param>
    /// <exception cref="MeasurementException">The board refused.</exception>
    public Task SignInAsync(string name, string password, CancellationToken cancel, string? address = null) =>
        SendFormAsync("/signin", name, password, address, cancel);

    /// <summary>Acts as if its last write was long ago. For a minute after a write, all other nodes check for each page that they have
    /// it.</summary>
    public void ForgetLastWrite()
    {
        foreach (var cookie in Cookies.GetAllCookies().Where(cookie => cookie.Name == "connect-seen"))
            cookie.Expired = true;
    }

    /// <summary>The antiforgery token in the forms of a page.</summary>
    public async Task<string> FormTokenAsync(string page, CancellationToken cancel) =>
        Token().Match(await TextAsync(page, cancel)).Groups[1].Value;

    /// <summary>Opens a page, sends one of its forms, and follows redirects.</summary>
    public async Task<HttpStatusCode> SubmitAsync(string page, string action, Dictionary<string, string> fields, CancellationToken cancel)
    {
        using var form = new FormUrlEncodedContent([.. fields, new(FormTokenField, await FormTokenAsync(page, cancel))]);
        using var answer = await Http.PostAsync(action, form, cancel);
        return answer.StatusCode;
    }

    public void Dispose() => Http.Dispose();

    private async Task SendFormAsync(string form, string name, string password, string? address, CancellationToken cancel)
    {
        var before = await PageAsync(form, cancel);
        using var request = new HttpRequestMessage(HttpMethod.Post, form)
        {
            Content = new FormUrlEncodedContent(
                new Dictionary<string, string>
                {
                    [FormTokenField] = Token().Match(before.Text).Groups[1].Value,
                    ["Name"] = name,
                    ["Password"] = password,
                }
            ),
        };
        using var answer = await (address is null ? Http.SendAsync(request, cancel) : SendAsAsync(address, request, cancel));
        var after = await PageAsync("/drafts", cancel);
        HttpStatusCode[] statuses = [before.Status, answer.StatusCode, after.Status];
        WasBusy = statuses.Any(status => status is HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable);
        if (!after.Text.Contains("/signout", StringComparison.Ordinal))
            throw new MeasurementException(
                $"{name} could not sign in: {(int)answer.StatusCode} at {answer.RequestMessage!.RequestUri!.AbsolutePath}."
            );
    }

    /// <summary>Follows no redirect. The next page would come from the invented address, so the board would see another reader, and
    /// throttle the real one for some seconds (docs/adr/0049).</summary>
    private async Task<HttpResponseMessage> SendAsAsync(string address, HttpRequestMessage request, CancellationToken cancel)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            CookieContainer = Cookies,
        };
        using var http = new HttpClient(handler.WrapSocketErrors()) { BaseAddress = Http.BaseAddress, Timeout = Http.Timeout };
        request.Headers.Add("X-Forwarded-For", address);
        return await http.SendAsync(request, cancel);
    }

    [GeneratedRegex("name=\"__RequestVerificationToken\"[^>]* value=\"([^\"]+)\"")]
    private static partial Regex Token();

    [GeneratedRegex(@"\?read=([0-9a-f-]{36})")]
    private static partial Regex ReadLink();
}
