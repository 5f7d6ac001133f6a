using Connect.LoadTests.Failures.FalseBridges;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public class FalseBridgesReadingTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("replicate from n1", "replicating after 60 ms", true)]
    [InlineData("replicate from n1", "connected, but this node's database server does not apply transactions: no room", true)]
    [InlineData("replicate from n1", "not done: its database server does not answer this node", false)]
    [InlineData("replicate from n1", "failed: this node's database server: gone", false)]
    [InlineData("stop replicating", "stopped", true)]
    public void A_source_change_is_told_apart_from_a_failed_attempt(string action, string outcome, bool made)
    {
        var change = AuditFiles.Parse(
            $$"""
            {
              "at": "2026-01-01T12:00:00+00:00", "node": "n3",
              "action": "{{action}}", "evidence": "because", "outcome": "{{outcome}}"
            }
            """
        );
        Assert.Equal(("n3", made), (change?.Node, change?.Made));
    }

    [Fact]
    public void A_source_change_is_dated_by_its_start() =>
        Assert.Equal(
            Noon - TimeSpan.FromMilliseconds(60),
            AuditFiles
                .Parse(
                    """
                    {
                      "at": "2026-01-01T12:00:00+00:00", "node": "n3",
                      "action": "replicate from n1", "evidence": "", "outcome": "replicating after 60 ms"
                    }
                    """
                )!
                .DecidedAt
        );

    [Theory]
    [InlineData("""{ "at": "2026-01-01T12:00:00+00:00", "node": "n3", "action": "become serving", "evidence": "", "outcome": "" }""")]
    [InlineData("""{ "at": "2026-01-01T12:00""")]
    public void Other_audit_entries_and_incomplete_lines_are_ignored(string line) => Assert.Null(AuditFiles.Parse(line));

    [Fact]
    public void Source_changes_by_other_nodes_are_counted_before_and_after_a_paused_node_resumes()
    {
        var pause = new Pause(
            1,
            "node",
            "n2",
            4000,
            4001,
            Noon,
            Noon.AddSeconds(4),
            9.5,
            [Change(2, "n3"), Change(2.5, "n1", made: false), Change(4.2, "n2"), Change(5.5, "n3"), Change(5.6, "n1")]
        );
        Assert.Equal((1, 2, 1, 1), (pause.AwayByOthers, pause.BackByOthers, pause.Own, pause.Attempts));
    }

    private static SourceChange Change(double seconds, string node, bool made = true) =>
        new(Noon.AddSeconds(seconds), node, "replicate from n1", "", "", made);
}
