using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Failures.Nemesis.Faults;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;
using Connect.Node.Ring;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class NemesisTests
{
    private static readonly string[] Nodes = ["n1", "n2", "n3"];
    private static readonly string[] Kinds = [.. FaultKinds.All.Select(k => k.Name)];

    [Fact]
    public void A_seed_and_a_number_always_give_the_same_fault()
    {
        for (var number = 1; number <= 100; number++)
            Assert.Equal(FaultKinds.Of(7, number, Kinds, Nodes).Fault.Story, FaultKinds.Of(7, number, Kinds, Nodes).Fault.Story);
        Assert.NotEqual(Stories(7), Stories(8));
    }

    [Fact]
    public void A_seed_of_an_earlier_release_gives_its_faults_without_the_later_kinds()
    {
        string[] earlier = [.. Kinds.TakeWhile(kind => kind != "clock-step")];
        Assert.Equal(
            "relay-corrupt kill-mysql stop-board stop-daemon",
            string.Join(' ', Enumerable.Range(1, 4).Select(n => FaultKinds.Of(603, n, earlier, Nodes).Kind.Name))
        );
    }

    [Theory]
    [InlineData("clock-step")]
    [InlineData("clock-step-all")]
    public void Clocks_jump_in_both_directions_by_an_hour_and_by_a_month(string kind)
    {
        var stories = Enumerable.Range(1, 100).Select(n => FaultKinds.Named(kind).Create(new(1, n, Nodes)).Story).ToArray();
        foreach (var step in (string[])[" 1 h ahead", " 1 h back", " 720 h ahead", " 720 h back"])
            Assert.Contains(stories, s => s.Contains(step, StringComparison.Ordinal));
    }

    [Fact]
    public void A_post_is_lost_with_a_zone_only_if_no_other_node_has_it()
    {
        LedgerFault[] lost = [new("n3", "a", Guid.Empty, ""), new("n4", "a", Guid.Empty, ""), new("n4", "b", Guid.Empty, "")];
        Assert.Equal(1, FailedZone.OnNoNode(new(3, lost, [], 0, 0, 0, 0) { Nodes = ["n3", "n4"] }));
    }

    [Fact]
    public void A_board_must_show_every_acknowledged_post()
    {
        string[] tokens = [LedgerJudge.NewToken(), LedgerJudge.NewToken()];
        StoredPost[] shown = [.. tokens.Prepend("the first post").Select(text => new StoredPost(Guid.NewGuid(), $"Text: {text}", null))];
        Assert.Null(ShownPosts.Hidden("n1", tokens, shown));
        Assert.Equal("n1 does not show 1 of 2 acknowledged posts", ShownPosts.Hidden("n1", tokens, shown[..^1]));
    }

    [Fact]
    public void A_revoked_right_in_force_misses_its_target_and_the_reports_name_every_violation()
    {
        var returned = new FaultResult
        {
            Number = 1,
            Kind = "snapshot",
            Story = "",
            LoadFrom = 0,
            Whole = 30,
            Returned = ["a token is back"],
            Violation = "a token is back",
        };
        FaultResult[] faults = [returned, returned with { Number = 2, Returned = ["a role is back"], Violation = "a role is back" }];
        var numbers = new NemesisNumbers("MariaDB", Nodes, new(5, TimeSpan.FromMinutes(1), ["snapshot"]), 60, faults, [], []);
        Assert.Contains("revoked right", Assert.Single(numbers.Verdicts, v => !v.Passed).Target, StringComparison.Ordinal);
        Assert.Equal("fault 1 (snapshot): a token is back", numbers.Violation);
        Assert.Contains("fault 2 (snapshot): a role is back", NemesisReport.Body(numbers), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_kind_of_fault_occurs_once_before_any_is_repeated()
    {
        for (var round = 0; round < 5; round++)
            Assert.Equal(
                Kinds.Order(),
                Enumerable.Range(1 + round * Kinds.Length, Kinds.Length).Select(n => FaultKinds.Of(3, n, Kinds, Nodes).Kind.Name).Order()
            );
        Assert.NotEqual(Order(round: 0), Order(round: 1));
    }

    [Fact]
    public void Cuts_separate_every_node_and_put_the_load_balancer_on_either_side()
    {
        var stories = Enumerable.Range(1, 200).Select(n => FaultKinds.Named("halves").Create(new(1, n, Nodes)).Story).ToArray();
        foreach (var node in Nodes)
        {
            Assert.Contains(stories, s => s.StartsWith($"{node} and ", StringComparison.Ordinal));
            Assert.Contains(stories, s => s.Contains($", {node} also from load balancer", StringComparison.Ordinal));
        }
        Assert.Contains(stories, s => !s.Contains("also from", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("n3", "n1", "n2", true)] // a ring of three
    [InlineData("n2", "n1", "n2", false)] // n1 and n2 replicate from each other, and no node from n3
    [InlineData(null, "n1", "n2", false)] // n1 has no source
    public void The_timeline_shows_a_closed_ring_only_if_the_sources_form_one_circle(
        string? first,
        string? second,
        string? third,
        bool closed
    ) => Assert.Equal(closed, Observer.Of(1, Nodes, [Answer(first), Answer(second), Answer(third)]).Closed);

    [Fact]
    public void A_node_that_does_not_answer_or_is_not_alive_is_no_part_of_a_closed_ring()
    {
        var moment = Observer.Of(1, Nodes, [Answer("n2"), Answer("n1"), null]);
        Assert.True(moment.Closed);
        Assert.Equal("aa-", moment.States);
        Assert.False(Observer.Of(1, Nodes, [Answer("n2"), Answer("n3"), Answer("n1", state: NodeState.Joining)]).Closed);
        Assert.False(Observer.Of(1, Nodes, [null, null, null]).Closed);
    }

    [Fact]
    public void Copies_differ_if_row_counts_digests_or_tables_differ()
    {
        TableCopy[] equal = [new("n1", "post", 2, "00aabbccddeeff00"), new("n2", "post", 2, "00aabbccddeeff00")];
        Assert.Empty(CopyCheck.Differences(equal, ["n1", "n2"]));
        Assert.NotEmpty(CopyCheck.Differences([equal[0], equal[1] with { Rows = 3 }], ["n1", "n2"]));
        Assert.NotEmpty(CopyCheck.Differences([equal[0], equal[1] with { Digest = "11aabbccddeeff00" }], ["n1", "n2"]));
        Assert.NotEmpty(CopyCheck.Differences([equal[0]], ["n1", "n2"]));
    }

    [Fact, Trait("Run", "slow")]
    public void The_report_names_each_fault_escapes_its_texts_and_loads_no_other_files()
    {
        var fault = new FaultResult
        {
            Number = 1,
            Kind = "kill-node",
            Story = "kill <n2>",
            LoadFrom = 0,
            Began = 2,
            RepairStarted = 4,
            Whole = 6.5,
            Acknowledged = 50,
        };
        var numbers = new NemesisNumbers(
            "MariaDB",
            Nodes,
            new(5, TimeSpan.FromMinutes(1), ["kill-node"]),
            10,
            [fault, fault with { Number = 2, Violation = "2 posts & more" }],
            [Observer.Of(1, Nodes, [Answer("n3"), Answer("n1"), Answer("n2")]), Observer.Of(2, Nodes, [null, null, null])],
            [new(1, 30, 1, 2)]
        );
        var page = NemesisReport.Page("Nemesis", Provenance.Now("scripts/nemesis"), numbers);
        Assert.Contains("kill &lt;n2&gt;", page, StringComparison.Ordinal);
        Assert.Contains("2 posts &amp; more", page, StringComparison.Ordinal);
        Assert.DoesNotContain("<script", page, StringComparison.Ordinal);
        Assert.DoesNotContain("src=", page, StringComparison.Ordinal);
        Assert.Equal(2.5, numbers.Kinds.Single().MedianHeal);
        Assert.Equal("fault 2 (kill-node): 2 posts & more", numbers.Violation);
        Assert.Contains(numbers.Verdicts, v => !v.Passed);
    }

    [Fact]
    public void A_node_that_keeps_its_traffic_for_too_long_misses_the_target()
    {
        var fault = new FaultResult
        {
            Number = 1,
            Kind = "table-lock",
            Story = "",
            LoadFrom = 0,
            Whole = 30,
            Traffic = new("n2", CauseSeconds: 14, LeaveSeconds: 3.2, ReturnSeconds: 0.4, "Posts cannot be written"),
        };
        Assert.All(Numbers(fault).Verdicts, v => Assert.True(v.Passed, v.Target));
        Assert.Contains("no traffic after 3.2 s (median) and 3.2 s", Numbers(fault).Traffic, StringComparison.Ordinal);

        var late = Numbers(fault, fault with { Traffic = fault.Traffic with { LeaveSeconds = 14, ReturnSeconds = null } });
        Assert.Equal([14.0], late.Verdicts.Where(v => !v.Passed).Select(v => v.Measured));
        Assert.Empty(Numbers(fault with { Traffic = null }).Traffic);

        static NemesisNumbers Numbers(params FaultResult[] faults) =>
            new("MariaDB", Nodes, new(5, TimeSpan.FromMinutes(1), ["table-lock"]), 60, faults, [], []);
    }

    [Fact, Trait("Run", "slow")]
    public void The_results_of_several_runs_are_summed_up()
    {
        var folder = Directory.CreateTempSubdirectory("connect-nemesis-sum-").FullName;
        try
        {
            Assert.Throws<LoadTests.Ring.MeasurementException>(() => NemesisSummary.Of(folder));
            var healed = new FaultResult
            {
                Number = 1,
                Kind = "kill-node",
                Story = "",
                LoadFrom = 0,
                Began = 2,
                RepairStarted = 4,
                Whole = 6.5,
                Acknowledged = 50,
            };
            var lost = healed with { Number = 2, Lost = [new("n1", "t", Guid.Empty, "missing")], Violation = "lost" };
            Save("MariaDB 10", "nemesis-mariadb-1", [healed, healed with { Whole = 8.5 }]);
            Save("MySQL 9", "nemesis-mysql-1", [healed, lost]);
            var page = NemesisSummary.Of(folder);
            Assert.Contains("4 faults in 0.20 hours", page, StringComparison.Ordinal);
            Assert.Contains(
                "| kill-node: all processes of a node crash together | 2 | 2 | 1 | 0 | 0 | 0 | 2.5 | 2.5 | 4.5 |",
                page,
                StringComparison.Ordinal
            );
            Assert.Contains("| kill-board: a board crashes | 0 | 0 | 0 | 0 | 0 | 0 |", page, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        void Save(string engine, string name, FaultResult[] faults)
        {
            var numbers = new NemesisNumbers(engine, Nodes, new(5, TimeSpan.FromMinutes(1), ["kill-node"]), 360, faults, [], []);
            new StoredResult(name, name, Provenance.Now("scripts/nemesis"), numbers.Verdicts, numbers.Void, numbers).Save(
                folder,
                NemesisReport.Body(numbers)
            );
        }
    }

    private static string[] Stories(ulong seed) =>
        [.. Enumerable.Range(1, 50).Select(n => FaultKinds.Of(seed, n, Kinds, Nodes).Fault.Story)];

    private static string[] Order(int round) =>
        [.. Enumerable.Range(1 + round * Kinds.Length, Kinds.Length).Select(n => FaultKinds.Of(3, n, Kinds, Nodes).Kind.Name)];

    private static NodeReport Answer(string? source, NodeState state = NodeState.Alive) =>
        new()
        {
            State = state,
            Source = source,
            Replication = ReplicationState.Running,
            LagSeconds = 0.5,
        };
}
