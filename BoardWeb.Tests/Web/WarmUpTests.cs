using System.Net;
using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api.Health;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Metrics;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Prometheus;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

[Trait("Run", "slow")]
public sealed partial class WarmUpTests(MariaDbStage stage)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(true, false, Traits = ["Run", "all"])]
    public async Task It_runs_posts_and_pages_to_their_end_and_saves_and_counts_nothing(bool serves, bool hasTopic)
    {
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server, isNew: true);
        List<(string, long)> rows;
        await using (var earlier = await BoardNode.StartAsync(server, "n1"))
        {
            await earlier.ReadyAsync();
            using var http = earlier.Client(token);
            var topic = new { title = "One", body = "Two" };
            if (hasTopic)
                (await http.PostAsJsonAsync("/api/v1/channels/general/topics", topic, Cancel)).EnsureSuccessStatusCode();
            rows = await RowsAfterStopAsync(earlier);
        }

        await using var node = await BoardNode.StartAsync(server, "n1", services: WarmUp.Add, prepare: daemon =>
            (daemon.Serving, daemon.Writable, daemon.OwnPhase) = (serves, serves, serves ? NodePhase.Serving : NodePhase.Joining)
        );
        var warmUp = node.Service<WarmUp>();
        await warmUp.ExecuteTask!.WaitAsync(Wait.Deadline, Cancel);

        int[] expected = hasTopic ? [201, 201, 302, 200, 200] : [201, 404, 404, 404, 200];
        Assert.Equal(expected, warmUp.Answers.Select(answer => answer.Status));
        Assert.All(node.Daemon.Asked, position => Assert.Equal("", position));
        using var metrics = new MemoryStream();
        await node.Service<BoardMetrics>().Registry.CollectAndExportAsTextAsync(metrics, Cancel);
        Assert.Empty(Counted().Matches(System.Text.Encoding.UTF8.GetString(metrics.ToArray())).Select(line => line.Value));
        Assert.Equal(rows, await RowsAfterStopAsync(node));
    }

    [Fact]
    public async Task A_board_is_readable_but_not_ready_until_it_has_ended_also_by_a_failure()
    {
        var check = new HeldCheck();
        await using var node = await StartAsync(check, limit: TimeSpan.Zero, besideOthers: Timeout.InfiniteTimeSpan);
        await check.Asked.Task.WaitAsync(Wait.Deadline, Cancel);
        using var http = node.Client(retries: false);
        await Wait.UntilAsync(
            async () =>
            {
                using var answer = await http.GetAsync("/health/ready", Cancel);
                Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
                return node.Service<Readiness>().Reasons() is ["The web server is warming up."];
            },
            "nothing else keeps the traffic away"
        );
        await Wait.UntilAsync(() => Task.FromResult(node.Service<Readiness>().WhyUnreadable().Count == 0), "it is readable");
        check.Answer.SetException(new DatabaseUnavailableException("It does not answer."));
        await node.ReadyAsync();
    }

    [Fact]
    public async Task A_board_whose_warming_hangs_is_ready_after_the_limit()
    {
        var check = new HeldCheck();
        await using var node = await StartAsync(check, limit: TimeSpan.Zero, besideOthers: TimeSpan.FromMilliseconds(50));
        await node.ReadyAsync();
        Assert.False(node.Service<WarmUp>().ExecuteTask!.IsCompleted);
        check.Answer.SetResult();
    }

    [Fact]
    public async Task A_cold_board_is_ready_after_the_short_limit_if_no_other_node_is_alive()
    {
        var check = new HeldCheck();
        await using var node = await StartAsync(check, limit: TimeSpan.Zero, besideOthers: Timeout.InfiniteTimeSpan);
        node.Daemon.Members = [("n1", NodeState.Unreachable), ("n3", NodeState.Alive)];
        await node.ReadyAsync();
        Assert.False(node.Service<WarmUp>().ExecuteTask!.IsCompleted);
        check.Answer.SetResult();
    }

    /// <summary>Visits, views and read marks wait in memory until then. Heartbeats are left out.</summary>
    private static async Task<List<(string, long)>> RowsAfterStopAsync(BoardNode node)
    {
        await node.Service<LastVisits>().SaveAsync();
        await node.App.StopAsync(Cancel);
        var counts = BoardSchema
            .Tables.Concat(BoardSchema.Changing)
            .Where(table => table != "heartbeat")
            .Select(table => $"SELECT '{table}', COUNT(*) FROM {table}");
        return await node.Service<BoardDatabase>().ReadAsync(c => c.QueryOnce<(string, long)>(string.Join(" UNION ALL ", counts)), Cancel);
    }

    [GeneratedRegex(@"^connect\w+_(total|count)(\{.*\})? [1-9].*", RegexOptions.Multiline)]
    private static partial Regex Counted();

    private Task<BoardNode> StartAsync(HeldCheck check, TimeSpan limit, TimeSpan besideOthers) =>
        BoardNode.StartAsync(stage.Server, "n3", services: services =>
        {
            WarmUp.Add(services);
            services.AddSingleton(p => new WarmUp(p, NullLogger<WarmUp>.Instance) { Limit = limit, LimitBesideOthers = besideOthers });
            services.AddSingleton(new Lazy<IWriteCheck>(check));
        });

    private sealed class HeldCheck : IWriteCheck
    {
        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ValueTask CheckAsync(Actor actor, IReadOnlyList<NewRow> rows)
        {
            Asked.TrySetResult();
            return new(Answer.Task);
        }
    }
}
