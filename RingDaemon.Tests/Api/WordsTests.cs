using System.Text.Json;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Api;

public sealed class WordsTests
{
    [Fact]
    public void States_are_written_as_the_words_of_the_contract()
    {
        string[] states = ["unknown", "joining", "alive", "suspect", "unreachable", "maintenance", "leaving", "left"];
        Assert.Equal(states, Enum.GetValues<NodeState>().Select(Written));
        string[] phases = ["unknown", "joining", "serving", "maintenance", "leaving", "mending"];
        Assert.Equal(phases, Enum.GetValues<NodePhase>().Select(Written));
        string[] replication = ["unknown", "none", "running", "connecting", "stopped"];
        Assert.Equal(replication, Enum.GetValues<ReplicationState>().Select(Written));
        Assert.Equal(["unknown", "none", "haproxy", "elbv2", "elb-classic"], Enum.GetValues<LoadBalancerKind>().Select(Written));
        Assert.Equal(["unknown", "Enough", "Soon", "None"], Enum.GetValues<LogsLeft>().Select(Written));
    }

    [Fact]
    public void An_answer_of_a_newer_version_can_be_read()
    {
        const string Answer = """{ "name": "n1", "state": "resting", "replication": "running", "minority": "vote", "color": "red" }""";
        var node = JsonSerializer.Deserialize<NodeStatus>(Answer, DaemonJson.Options)!;
        Assert.Equal((NodeState.Unknown, ReplicationState.Running, null), (node.State, node.Replication, node.Minority));
    }

    [Theory]
    [InlineData(MinorityPolicy.ReadOnly, "\"readonly\"")]
    [InlineData(MinorityPolicy.Writable, "\"writable\"")]
    [InlineData(null, "null")]
    public void A_missing_value_is_null(MinorityPolicy? policy, string json)
    {
        var written = DaemonJson.Write(new NodeStatus { Minority = policy });
        Assert.Equal(json, written["minority"]?.ToJsonString() ?? "null");
        Assert.Equal(policy, written.Read<NodeStatus>().Minority);
    }

    private static string Written<T>(T value) => JsonSerializer.SerializeToElement(value, DaemonJson.Options).GetString()!;
}
