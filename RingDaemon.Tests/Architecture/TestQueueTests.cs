using System.Text.Json;
using Connect.Cli.Local;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Architecture;

/// <summary>The queue of <c>scripts/test</c>, in a small checkout whose groups only note that they ran.</summary>
public sealed class TestQueueTests : IDisposable
{
    private const string Checkout = """
        set -euo pipefail
        source "$0/config/tests/groups.sh"
        source "$0/config/tests/queue.sh"
        cd "$1"
        mkdir checkout logs
        logs=$PWD/logs fresh=no plan=$2
        cd checkout
        export GIT_CONFIG_GLOBAL=/dev/null
        git init --quiet --initial-branch=main
        mkdir -p docs/start && touch docs/start/guarantees.md && git add docs
        commit() { git -c user.name=test -c user.email=test@example.org commit --quiet --allow-empty --message=change; }
        group() {
          echo "$1" >>../ran
          echo "$3 1" >"$logs/$1.ended"
          echo "{\"results\": {\"tests\": $4}}" | tee "$logs/$1.log" >"$logs/$1.json"
        }
        run() {
          results=$PWD/../$(git rev-parse HEAD)
          mkdir -p "$results"
          rm -f ../ran "$logs"/*
          run_queue "$plan" >/dev/null
          test -e "$logs/passes.log"
        }
        commit
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("run; run", "fails stops skips")]
    [InlineData("run; commit; run", "passes fails stops skips")]
    [InlineData("run; fresh=yes; run", "passes fails stops skips")]
    [InlineData("run; export CONNECT_HISTORY_SEED=other; run", "passes fails stops skips")]
    [InlineData("touch change; run; rm change; run", "passes fails stops skips")]
    public async Task A_long_run_leaves_out_only_groups_that_have_passed_on_the_same_code(string steps, string ranLast)
    {
        object[] plan =
        [
            Group("passes", code: 0, "passed", "passed"),
            Group("fails", code: 1, "passed", "failed"),
            Group("stops", code: 0, "passed"),
            Group("skips", code: 0, "passed", "skipped"),
        ];

        var result = await Tool.RunAsync(
            ["bash", "-c", $"{Checkout}\n{steps}\nxargs <../ran", Programs.Repository, _folder.Path, JsonSerializer.Serialize(plan)],
            TimeSpan.FromMinutes(2),
            TestContext.Current.CancellationToken
        );

        Assert.Equal((0, ranLast), (result.ExitCode, result.Output.Trim()));
    }

    private static object Group(string name, int code, params string[] results) =>
        new
        {
            name,
            program = "Tests",
            stories = false,
            width = 1,
            tests = Enumerable.Range(1, 2),
            arguments = new[] { $"{code}", JsonSerializer.Serialize(results.Select(status => new { status })) },
        };
}
