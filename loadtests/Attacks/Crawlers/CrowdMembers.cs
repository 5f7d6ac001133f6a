using System.Net;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Attacks.Crawlers;

/// <summary>The people and the program that use a board while crawlers do. Each has an address of its own.</summary>
internal sealed class CrowdMembers(RingUnderTest ring, MeasuredBoard board) : IDisposable
{
    /// <summary>The number of the first generated person who is an ordinary member.</summary>
    public const int First = 100;

    /// <summary>It has no common divisor with the number of actions, so each does all of them.</summary>
    private const int Count = 21;

    public const int ActionsPerSecond = 12;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);
    private static readonly IPAddress FirstAddress = IPAddress.Parse("127.2.0.1");

    private readonly List<(Browser Browser, string FormToken)> _members = [];
    private readonly HttpClient _program = PlainHttp.Connect(Timeout, ring.BoardUrl, FirstAddress);
    private string _password = "";
    private int _browsers,
        _actions;

    /// <summary>The value of a valid session cookie.</summary>
    public string Session => _members[0].Browser.Cookies.GetAllCookies()["connect"]!.Value;

    private Guid AnyTopic => board.Samples.Topics[Random.Shared.Next(board.Samples.Topics.Count)];

    private Guid OpenTopic { get; set; }

    public async Task SignInAsync(CancellationToken cancel)
    {
        _password = await board.AddPasswordsAsync(2 * First, cancel);
        using (var daemons = new DaemonApi(ring))
            await daemons.HealthyAsync(TimeSpan.FromMinutes(2), cancel);
        _program.DefaultRequestHeaders.Authorization = new("Bearer", ring.BoardToken);
        OpenTopic = board.Samples.Topics[1];
        for (var i = 0; i < Count; i++)
        {
            var browser = NewBrowser();
            await browser.SignInAsync($"person{First + i}", _password, cancel);
            _members.Add((browser, await browser.FormTokenAsync($"/t/{OpenTopic}", cancel)));
        }
    }

    /// <summary>One action. Each of its requests is a step.</summary>
    public async Task<Response> ActAsync(ScenarioContext context)
    {
        var number = Interlocked.Increment(ref _actions);
        var (browser, token) = _members[number % Count];
        var (http, topic) = (browser.Http, AnyTopic);
        Task<Response> action = (number % 20) switch
        {
            0 or 10 => ReadAsync("reply", OpenTopic, () => ReplyAsync(http, token)),
            2 or 12 => SendAsync(context, "front page", () => http.GetAsync("/")),
            4 => SendAsync(context, "style sheet", () => http.GetAsync("/css/board.css")),
            6 => SendAsync(context, "stream", () => http.GetAsync($"/t/{topic}/live", HttpCompletionOption.ResponseHeadersRead)),
            8 => SendAsync(context, "API", () => _program.GetAsync($"/api/v1/topics/{topic}/posts")),
            14 => SendAsync(context, "search", () => http.GetAsync($"/search?q={GeneratedText.WordAt(Random.Shared.Next(100, 6000))}")),
            16 => SignInAsync(context, $"person{First + Count + (number / 20 % Count)}"),
            _ => ReadAsync("topic", topic, () => http.GetAsync($"/t/{topic}")),
        };
        return await action;

        // As the script of a topic's page does.
        async Task<Response> ReadAsync(string step, Guid shown, Func<Task<HttpResponseMessage>> open)
        {
            string? last = null;
            var response = await SendAsync(context, step, open, read: async page => last = await Browser.LastPostAsync(page));
            if (last is null || response.Outcome != Outcome.Ok)
                return response;
            using var form = Form(token, new() { ["Topic"] = $"{shown}", ["Post"] = last });
            return await SendAsync(context, "page read", () => http.PostAsync("/write/read", form));
        }
    }

    public void Dispose()
    {
        _program.Dispose();
        _members.ForEach(member => member.Browser.Dispose());
    }

    /// <param name="isRight">A check of an answer with status 200.</param>
    /// <param name="read">Gets the content after the time was taken.</param>
    private static async Task<Response> SendAsync(
        ScenarioContext context,
        string step,
        Func<Task<HttpResponseMessage>> send,
        Func<bool>? isRight = null,
        Func<HttpContent, Task>? read = null
    )
    {
        var began = Clock.Now;
        using var answer = await send();
        var isServed = answer.StatusCode is HttpStatusCode.OK or HttpStatusCode.NoContent && isRight?.Invoke() != false;
        var response = isServed ? Response.Ok() : Response.Unexpected((int)answer.StatusCode);
        // Reports of reading are cheap, and nobody waits for them. They would lower the percentiles, so only their failures count.
        if (answer.StatusCode != HttpStatusCode.NoContent)
            context.AddStep(step, began, Clock.Now, response);
        if (read is not null)
            await read(answer.Content);
        return response;
    }

    private static FormUrlEncodedContent Form(string token, Dictionary<string, string> fields) =>
        new([.. fields, new(Browser.FormTokenField, token)]);

    private Task<HttpResponseMessage> ReplyAsync(HttpClient http, string token) =>
        http.PostAsync($"/t/{OpenTopic}", Form(token, new() { ["Body"] = $"Reply {Guid.NewGuid()}", ["FormKey"] = $"{Guid.NewGuid()}" }));

    private async Task<Response> SignInAsync(ScenarioContext context, string name)
    {
        using var browser = NewBrowser();
        var began = Clock.Now;
        var token = await browser.FormTokenAsync("/signin", context.Ending);
        context.AddStep("sign-in page", began, Clock.Now, token.Length > 0 ? Response.Ok() : Response.Fail("no form"));
        using var form = Form(token, new() { ["Name"] = name, ["Password"] = _password });
        return await SendAsync(context, "sign-in", () => browser.Http.PostAsync("/signin", form), HasSession);

        bool HasSession() => browser.Cookies.GetAllCookies()["connect"] is not null;
    }

    private Browser NewBrowser()
    {
        var browser = new Browser(ring.BoardUrl, Timeout, from: SourceAddress.After(FirstAddress, Interlocked.Increment(ref _browsers)));
        browser.Http.DefaultRequestHeaders.UserAgent.ParseAdd(Browser.Firefox);
        return browser;
    }
}
