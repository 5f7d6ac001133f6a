using Connect.Node.Ring;
using Connect.RingDaemon.Health.Heartbeats;
using Xunit;

namespace Connect.RingDaemon.Tests.Health.Heartbeats;

public sealed class LagVerdictTests
{
    /// <summary>n1 has written 100 heartbeats, one a second. The others have the given numbers of them.</summary>
    [Theory]
    [InlineData("n2", "n1", 100, 100, null, "")]
    [InlineData("n2", "n1", 95, 95, null, "")]
    [InlineData("n2", "n1", 70, 100, LagRemedy.CatchUp, "n1")] // n2 is slow
    [InlineData("n3", "n2", 70, 70, LagRemedy.LeaveSource, "n1")] // n3 gets nothing through n2
    [InlineData("n2", "n1", 70, 70, LagRemedy.CatchUp, "n1")] // n1 remains for the readers
    public void A_node_that_is_too_far_behind_catches_up_or_leaves_its_source(
        string me,
        string source,
        int onN2,
        int onN3,
        LagRemedy? remedy,
        string writer
    )
    {
        var verdict = LagVerdict.Of(me, source, Reports(100, onN2, onN3), limit: 10);
        Assert.Equal((remedy, writer), (verdict?.Remedy, verdict?.Writer ?? ""));
        if (verdict is not null)
            Assert.InRange(verdict.Seconds, 28, 32);
    }

    [Fact]
    public void If_all_nodes_are_too_far_behind_they_keep_their_readers()
    {
        var reports = Reports(100, 70, 70);
        var n1 = reports["n1"];
        // n1 lacks data of n2 as well.
        reports["n1"] = n1 with { Heartbeats = n1.Heartbeats! with { Heard = [new(1, "n1", 100, 0), new(2, "n2", 60, 40)] } };
        reports["n2"] = reports["n2"] with { Heartbeats = new(null, null, [new(1, "n1", 70, 30), new(2, "n2", 100, 0)]) };
        Assert.Equal(LagRemedy.None, LagVerdict.Of("n2", "n1", reports, limit: 10)?.Remedy);
    }

    [Fact]
    public void All_nodes_that_lack_the_same_data_are_avoided_as_a_source() =>
        Assert.Equal(["n2", "n4"], LagVerdict.Of("n3", "n2", Reports(100, 70, 70, 60, 100), limit: 10)!.Behind);

    [Fact]
    public void What_only_a_server_out_of_service_has_is_no_lag()
    {
        var reports = Reports(100, 70, 70);
        reports["n1"] = reports["n1"] with { MysqlFault = "table post: column node is bigint" };
        Assert.Null(LagVerdict.Of("n2", "n3", reports, limit: 10));
    }

    private static Dictionary<string, NodeReport> Reports(params int[] counters) =>
        counters
            .Select(
                (counter, i) =>
                    new NodeReport
                    {
                        Name = $"n{i + 1}",
                        ServerId = (uint)i + 1,
                        Phase = NodePhase.Serving,
                        Heartbeats = new(null, null, [new(1, "n1", counter, 100 - counter)]),
                    }
            )
            .ToDictionary(r => r.Name);
}
