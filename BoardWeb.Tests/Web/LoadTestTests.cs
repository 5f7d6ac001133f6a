using System.Text.Json;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli;
using Connect.Cli.Output;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

/// <summary><c>./connect load</c> against a board that it knows only by its address.</summary>
public sealed class LoadTestTests(MariaDbStage stage) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("load-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact, Trait("Run", "all")]
    public async Task Simulated_members_read_and_post_and_the_report_says_that_no_post_is_missing()
    {
        await stage.TopicAsync("Read by simulated people");
        var (code, output) = await RunAsync(
            "mixed",
            "--token-file",
            stage.TokenFile,
            "--keep-constant",
            "2",
            "--during",
            "2",
            "--warm-up",
            "0",
            "--max-failed",
            "100" // the machine can be busy
        );
        // On a busy machine requests are sent late, and then the result is not valid.
        var isValid = !output.Contains("the generator was late", StringComparison.Ordinal);
        Assert.True(code == (isValid ? ExitCodes.Done : ExitCodes.Failed), output);
        Assert.Contains("posts acknowledged, 0 missing. Compared: n1.", output, StringComparison.Ordinal);
        using var json = JsonDocument.Parse(await File.ReadAllTextAsync(Report("json")));
        Assert.InRange(json.RootElement.GetProperty("numbers").GetProperty("ledger").GetProperty("acknowledged").GetInt32(), 1, 1_000_000);
        var page = await File.ReadAllTextAsync(Report("html"));
        Assert.Contains("<polyline class=\"a\" points=\"", page, StringComparison.Ordinal);
        Assert.Contains(isValid ? "All targets were met." : "the generator was late", page, StringComparison.Ordinal);
        Assert.StartsWith("second,requests,ok,", await File.ReadAllTextAsync(Report("csv")), StringComparison.Ordinal);
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_load_test_fails_if_pages_are_slower_than_allowed()
    {
        await stage.TopicAsync("Read by simulated guests");
        var (code, output) = await RunAsync("read", "--keep-constant", "1", "--during", "1", "--warm-up", "0", "--max-p99", "0.001");
        Assert.Equal(ExitCodes.Failed, code);
        Assert.Contains("Failed: p99 latency, ms is ", output, StringComparison.Ordinal);
        Assert.Contains("A target was missed.", await File.ReadAllTextAsync(Report("html")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--during", "0")]
    [InlineData("--inject", "0")]
    public async Task A_load_test_without_requests_is_refused(string option, string value) =>
        Assert.Contains("no request would be measured", (await RunAsync("read", option, value)).Output, StringComparison.Ordinal);

    [Theory, Trait("Run", "all")]
    [InlineData(200, "shows no topics")]
    [InlineData(503, "answers with status 503")]
    public async Task A_load_test_says_why_it_finds_no_topics_to_read(int status, string reason)
    {
        var (board, url) = LocalApp.Make();
        await using var _ = board;
        board.MapGet("/", () => Results.StatusCode(status));
        await board.StartAsync(TestContext.Current.CancellationToken);
        var output = new StringWriter();
        Assert.Equal(ExitCodes.Failed, await CommandLine.RunAsync(["load", "read", "--target", url, "--out", _folder], output, output));
        Assert.Contains(reason, $"{output}", StringComparison.Ordinal);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_load_test_repeats_a_sign_up_that_gets_503()
    {
        var (board, url) = LocalApp.Make();
        await using var _ = board;
        var signUps = 0;
        board.MapPost("/signup", () => Results.StatusCode(++signUps == 1 ? 503 : 200));
        board.MapGet("/drafts", () => signUps > 1 ? "/signout" : "/signin");
        board.MapGet("/{**page}", () => "href=\"/t/1\"");
        await board.StartAsync(TestContext.Current.CancellationToken);
        var output = new StringWriter();
        string[] command = ["load", "members", "--target", url, "--during", "1", "--warm-up", "0", "--out", _folder];
        await CommandLine.RunAsync(command, output, output);
        Assert.True(signUps == 11, $"{signUps} sign-ups for 10 members. {output}");
    }

    [Fact]
    public async Task A_member_who_signs_up_with_another_address_opens_no_page_with_it()
    {
        var (board, url) = LocalApp.Make();
        await using var _ = board;
        List<string> requests = [];
        board.Use(
            (context, next) =>
            {
                if (context.Request.Headers.ContainsKey("X-Forwarded-For"))
                    requests.Add($"{context.Request.Method} {context.Request.Path}");
                return next(context);
            }
        );
        board.MapPost("/signup", () => Results.Redirect("/"));
        board.MapGet("/{**page}", () => "/signout");
        await board.StartAsync(TestContext.Current.CancellationToken);
        using var browser = new LoadTests.Ring.Browser(url, TimeSpan.FromSeconds(30));
        await browser.SignUpAsync("ann", TestContext.Current.CancellationToken, address: "10.99.0.1");
        Assert.Equal(["POST /signup"], requests);
    }

    private string Report(string type) => Assert.Single(Directory.GetFiles(_folder, "*." + type));

    private async Task<(int Code, string Output)> RunAsync(params string[] arguments)
    {
        var output = new StringWriter();
        var code = await CommandLine.RunAsync(["load", .. arguments, "--target", stage.A.Url, "--out", _folder], output, output);
        return (code, output.ToString());
    }
}
