using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Architecture;

/// <summary>The real <c>scripts/test</c> and <c>scripts/release</c>, in a small checkout whose tests only note that they ran.</summary>
[Trait("Run", "slow")]
public sealed class TestQueueTests : IDisposable
{
    private const string Stories = "Connect.RingDaemon.Tests.Cluster.";

    private const string Checkout = """
        set -euo pipefail
        cd "$1"
        mkdir -p scripts config docs/start artifacts/bin/{BoardWeb,RingDaemon}.Tests/release
        cp "$0"/scripts/{test,release,dotnet-common.sh} scripts
        cp -r "$0/config/tests" config
        for name in {BoardWeb,RingDaemon}.Tests; do
          cp "$0/RingDaemon.Tests/Architecture/fake-tests" "artifacts/bin/$name/release/$name"
        done
        echo '| A promise. | a fault | `Promised` | idle machine |' >docs/start/guarantees.md
        mv history.json config/tests
        touch ran outcomes
        export XDG_CACHE_HOME=$PWD/cache GIT_CONFIG_GLOBAL=/dev/null
        overdue() { PREPARED_BY_FULL_RUN=yes scripts/test --overdue "$1"; }
        """;

    private readonly TemporaryFolder _folder = new();
    private readonly List<object> _tests = [];
    private readonly JsonObject _history = [];

    private string Ran => string.Join(' ', File.ReadAllLines(_folder.At("ran")));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Failed_tests_run_first_then_those_that_never_passed_and_then_the_oldest()
    {
        Add("A", "Recent", """{"passed": "2026-12-02T00:00:00Z", "seconds": 130}""");
        Add("B", "Old", """{"passed": "2026-12-01T00:00:00Z", "seconds": 130}""");
        Add("C", "New", """{"seconds": 130}""");
        Add("D", "Promised", """{"passed": "2026-12-02T00:00:00Z", "seconds": 130}""");
        Add("E", "Failed", """{"passed": "2026-12-02T00:00:00Z", "failed": "2026-12-03T00:00:00Z", "seconds": 130}""");

        await RunAsync("overdue 10", exitCode: 0);

        Assert.Equal("Failed Promised New Old Recent", Ran);
        Assert.Equal(["passed", "seconds"], Entry("E").Select(field => field.Key));
        Assert.Equal(7, (int)Entry("E")["seconds"]!);
        Assert.Equal((string?)Entry("D")["passed"], (string?)Entry("D")["guarantees"]!["Promised"]);
    }

    [Fact]
    public async Task Of_two_twins_one_waits_for_the_other_tests()
    {
        Add("MariaDbA", "First", """{"seconds": 150}""");
        Add("MySqlA", "Twin", """{"seconds": 140}""");
        Add("Z", "Other", """{"seconds": 130}""");

        await RunAsync("overdue 10", exitCode: 0);

        Assert.Equal("First Other Twin", Ran);
    }

    [Fact]
    public async Task A_test_that_is_longer_than_the_run_is_left_out_and_named()
    {
        Add("A", "Long", """{"seconds": 1000}""");
        Add("B", "Short", """{"passed": "2026-12-01T00:00:00Z", "seconds": 100}""");

        var output = await RunAsync("overdue 10", exitCode: 0);

        Assert.Equal("Short", Ran);
        Assert.Contains("- Cluster.A: about 17 minutes", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_that_outlasts_the_run_is_stopped_and_has_neither_passed_nor_failed()
    {
        Add("A", "Slow", """{"seconds": 1}""");

        // The time is over two seconds after the group has begun. The run fails, because no other test has passed.
        var output = await RunAsync("echo Slow hangs >outcomes; sed -i 's/allowed=$((.*/allowed=2/' config/tests/groups.sh; overdue 10", 1);

        Assert.Contains("stopped, because the time was over", output, StringComparison.Ordinal);
        Assert.Equal(["seconds"], Entry("A").Select(field => field.Key));
        Assert.True((int)Entry("A")["seconds"]! >= 4);
    }

    [Theory]
    [InlineData("asserts")]
    [InlineData("crashes")]
    public async Task A_failure_is_noted_and_gets_no_second_run(string outcome)
    {
        Add("A", "Promised");

        await RunAsync($"echo Promised {outcome} >outcomes; overdue 10", exitCode: 1);

        Assert.Equal("Promised", Ran);
        Assert.Equal(["failed"], Entry("A").Select(field => field.Key));
    }

    [Fact]
    public async Task A_skipped_test_has_not_passed()
    {
        Add("A", "Promised", """{"failed": "2026-12-03T00:00:00Z", "seconds": 130}""");

        await RunAsync("echo Promised skipped >outcomes; overdue 10", exitCode: 1);

        Assert.Equal(_history[$"{Stories}A"]!.ToJsonString(), Entry("A").ToJsonString());
    }

    [Fact]
    public async Task A_missed_deadline_is_forgiven_once()
    {
        Add("A", "Flaky");

        var output = await RunAsync("echo Flaky late >outcomes; overdue 10; echo Flaky late >outcomes; overdue 10", exitCode: 1);

        Assert.Equal("Flaky Flaky Flaky", Ran);
        Assert.Contains($"FLAKY: {Stories}A.Flaky\n1 passed, 0 failed", output, StringComparison.Ordinal);
        Assert.Equal(["failed", "flakes", "passed", "seconds"], Entry("A").Select(field => field.Key).Order());
    }

    [Theory]
    [InlineData("true", "2001-01-01", false)]
    [InlineData("overdue 10", "2001-01-01", true)]
    [InlineData("overdue 10", "2099-01-01", false)]
    [InlineData("echo Promised skipped >outcomes; overdue 10 || true", "2001-01-01", false)]
    [InlineData("overdue 10; echo Promised asserts >outcomes; overdue 10 || true", "2001-01-01", false)]
    public async Task A_release_is_tested_if_each_guarantee_has_passed_since_the_last_one(string tests, string released, bool isTested)
    {
        Add("A", "Promised");

        // The small checkout has no chart and no programs, so the script fails later in any case.
        var output = await RunAsync(
            $"""
            {tests}
            git init --quiet --initial-branch=main
            GIT_COMMITTER_DATE={released}T00:00:00Z git -c user.name=a -c user.email=a@example.org commit --quiet --allow-empty --message=a
            mkdir -p "BoardWeb.Tests/Compatibility/$(git rev-parse --short=8 HEAD)"
            openssl ecparam -name prime256v1 -genkey -noout -out key
            CONNECT_SIGN_KEY=key scripts/release --tested --no-build --builder false || exit 1
            """,
            exitCode: 1
        );

        Assert.Equal(!isTested, output.Contains("warning: Promised has not passed since the last release.", StringComparison.Ordinal));
        Assert.Equal(!isTested, output.Contains("these guarantees are not tested", StringComparison.Ordinal));
    }

    /// <summary>Adds a class with one story. It needs an idle machine, so that the groups run one after the other.</summary>
    private void Add(string name, string method, string? past = null)
    {
        _tests.Add(
            new
            {
                DisplayName = $"{Stories}{name}.{method}",
                Class = Stories + name,
                Method = method,
                Traits = JsonNode.Parse("""{"Run": ["all"], "Needs": ["idle machine"]}"""),
            }
        );
        if (past is not null)
            _history[Stories + name] = JsonNode.Parse(past);
    }

    private JsonObject Entry(string name) =>
        JsonNode.Parse(File.ReadAllText(_folder.At("config/tests/history.json")))![Stories + name]!.AsObject();

    private async Task<string> RunAsync(string steps, int exitCode)
    {
        var cancel = TestContext.Current.CancellationToken;
        await File.WriteAllTextAsync(_folder.At("tests.json"), JsonSerializer.Serialize(_tests), cancel);
        await File.WriteAllTextAsync(_folder.At("history.json"), _history.ToJsonString(), cancel);
        string[] command = ["bash", "-c", $"{Checkout}\n{steps}", Programs.Repository, _folder.Path];
        var result = await Tool.RunAsync(command, TimeSpan.FromMinutes(5), cancel);
        Assert.True(result.ExitCode == exitCode, $"Exit code {result.ExitCode}: {result.Output}");
        return result.Output;
    }
}
