using Connect.Cli.Output;
using Connect.Cli.Verbs;
using Connect.Node.Ring;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Tests.Cli;
using Xunit;

namespace Connect.RingDaemon.Tests.Api;

public sealed class RingReportTests
{
    [Fact]
    public void The_keys_are_those_of_the_contract()
    {
        var json = DaemonJson.Write(Reports.Ring(1)).AsObject();
        Assert.Equal(
            ["board", "ring", "converged", "healthy", "problems", "warnings", "loadBalancer", "nodes", "acknowledge", "commands", "backup"],
            json.Select(f => f.Key)
        );
        Assert.Equal(["closed", "order", "view"], json["ring"]!.AsObject().Select(f => f.Key));
        var node = json["nodes"]![0]!.AsObject();
        Assert.Equal(
            [
                "name",
                "state",
                "engine",
                "source",
                "replication",
                "replicationError",
                "lagSeconds",
                "mysql",
                "web",
                "daemon",
                "serverId",
                "inLoadBalancer",
                "writable",
                "why",
                "readOnly",
                "draining",
                "minority",
                "position",
                "compared",
                "mysqlNeedsRestart",
                "disk",
                "foreign",
                "behind",
                "cannotWrite",
                "logs",
                "zone",
                "acknowledge",
                "usesSecondSource",
                "secondSource",
            ],
            node.Select(f => f.Key)
        );
        Assert.Equal(["kind", "up"], json["loadBalancer"]!.AsObject().Select(f => f.Key));
        Assert.Equal(["host", "port", "up"], node["mysql"]!.AsObject().Select(f => f.Key));
        Assert.Equal(["url", "up"], node["web"]!.AsObject().Select(f => f.Key));
        Assert.Equal(["url", "up"], node["daemon"]!.AsObject().Select(f => f.Key));
    }

    [Fact]
    public void What_is_written_is_what_is_read() =>
        Assert.Equivalent(Reports.Ring(3), DaemonJson.Write(Reports.Ring(3)).Read<RingReport>(), strict: true);

    [Fact, Trait("Run", "slow")]
    public void Each_problem_has_its_node_reason_and_fix()
    {
        var report = Reports.Ring(1) with
        {
            Healthy = false,
            Problems = [new("n1", "cannot write", "read_only is ON", "./connect rejoin n1")],
            Warnings = [new("", "one node", "", "")],
        };
        Assert.Equal(
            """[{"node":"n1","problem":"cannot write","reason":"read_only is ON","fix":"./connect rejoin n1","""
                + "\"runbook\":\"docs/runbook/cannot-write.md\"}]",
            DaemonJson.Write(report)["problems"]!.ToJsonString()
        );
        using var output = new StringWriter();
        StatusVerb.Write(output, Terminal.Plain, report);
        Assert.StartsWith("not healthy: ", output.ToString(), StringComparison.Ordinal);
        Assert.EndsWith(
            """
            Problem: n1: cannot write
              Reason: read_only is ON
              Fix: ./connect rejoin n1
              Help: docs/runbook/cannot-write.md
            Warning: one node

            """,
            output.ToString(),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("n2 n3 n1", "Second source: n1 from n2, n2 from n3, n3 from n1")]
    [InlineData("n2 on off", "Second source: n1 from n2; none now on n2; off on n3")]
    [InlineData("n2 ? n1", "Second source: n1 from n2, n3 from n1")]
    [InlineData("off off off", "Second source: off")]
    [InlineData("on on", "Second source: on, and used while at least three nodes serve")]
    [InlineData("off off", null)]
    [InlineData("? ? ?", null)]
    public void A_line_shows_the_second_sources(string states, string? line)
    {
        var words = states.Split(' ');
        var ring = Reports.Ring(words.Length);
        var nodes = ring.Nodes.Zip(words, (node, word) =>
            node with
            {
                UsesSecondSource = word == "?" ? null : word != "off",
                SecondSource = word[0] == 'n' ? word : null,
            }
        );
        using var output = new StringWriter();
        StatusVerb.Write(output, Terminal.Plain, ring with { Nodes = [.. nodes] });
        Assert.Equal(line, output.ToString().Split('\n').SingleOrDefault(text => text.StartsWith("Second", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_table_has_a_line_a_node_and_no_escapes()
    {
        using var output = new StringWriter();
        StatusVerb.Write(output, Terminal.Plain, Reports.Ring(2));
        Assert.Equal(
            """
            healthy: ring closed, converged, 2 nodes, board http://127.0.0.1:8080
            NODE  STATE  SOURCE  REPLICATION  LAG    MYSQL      WEB       DAEMON    TRAFFIC  ID
            n1    alive  n2      running      0.0 s  up :13306  up :8081  up :7081  yes      1
            n2    alive  n1      running      0.0 s  up :13307  up :8082  up :7082  yes      2

            """,
            output.ToString()
        );
    }
}

public sealed class ChecksumTextTests
{
    [Fact]
    public void Equal_nodes() =>
        Assert.Equal(
            """
            equal: 2 nodes, 1 tables, 3 rows on each node

            """,
            Text(Compared(("n1", "abababababab", 3), ("n2", "abababababab", 3)))
        );

    [Fact]
    public void One_node_is_named_in_the_singular() =>
        Assert.StartsWith("equal: 1 node, ", Text(Compared(("n1", "ab", 3))), StringComparison.Ordinal);

    [Fact]
    public void A_table_that_differs_and_a_node_that_is_silent_are_named() =>
        Assert.Equal(
            """
            not equal: post differ; n3 did not answer
            TABLE  N1         N2
            post   3 rows ab  4 rows cd

            """,
            Text(Compared(("n1", "ab", 3), ("n2", "cd", 4)) with { Note = "n3 did not answer" })
        );

    [Fact]
    public void The_command_a_repair_and_the_console_name_the_nodes_that_were_not_compared()
    {
        const string Sentence = "Not compared, because the node or its database server is down: n3.";
        var report = Compared(("n1", "ab", 3), ("n2", "ab", 3)) with { NotCompared = ["n3"] };
        Assert.Equal($"equal: 2 nodes, 1 tables, 3 rows on each node\n{Sentence}\n", Text(report));
        Assert.Equal($"The same rows are on n1, n2. {Sentence}", ConsoleActions.Describe(report, []).Message);
        using var output = new StringWriter();
        RepairText.Left(output, Terminal.Plain, report, RingCommands.InFolder("/r"));
        Assert.Equal($"equal: the compared nodes have the same rows.\n{Sentence}\n", output.ToString());
    }

    private static ChecksumReport Compared(params (string Node, string Digest, long Rows)[] copies)
    {
        var equal = copies.DistinctBy(c => c.Digest).Count() == 1;
        var table = new TableComparison(
            "post",
            equal,
            copies.ToDictionary(c => c.Node, c => c.Digest),
            copies.ToDictionary(c => c.Node, c => c.Rows),
            new Dictionary<string, DateTimeOffset?>()
        );
        return new(equal, [table], null, [], false, [], "");
    }

    private static string Text(ChecksumReport report)
    {
        using var output = new StringWriter();
        ChecksumVerb.Write(output, Terminal.Plain, report);
        return output.ToString();
    }
}
