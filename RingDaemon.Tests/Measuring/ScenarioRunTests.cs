using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Connect.Cli;
using Connect.Cli.Output;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.LoadTests.ScenarioFiles.Running;
using Connect.LoadTests.ScenarioFiles.Syntax;
using Connect.LoadTests.Scenarios;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

/// <summary>Scenario files against a web server that is no board.</summary>
public sealed class ScenarioRunTests : IClassFixture<ScriptedBoard>, IDisposable
{
    private const string Token = "the-secret-token";

    private readonly ScenarioFolder _folder = new();
    private readonly ScriptedBoard _board;

    public ScenarioRunTests(ScriptedBoard board)
    {
        _board = board;
        board.Requests.Clear();
        Answer(_ => Results.Ok());
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_value_stays_text_in_addresses_JSON_forms_and_headers()
    {
        const string value = "a&b=\"c\" #?%41 <i>+\\ ${token}";
        _folder.Write("rows.csv", $"text,seats\n\"{value.Replace("\"", "\"\"", StringComparison.Ordinal)}\",3\n");
        var seen = new List<string?>();
        _board.Answer = async http =>
        {
            var request = http.Request;
            if (request.HasFormContentType)
                seen.Add((await request.ReadFormAsync())["text"]);
            else if (request.HasJsonContentType())
                seen.Add(
                    (await request.ReadFromJsonAsync<JsonNode>()) is var json && (int)json!["seats"]! == 3 ? (string?)json["text"] : null
                );
            else
                seen.AddRange([request.Path.Value![3..], request.Query["q"], request.Headers["X-Text"]]);
            return Results.Json(new { items = new[] { new { text = value } } });
        };
        var result = await RunAsync(
            """
            data: {rows: rows.csv}
            steps:
            - get: /a/${rows.text}?q=${rows.text}
              headers: {X-Text: "${rows.text}"}
              check: {contains: "${rows.text}", json: {"$.items[-1].text": "${rows.text}"}}
              take: {text: "items[0].text"}
            - {post: /, json: {text: "${text}", seats: "${rows.seats:number}"}}
            - {post: /, form: {text: "${text}"}}
            - {post: /, body: '{"text": "${text}", "seats": 3}', headers: {Content-Type: application/json}}
            """
        );
        Assert.Empty(result.Load.Failures);
        Assert.Equal(Enumerable.Repeat(value, 6), seen);
    }

    [Theory]
    [InlineData("name;note\r\nMüller, A.;x\r\n\"b;\"\"c\"\"\";y\r\n", "iso-8859-1")]
    [InlineData("sep=;\r\nName;note;\r\nMüller, A.;x;\r\n;;\r\n\"b;\"\"c\"\"\";y;\r\n", "utf-8")]
    [InlineData("note\tname\r\nx\tMüller, A.\r\ny\t\"b;\"\"c\"\"\"\r\n", "utf-16")]
    [InlineData("People\n\nnote, name\nx, \"Müller, A.\"\n\"two\nlines\", b;\"c\"", "utf-8")]
    [InlineData("name\nMüller, A.\nb;\"c\"\n", "utf-8")]
    public async Task Data_is_read_as_spreadsheets_save_it(string csv, string encoding)
    {
        _folder.Write("users.csv", csv, Encoding.GetEncoding(encoding));
        await RunAsync("data: {users: users.csv}\nsteps:\n- get: /?${users.name}", iterations: 4);
        string[] expected = ["/?Müller, A.", "/?Müller, A.", "/?b;\"c\"", "/?b;\"c\""];
        Assert.Equal(expected, _board.Requests.Select(Uri.UnescapeDataString).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Each_person_submits_a_form_with_its_hidden_fields_and_keeps_their_own_cookies_and_row()
    {
        _folder.Write("users.csv", "name\nann\nbob\n");
        var forms = new ConcurrentQueue<string>();
        _board.Answer = async http =>
        {
            if (http.Request.Path == "/page")
                return Results.Content(
                    """
                    <form id=other></form><form id=in method=post action="in?x=1" enctype="multipart/form-data">
                    <input type=hidden name=key value="a&amp;b"><input name=Name value=old><input type=checkbox name=off>
                    <select name=kind><option>one<option selected>two</select><button name=preview>Preview</button></form>
                    """,
                    "text/html"
                );
            if (http.Request.Path != "/in")
                return Results.Text("I am " + http.Request.Cookies["who"]);
            var form = await http.Request.ReadFormAsync();
            forms.Enqueue(string.Join(' ', form.Select(field => $"{field.Key}={field.Value}")));
            http.Response.Cookies.Append("who", form["Name"]!);
            return Results.Redirect("/me");
        };
        var result = await RunAsync(
            """
            data: {users: {file: users.csv, order: constant}}
            people: 2
            each-person:
            - {get: /page, take: {key: {html: "[name=key]"}}}
            - {submit: "#in", form: {Name: "${users.name}"}, take: {next: {header: Location}}}
            steps:
            - {get: "${next}?${key}", check: {contains: "I am ${users.name}"}}
            """,
            iterations: 6
        );
        Assert.Equal(["key=a&b kind=two Name=ann", "key=a&b kind=two Name=bob"], forms.Order());
        Assert.Equal((6, 6), (result.Load.Outcomes[Outcome.Ok], _board.Requests.Count(request => request == "/me?a%26b")));
    }

    [Fact, Trait("Run", "slow")]
    public async Task Weights_choose_one_step_and_the_result_has_figures_for_each_step_and_node()
    {
        Answer(http =>
        {
            http.Response.Headers["X-Connect-Node"] = http.Request.Path == "/b" ? "n2" : "n1";
            return Results.StatusCode(http.Request.Path == "/b" ? 503 : 200);
        });
        var result = await RunAsync(
            """
            steps:
            - {weight: 0, get: /never}
            - {weight: 3, name: often, get: /a}
            - {weight: 1, name: rare, steps: [{get: /b}, {get: /after-an-error}]}
            """,
            iterations: 120
        );
        Assert.Equal(["often", "rare / GET /b"], result.Load.ByStep.Select(step => step.Name));
        var rare = result.Load.ByStep[1].Requests;
        Assert.InRange(rare, 3, 62); // 30 are expected, and chance leaves this range less than once in a billion runs
        Assert.Equal(
            [("n1", 120 - rare, 0), ("n2", rare, rare)],
            result.Load.ByNode.Select(n => (n.Name, n.Requests, n.Outcomes[Outcome.Failed]))
        );
        Assert.Equal(rare, result.Load.Failures["rare / GET /b: 503"]);
    }

    [Theory]
    [InlineData("get: /away", "a redirect leaves the target")]
    [InlineData("get: ${link}", "line 4: the address is not on the target")]
    [InlineData("get: /a/${dots}/b", "line 4: a value is . or .., which cannot be part of a path")]
    [InlineData("{get: /, headers: {X: '${lines}'}}", "line 4: the value of a header has a line break or another control character")]
    public async Task An_answer_cannot_lead_a_request_to_another_site_or_path(string step, string failure)
    {
        var elsewhere = _board.Url.Replace("127.0.0.1", "localhost", StringComparison.Ordinal) + "/elsewhere";
        Answer(http =>
            http.Request.Path == "/away"
                ? Results.Redirect(elsewhere)
                : Results.Json(
                    new
                    {
                        elsewhere,
                        dots = "..",
                        lines = "a\nB: c",
                    }
                )
        );
        var result = await RunAsync($"setup:\n- {{get: /, take: {{link: elsewhere, dots: dots, lines: lines}}}}\nsteps:\n- {step}");
        Assert.EndsWith(failure, Assert.Single(result.Load.Failures).Key, StringComparison.Ordinal);
        Assert.Equal(["/"], _board.Requests.Where(request => request != "/away"));
    }

    [Fact]
    public async Task A_failed_set_up_names_its_line_and_starts_no_load()
    {
        Answer(_ => Results.Problem("The token is not valid.", statusCode: 401));
        var failure = await Assert.ThrowsAsync<MeasurementException>(() => RunAsync("setup:\n- get: /first\nsteps:\n- get: /"));
        Assert.Equal("The set-up failed at 'GET /first' in line 2: 401. The token is not valid.", failure.Message);
        Assert.Single(_board.Requests);
    }

    [Fact, Trait("Run", "slow")]
    public async Task Only_the_terminal_gets_the_reason_for_the_first_error_of_a_step()
    {
        Answer(_ => Results.Problem("This request has no field 'titel'.", statusCode: 422));
        var (file, output) = (_folder.Write("test.yaml", "steps:\n- {name: new, post: /, json: {titel: a}}"), new StringWriter());
        string[] command = ["load", file, "--target", _board.Url, "--inject", "10", "--during", "300ms", "--out", _folder.Root];
        Assert.Equal(ExitCodes.Failed, await CommandLine.RunAsync(command, output, output));
        Assert.Equal(
            "First error of 'new' in line 2: 422. This request has no field 'titel'.",
            Assert.Single($"{output}".Split('\n'), line => line.Contains("titel", StringComparison.Ordinal))
        );
        Assert.Contains("failure new: 422: 3 requests", $"{output}", StringComparison.Ordinal);
        Assert.DoesNotContain("titel", File.ReadAllText(Directory.GetFiles(_folder.Root, "*.html").Single()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    public async Task Acknowledged_posts_are_compared_with_the_nodes(int copies, int doubled)
    {
        AnswerAsBoard(copies);
        var ledger = (await RunAsync(Posting)).Ledger!;
        Assert.Equal((2, 0, doubled), (ledger.Acknowledged, ledger.Lost.Count, ledger.Doubled.Count));
    }

    /// <summary>The comparison waits a minute for the post.</summary>
    [Fact, Trait("Run", "all")]
    public async Task An_acknowledged_post_that_a_node_lacks_misses_a_target()
    {
        AnswerAsBoard(copies: 0);
        var missed = Assert.Single((await RunAsync(Posting)).Verdicts, verdict => !verdict.Passed);
        Assert.Equal(("acknowledged posts that are missing on a node", 1.0), (missed.Target, missed.Measured!.Value));
    }

    [Fact]
    public async Task Posts_that_cannot_be_compared_make_the_result_not_valid()
    {
        AnswerAsBoard(copies: 1);
        Assert.Contains((await RunAsync(Posting, token: null)).Void, reason => reason.Contains("--token-file", StringComparison.Ordinal));
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_report_has_no_secrets_and_its_names_stay_text()
    {
        var file = _folder.Write(
            "test.yaml",
            """
            name: ../up
            steps:
            - {name: '=1+1, "<b>"', get: "/?a=${token}", headers: {Authorization: "Bearer ${token}"}}
            - {post: "/in?password=the-secret-word", form: {Password: the-secret-word}, check: {contains: "${token}"}}
            load: [inject: {rate: 10, during: 100ms}]
            """
        );
        var (tokenFile, results) = (Path.Combine(_folder.Root, "token"), Path.Combine(_folder.Root, "results"));
        SecretFile.Write(tokenFile, Token);
        var target = _board.Url.Replace("://", "://ann:the-secret-word@", StringComparison.Ordinal);
        var output = new StringWriter();
        string[] command = ["load", file, "--target", target, "--token-file", tokenFile, "--out", results];
        Assert.Equal(ExitCodes.Done, await CommandLine.RunAsync([.. command, "--check"], output, output));
        Assert.Empty(_board.Requests);
        Assert.Equal(ExitCodes.Failed, await CommandLine.RunAsync(command, output, output));
        Assert.Contains("POST /in: line 4: the check 'contains' failed", $"{output}", StringComparison.Ordinal);
        var files = Directory.GetFiles(results, "up-*", SearchOption.AllDirectories).ToDictionary(path => path, File.ReadAllText);
        Assert.Equal(5, files.Count);
        Assert.All(files.Values.Append($"{output}"), text => Assert.DoesNotContain("the-secret", text, StringComparison.Ordinal));
        Assert.Contains(files.Values, text => text.Contains("\n\"'=1+1, \"\"<b>\"\"\",1,", StringComparison.Ordinal));
        var page = files.Single(named => named.Key.EndsWith(".html", StringComparison.Ordinal)).Value;
        Assert.Contains("&lt;b&gt;", page, StringComparison.Ordinal);
        Assert.DoesNotContain("<b>", page, StringComparison.Ordinal);
    }

    private const string Posting = """
        steps:
        - {post: /api/v1/channels/a/topics, json: {body: First}, take: {topic: id}}
        - {post: "/t/${topic}", form: {Body: Reply}}
        """;

    /// <param name="copies">How often the topic then has the reply.</param>
    private void AnswerAsBoard(int copies)
    {
        var (topic, reply) = (Guid.CreateVersion7(DateTimeOffset.UtcNow.AddHours(1)), Guid.NewGuid());
        var replies = new[] { reply, Guid.NewGuid() }.Take(copies).Select(id => new { id, body = "Reply" });
        var items = replies.Prepend(new { id = Guid.NewGuid(), body = "First" }).ToArray();
        Answer(http =>
            (http.Request.Method, http.Request.Path.StartsWithSegments("/api", StringComparison.Ordinal)) switch
            {
                ("POST", true) => Results.Created($"/t/{topic}", new { id = topic }),
                ("POST", false) => Results.Redirect($"/t/{topic}?end=1#p-{reply}"),
                _ => Results.Json(new { items }),
            }
        );
    }

    [Fact]
    public async Task A_stream_stays_open_until_its_person_opens_another_one_or_leaves()
    {
        var ended = new Dictionary<string, TaskCompletionSource> { ["/a"] = new(), ["/b"] = new() };
        var lastWasOpen = false;
        _board.Answer = async http =>
        {
            if (ended.TryGetValue(http.Request.Path.Value!, out var end))
            {
                http.Response.ContentType = "text/event-stream";
                await http.Response.WriteAsync("data: hello\n\n", http.RequestAborted);
                using var leaving = http.RequestAborted.Register(end.SetResult);
                await end.Task;
                return Results.Empty;
            }
            await ended["/a"].Task;
            lastWasOpen = !ended["/b"].Task.IsCompleted;
            return Results.Ok();
        };
        var result = await RunAsync("steps: [{listen: /a}, {listen: /b}, {get: /page}]");
        Assert.Empty(result.Load.Failures);
        Assert.True(lastWasOpen);
        await ended["/b"].Task.WaitAsync(TimeSpan.FromMinutes(2), TestContext.Current.CancellationToken);
    }

    [Theory]
    [InlineData(200, "the answer is no live stream")]
    [InlineData(429, "429")]
    public async Task Listening_to_anything_but_a_stream_is_an_error(int status, string detail)
    {
        Answer(_ => Results.StatusCode(status));
        var result = await RunAsync("steps: [{name: open, listen: /a}]");
        Assert.Equal($"open: {detail}", Assert.Single(result.Load.Failures).Key);
    }

    [Fact]
    public async Task A_request_without_cookies_neither_sends_nor_changes_those_of_its_person()
    {
        var sent = new List<string>();
        Answer(http =>
        {
            sent.Add($"{http.Request.Headers.Cookie}");
            http.Response.Cookies.Append("last", http.Request.Path.Value![1..]);
            return Results.Ok();
        });
        await RunAsync("steps: [{get: /a}, {get: /b, cookies: false}, {get: /c}]");
        Assert.Equal(["", "", "last=a"], sent);
    }

    [Fact]
    public async Task An_open_page_is_loaded_again_after_its_event()
    {
        var (loads, reloaded) = (0, new TaskCompletionSource());
        _board.Answer = async http =>
        {
            if (http.Request.Path == "/live")
                return Results.Text("event: ping\ndata: 1\n\nevent: unread\ndata: 1\n\n", "text/event-stream");
            if (http.Request.Path == "/list" && Interlocked.Increment(ref loads) == 2)
                reloaded.SetResult();
            if (http.Request.Path == "/later")
                await reloaded.Task.WaitAsync(TimeSpan.FromMinutes(2));
            return Results.Ok();
        };
        var result = await RunAsync("steps: [{get: '/list?page=2'}, {listen: /live, reload-on: unread}, {get: /later, timeout: 3m}]");
        Assert.Empty(result.Load.Failures);
        Assert.Equal(2, _board.Requests.Count(path => path == "/list?page=2"));
    }

    [Theory]
    [InlineData("steps: [{get: /a}, {get: /b, reload-on: unread}]", "Use it with 'listen'")]
    [InlineData("steps: [{listen: /live, reload-on: unread}]", "after a step with 'get'")]
    [InlineData("steps: [{get: /a, cookies: never}]", "Use one of: true, false")]
    public void A_reload_needs_a_page_and_a_stream_and_cookies_are_true_or_false(string yaml, string advice) =>
        Assert.Contains(advice, Assert.Throws<ScenarioFileException>(() => _folder.Read(yaml)).Message, StringComparison.Ordinal);

    [Fact]
    public async Task Two_runs_in_one_process_make_the_same_random_choices()
    {
        const string Yaml = "steps: [{weight: 1, get: '/a?${iteration}'}, {weight: 1, get: '/b?${iteration}'}]";
        await RunAsync(Yaml, iterations: 40);
        await RunAsync(Yaml, iterations: 40);
        var choices = _board.Requests.Where(path => path.Contains('?', StringComparison.Ordinal)).CountBy(path => path).ToList();
        Assert.Equal(Enumerable.Repeat(2, 40), choices.Select(choice => choice.Value));
        Assert.Equal("ab", string.Concat(choices.Select(choice => choice.Key[1]).Distinct().Order()));
    }

    private void Answer(Func<HttpContext, IResult> answer) => _board.Answer = http => Task.FromResult(answer(http));

    private Task<BoardLoadResult> RunAsync(string yaml, int iterations = 1, string? token = Token)
    {
        var load = LoadSimulation.Inject(1000, TimeSpan.FromMilliseconds(iterations - 0.5));
        var cancel = TestContext.Current.CancellationToken;
        return FileLoad.RunAsync(
            new(_board.Url, token, null),
            _folder.Read(yaml),
            s => s.WithLoad(load),
            null,
            TextWriter.Null,
            false,
            cancel
        );
    }
}
