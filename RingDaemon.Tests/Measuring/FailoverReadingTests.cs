using System.Diagnostics;
using System.Text.Json;
using Connect.LoadTests.Failures.Failover;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Ring;
using Connect.RingDaemon.Tests.Cli;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public class FailoverReadingTests
{
    [Fact]
    public void HAProxy_serves_only_nodes_that_run_and_are_not_in_maintenance()
    {
        const string Answer = """
            1
            # be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight
            3 boards 1 n1 127.0.0.1 2 0 1 1
            3 boards 2 n2 127.0.0.1 0 1 1 1
            3 boards 3 n3 127.0.0.1 0 0 1 1
            3 boards 4 n4 127.0.0.1 2 8 1 1
            3 boards 5 n5 127.0.0.1 2 4 1 1
            3 boards 6 n6 127.0.0.1 0 5 1 1

            """;
        Assert.Equal(["n1", "n5"], BalancerSocket.Parse(Answer).Order());
    }

    [Fact]
    public void Detection_is_the_start_of_the_successors_first_successful_change_after_the_kill()
    {
        var killed = new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);
        var audit = JsonSerializer.Deserialize<AuditReport>(
            """
            { "items": [
              { "at": "2026-01-01T12:00:09+00:00", "action": "replicate from n1", "outcome": "replicating after 900 ms" },
              { "at": "2026-01-01T12:00:00.31+00:00", "action": "replicate from n1", "outcome": "replicating after 60 ms" },
              { "at": "2026-01-01T12:00:00.2+00:00", "action": "replicate from n1", "outcome": "not done: it is behind" },
              { "at": "2026-01-01T11:59:00+00:00", "action": "replicate from n1", "outcome": "replicating after 50 ms" } ] }
            """,
            DaemonJson.Options
        );
        Assert.Equal((250, 60), AuditReading.Of(audit, "n1", killed));
        Assert.Equal((null, null), AuditReading.Of(audit, "n3", killed));
    }

    [Theory]
    [InlineData(-20, 30, true)] // in progress when the node died
    [InlineData(350, 380, true)] // the window ends at 300 + 100 ms
    [InlineData(390, 2000, true)]
    [InlineData(401, 402, false)]
    public void A_failed_request_counts_as_inside_if_it_overlaps_the_detection_window(double began, double ended, bool inside)
    {
        var round = Round(1, 10_000, 300);
        var failure = FailureOffset.Of(Failed(10_000 + began, 10_000 + ended), [round, Round(2, 60_000, 300)]);
        Assert.Equal((1, inside), (failure.Round, failure.Inside));
    }

    [Fact]
    public void A_failure_before_the_first_kill_is_outside() =>
        Assert.False(FailureOffset.Of(Failed(1, 2), [Round(1, 10_000, 300)]).Inside);

    [Fact]
    public void A_ring_is_complete_only_with_every_node_in_place()
    {
        var ring = Reports.Ring(3);
        string[] names = ["n1", "n2", "n3"];
        Assert.Equal("", ring.Incomplete(names));
        Assert.Equal(("n3", "n2"), (ring.Predecessor("n1"), ring.Successor("n1")));
        Assert.Equal("n2 replicates from n3, not from n1", With(n2 => n2 with { Source = "n3" }).Incomplete(names));
        Assert.Equal("n2 is not in the load balancer", With(n2 => n2 with { InLoadBalancer = false }).Incomplete(names));
        Assert.Equal("n2 is joining, no data", With(n2 => n2 with { State = NodeState.Joining, Why = "no data" }).Incomplete(names));
        Assert.Equal("n4 is not known", ring.Incomplete([.. names, "n4"]));

        RingReport With(Func<NodeStatus, NodeStatus> change) => ring with { Nodes = [ring.Nodes[0], change(ring.Nodes[1]), ring.Nodes[2]] };
    }

    [Fact]
    public void Processor_time_is_read_also_for_a_program_with_parentheses_in_its_name()
    {
        var usage = ProcessUsage.Parse("42 (a) b (c)) S 1 42 42 0 -1 4194560 100 0 0 0 150 50 0 0 20 0 12 0 987654 1000 200");
        Assert.Equal(new ProcessUsage('S', 200, 987654) { Parent = 1 }, usage);
    }

    [Theory]
    [InlineData("n1,n2,n3", true)]
    [InlineData("n1,n3", false)] // the daemon reports them as equal because no other node answered
    public void Copies_are_equal_only_if_every_node_was_compared(string compared, bool equal)
    {
        var nodes = compared.Split(',');
        var table = new TableComparison(
            "post",
            true,
            nodes.ToDictionary(n => n, _ => "abc"),
            nodes.ToDictionary(n => n, _ => 1L),
            new Dictionary<string, DateTimeOffset?>()
        );
        var checksum = new ChecksumReport(true, [table], null, [], false, [], "");
        var numbers = new FailoverNumbers(
            "MariaDB",
            ["n1", "n2", "n3"],
            new("mysql", KillSignal.Kill, 30, 0, 1),
            [],
            null,
            [],
            null,
            checksum,
            ""
        );
        Assert.Equal(equal, numbers.ChecksumEqual);
    }

    private static Round Round(int number, double killedAtMs, double resultMs) =>
        new()
        {
            Number = number,
            Victim = "n1",
            Predecessor = "n3",
            Successor = "n2",
            At = DateTimeOffset.UnixEpoch,
            KilledAt = Ticks(killedAtMs),
            FlowMs = resultMs,
            BalancerMs = resultMs / 2,
            SourceProven = true,
            ServedBefore = true,
            ProbesWritten = 1,
            ProbesFailed = 0,
        };

    private static FailedAttempt Failed(double began, double ended) => new("t", Ticks(began), Ticks(ended), "503", null);

    private static long Ticks(double milliseconds) => (long)(milliseconds * Stopwatch.Frequency / 1000);
}
