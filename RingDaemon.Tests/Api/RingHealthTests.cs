using System.Text.Json.Nodes;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Ring;
using Connect.RingDaemon.Tests.Cli;
using Xunit;

namespace Connect.RingDaemon.Tests.Api;

public sealed class RingHealthTests
{
    private static readonly DateTimeOffset At = new(2026, 12, 17, 3, 0, 0, TimeSpan.Zero);

    private static readonly RingCommands Commands = RingCommands.InFolder("/r");

    /// <summary>What happens to n2, what is said about it, and the command that fixes it.</summary>
    public static TheoryData<string, string, string> Problems =>
        new()
        {
            { "unreachable", "does not answer", "./connect start n2 --data /r" },
            { "suspect", "does not answer", "./connect start n2 --data /r" },
            { "only daemon", "daemon down", "./connect start n2 --data /r" },
            { "joining", "is not in the ring yet", "./connect explain n2 --data /r" },
            { "server", "database server down", "./connect start n2 --data /r" },
            { "unusable server", "database server down", "./connect kill n2 --what mysql --data /r && ./connect start n2 --data /r" },
            { "board", "board down", "./connect start n2 --data /r" },
            { "board and daemon", "board and daemon down", "./connect start n2 --data /r" },
            { "disk", "its disk is full", "on n2: free space in /d" },
            { "lost data", "its data folder cannot be used", "./connect start n2 --data /r" },
            { "stopped", "replication is stopped", "./connect rejoin n2 --data /r" },
            { "closed", "cannot write", "./connect rejoin n2 --data /r" },
        };

    /// <summary>What an operator should know although the ring is healthy.</summary>
    public static TheoryData<string, string, string> Warnings =>
        new()
        {
            { "maintenance", "is in maintenance", "./connect maintenance off n2 --data /r" },
            { "leaving", "is leaving", "" },
            { "unread", "gets no traffic", "./connect explain n2 --data /r" },
            { "readonly", "takes no posts for now", "./connect explain n2 --data /r" },
            { "logs", "is away for long", "" },
            { "odd", "has minority: writable", "set it to the same value in every node's settings" },
        };

    [Theory]
    [MemberData(nameof(Problems))]
    public void A_node_in_trouble_makes_the_ring_unhealthy_and_is_named_with_a_fix(string trouble, string problem, string fix)
    {
        var report = With(trouble).Judged(null, Commands);
        Assert.False(report.Healthy);
        var found = Assert.Single(report.Problems);
        Assert.Equal(("n2", problem, fix), (found.Node, found.Problem, found.Fix));
    }

    [Fact]
    public void Only_a_machine_on_which_nothing_answers_may_be_off()
    {
        Assert.Matches("^on n2: systemctl start .* # if the machine is off, switch it on$", FixOf("unreachable"));
        Assert.Equal("on n2: systemctl restart connect-daemon", FixOf("only daemon"));

        static string FixOf(string trouble) =>
            Assert.Single(With(trouble).Judged(null, RingCommands.Installed(Engine.MariaDB)).Problems).Fix;
    }

    [Fact]
    public void A_web_server_that_does_not_answer_is_reported_with_this_reason() =>
        Assert.Equal("it does not answer", Assert.Single(With("board").Judged(null, Commands).Problems).Reason);

    [Theory]
    [MemberData(nameof(Warnings))]
    public void A_warning_does_not_make_the_ring_unhealthy(string trouble, string problem, string fix)
    {
        var report = With(trouble).Judged(null, Commands);
        Assert.True(report.Healthy);
        Assert.Empty(report.Problems);
        var found = Assert.Single(report.Warnings);
        Assert.Equal(("n2", problem, fix), (found.Node, found.Problem, found.Fix));
    }

    [Fact]
    public void A_ring_without_trouble_is_healthy_and_says_nothing()
    {
        var report = Reports.Ring(3).Judged(null, Commands);
        Assert.True(report.Healthy);
        Assert.Empty(report.Problems.Concat(report.Warnings));
    }

    [Fact]
    public void A_dead_load_balancer_is_a_problem_with_its_reason_although_every_node_is_well()
    {
        var ring = Reports.Ring(3);
        ring = ring with
        {
            LoadBalancer = new(LoadBalancerKind.Haproxy, false),
            Nodes = [.. ring.Nodes.Select(n => n with { InLoadBalancer = false })],
        };
        var report = ring.Judged("HAProxy cannot be reached.", Commands);
        Assert.False(report.Healthy);
        const string Fix = "./connect start haproxy --data /r";
        Assert.Equal([new("", "the load balancer does not answer", "HAProxy cannot be reached.", Fix)], report.Problems);
        Assert.Empty(report.Warnings);
    }

    [Fact]
    public void A_load_balancer_that_sends_people_to_no_node_is_a_problem()
    {
        var ring = Reports.Ring(3);
        var report = (ring with { Nodes = [.. ring.Nodes.Select(n => n with { InLoadBalancer = false })] }).Judged(null, Commands);
        Assert.Equal("the load balancer has no node to send people to", Assert.Single(report.Problems).Problem);
    }

    [Fact]
    public void Without_a_load_balancer_nobody_is_warned_that_nodes_are_not_in_it()
    {
        var ring = Reports.Ring(3);
        ring = ring with
        {
            LoadBalancer = new(LoadBalancerKind.None, true),
            Nodes = [.. ring.Nodes.Select(n => n with { InLoadBalancer = false })],
        };
        var report = ring.Judged(null, Commands);
        Assert.True(report.Healthy);
        Assert.Empty(report.Warnings);
    }

    [Fact]
    public void An_open_ring_is_a_problem_that_names_the_broken_link()
    {
        var ring = Reports.Ring(3);
        var n2 = ring.Nodes[1] with { Replication = ReplicationState.Connecting };
        ring = ring with { Ring = ring.Ring with { Closed = false }, Nodes = [ring.Nodes[0], n2, ring.Nodes[2]] };
        var problem = Assert.Single(ring.Judged(null, Commands).Problems);
        Assert.Equal(("n2 replicates from n1 (connecting)", "./connect explain n2 --data /r"), (problem.Reason, problem.Fix));
        Assert.Equal("n2", problem.Subject);
        Assert.Equal("no node is alive", Assert.Single(new RingReport().Judged(null, Commands).Problems).Reason);

        // All links work, but n3 does not replicate from n2.
        var running = n2 with { Replication = ReplicationState.Running };
        ring = ring with { Nodes = [ring.Nodes[0], running, ring.Nodes[2] with { Source = "n1" }] };
        problem = Assert.Single(ring.Judged(null, Commands).Problems);
        Assert.Equal(("no node replicates from n2", "./connect explain n2 --data /r"), (problem.Reason, problem.Fix));
    }

    [Fact]
    public void A_blocked_node_is_reported_once_with_the_cause_that_its_daemon_found()
    {
        var cause = new RingProblem("n2", "cannot write", "the lock is held by session 7", "KILL 7");
        var ring = With("blocked");
        ring = ring with { Problems = [cause], Nodes = [.. ring.Nodes.Select(n => n with { InLoadBalancer = n.Name != "n2" })] };
        var report = ring.Judged(null, Commands);
        Assert.Equal([cause], report.Problems);
        Assert.Empty(report.Warnings);
        Assert.Empty((Reports.Ring(3) with { Problems = [cause] }).Judged(null, Commands).Problems);
    }

    [Theory]
    [InlineData("blocked")]
    [InlineData("unusable server")]
    public void A_cause_of_other_problems_is_the_only_problem_of_its_node(string trouble)
    {
        var disk = new RingProblem("n2", RingProblem.SilentDisk, "the database server waits", "on n2: look") { IsCause = true };
        var ring = With(trouble) with { Problems = [new("n2", "cannot write", "the lock is held by session 7", "KILL 7"), disk] };
        Assert.Equal([disk], ring.Judged(null, Commands).Problems);
    }

    [Theory]
    [InlineData(ProblemCause.ChangedTables, ProblemCause.ChangedTables, true)]
    [InlineData(ProblemCause.ChangedTables, ProblemCause.WrongSetting, false)]
    [InlineData(ProblemCause.ChangedTables, ProblemCause.Unknown, false)]
    [InlineData(ProblemCause.Unknown, ProblemCause.Unknown, false)]
    public void A_node_outside_the_ring_is_no_second_problem_if_its_problem_has_the_same_cause(
        ProblemCause found,
        ProblemCause ofNode,
        bool isOne
    )
    {
        var tables = new RingProblem("n2", ProblemKind.TablesDiffer, "column node is bigint", "ALTER TABLE post") { Cause = found };
        var ring = WithJoining(ofNode, isOne ? "other words" : tables.Reason) with { Problems = [tables] };
        string[] expected = isOne ? [tables.Problem] : [tables.Problem, ProblemKind.NotInRing.Name];
        Assert.Equal(expected, ring.Judged(null, Commands).Problems.Select(p => p.Problem));
    }

    [Theory]
    [InlineData(ProblemCause.DeferredResync, "other words", "maintenance off")]
    [InlineData(ProblemCause.Unknown, NodeLifecycle.ResyncWaits, "explain")]
    public void Only_the_cause_says_that_a_resync_waits_for_the_end_of_a_maintenance(ProblemCause cause, string why, string fix) =>
        Assert.Equal($"./connect {fix} n2 --data /r", Assert.Single(WithJoining(cause, why).Judged(null, Commands).Problems).Fix);

    [Theory]
    [InlineData("", ProblemCause.Unknown)]
    [InlineData(""","cause":"of-a-later-release" """, ProblemCause.Unknown)]
    [InlineData(""","cause":"changed-account" """, ProblemCause.ChangedAccount)]
    public void A_problem_of_another_release_has_an_unknown_cause(string field, ProblemCause cause)
    {
        var json = $$"""{"node":"n2","problem":"connect_board cannot log in","reason":"denied","fix":"restart"{{field}}}""";
        Assert.Equal(cause, JsonNode.Parse(json)!.Read<RingProblem>().Cause);
    }

    private static RingReport WithJoining(ProblemCause cause, string why)
    {
        var ring = With("joining");
        return ring with { Nodes = [ring.Nodes[0], ring.Nodes[1] with { Cause = cause, Why = why }, ring.Nodes[2]] };
    }

    [Fact]
    public void A_node_can_have_two_problems_of_the_same_name_and_others_that_found_the_same_are_not_repeated()
    {
        RingProblem Found(string reason) => new("n2", RingProblem.WrongSetting, reason, "");
        NodeReport[] answers =
        [
            new() { Name = "n1", Problems = [Found("n1 tried it")] },
            new() { Name = "n2", Problems = [Found("first"), Found("second")] },
        ];
        Assert.Equal([Found("first"), Found("second")], RingObserver.ProblemsOf(answers));
        Assert.Equal([Found("n1 tried it")], RingObserver.ProblemsOf(answers[..1]));
    }

    [Fact]
    public void Lost_rows_are_recovered_from_the_serving_node_with_the_oldest_logs()
    {
        static NodeReport Finder(string name, NodePhase phase, long purged) =>
            new()
            {
                Name = name,
                Phase = phase,
                Purged = purged,
                Problems = [new("", ProblemKind.RowsLost, "", $"recover {name}")],
            };
        NodeReport[] answers =
        [
            Finder("n1", NodePhase.Resyncing, 0),
            Finder("n2", NodePhase.Serving, 900),
            Finder("n3", NodePhase.Serving, 20),
        ];
        Assert.Equal("recover n3", Assert.Single(RingObserver.ProblemsOf(answers)).Fix);
    }

    [Fact]
    public void If_no_node_is_alive_nothing_is_said_about_binary_logs()
    {
        var ring = With("logs");
        ring = ring with { Nodes = [.. ring.Nodes.Select(n => n with { State = NodeState.Joining })] };
        Assert.Empty(ring.Judged(null, Commands).Warnings);
    }

    [Fact]
    public void If_no_node_is_alive_a_running_one_is_not_started_again()
    {
        var ring = Reports.Ring(1);
        ring = ring with { Ring = ring.Ring with { Closed = false }, Nodes = [ring.Nodes[0] with { State = NodeState.Maintenance }] };
        Assert.Equal("./connect explain n1 --data /r", Assert.Single(ring.Judged(null, Commands).Problems).Fix);
    }

    [Theory]
    [InlineData("maintenance")]
    [InlineData("leaving")]
    [InlineData("left")]
    public void A_node_that_is_out_of_service_on_purpose_does_not_make_the_ring_unhealthy(string state)
    {
        var found = new RingProblem("n2", "the certificate has expired", "yesterday", "");
        var report = (With(state) with { Problems = [found] }).Judged(null, Commands);
        Assert.True(report.Healthy);
        Assert.Contains(found, report.Warnings);
    }

    [Theory]
    [InlineData(Acknowledgement.One, 1)]
    [InlineData(Acknowledgement.All, 1)]
    [InlineData(Acknowledgement.Local, 0)]
    public void The_only_node_in_a_ring_warns_that_posts_have_no_copy(Acknowledgement level, int warnings)
    {
        var report = (Reports.Ring(1) with { Acknowledge = level }).Judged(null, Commands);
        Assert.True(report.Healthy);
        Assert.Equal(warnings, report.Warnings.Count(w => w.Problem == "posts have no second copy"));
        Assert.Empty((Reports.Ring(2) with { Acknowledge = level }).Judged(null, Commands).Warnings);
    }

    [Fact]
    public void A_row_that_several_nodes_found_is_one_problem_until_a_later_comparison_finds_all_equal()
    {
        RowDifference Row(string one, string other) =>
            new("post", "0a", [], new Dictionary<string, string> { [one] = Content(one), [other] = Content(other) });
        static string Content(string node) => node == "n2" ? "changed" : "original";
        var ring = Reports.Ring(3);
        ring = ring with
        {
            Nodes =
            [
                ring.Nodes[0],
                ring.Nodes[1] with
                {
                    Compared = new(At, "n1", false, 1, [Row("n1", "n2")]),
                },
                ring.Nodes[2] with
                {
                    Compared = new(At, "n2", false, 1, [Row("n2", "n3")]),
                },
            ],
        };
        var problem = Assert.Single(ring.Judged(null, Commands).Problems);
        Assert.Equal("1 row is not the same on n1, n2, n3, for example post 0a", problem.Reason);
        Assert.Equal("./connect repair --trust n1 --dry-run --data /r", problem.Fix);
        Assert.Null(problem.Order);

        var all = new ComparedRows(At.AddMinutes(1), "n2, n3", true, 0, []);
        Assert.True((ring with { Nodes = [ring.Nodes[0] with { Compared = all }, .. ring.Nodes.Skip(1)] }).Judged(null, Commands).Healthy);
    }

    [Fact]
    public void After_a_repair_earlier_findings_about_the_same_nodes_are_outdated_although_a_conflict_is_left()
    {
        var missing = new RowDifference("account", "0a", ["n3"], new Dictionary<string, string> { ["n1"] = "1", ["n2"] = "1" });
        var conflict = new RowDifference(
            "post",
            "0b",
            [],
            new Dictionary<string, string>
            {
                ["n1"] = "1",
                ["n2"] = "2",
                ["n3"] = "1",
            }
        );
        var rows = DifferingRows.Of([
            ("n1", new ComparedRows(At, "n2, n3", false, 2, [missing, conflict])),
            ("n2", new ComparedRows(At.AddSeconds(4), "n1, n3", false, 1, [conflict])),
        ]);
        Assert.Equal(["0b"], rows!.Examples.Select(r => r.Key));
        Assert.Equal("./connect repair --trust n1 --dry-run --data /r", ConflictAdvice.Next(rows.Examples, Commands));
    }

    /// <summary>Operators copy the fixes into a terminal.</summary>
    [Fact]
    public void The_command_line_accepts_every_suggested_command()
    {
        RingCommands[] all =
        [
            Commands,
            RingCommands.Of("dotnet /opt/connect/Cli.dll", "https://n1:7081", "/k", "/ca.crt"),
            RingCommands.Installed(Engine.MariaDB),
        ];
        var reports = Problems.Concat(Warnings).Select(row => With(row.Data.Item1)).ToList();
        var missing = new RowDifference("post", "0a", ["n2"], new Dictionary<string, string> { ["n1"] = "1" });
        var conflict = new RowDifference(
            "post",
            "0b",
            [],
            new Dictionary<string, string>
            {
                ["n1"] = "1",
                ["n2"] = "2",
                ["n3"] = "1",
            }
        );
        var ring = Reports.Ring(3);
        foreach (var row in new[] { missing, conflict })
            reports.Add(ring with { Nodes = [ring.Nodes[0] with { Compared = new(At, "n2", false, 1, [row]) }, .. ring.Nodes.Skip(1)] });
        reports.Add(ring with { Ring = ring.Ring with { Closed = false } });
        reports.Add(ring with { Nodes = [.. ring.Nodes.Select(n => n with { InLoadBalancer = false })] });
        reports.Add(Reports.Ring(1) with { Acknowledge = Acknowledgement.One });
        foreach (var commands in all)
        {
            var found = reports.Append(ring).SelectMany(r => Findings(r.Judged(r == ring ? "it is dead" : null, commands))).ToArray();
            Assert.True(found.Length > reports.Count);
            Assert.All(found, f => SuggestedCommand.AssertWorks(f.Fix));
        }

        static IEnumerable<RingProblem> Findings(RingReport report) => report.Problems.Concat(report.Warnings);
    }

    [Fact]
    public void What_others_have_found_stays_and_counts()
    {
        var found = new RingProblem("n1", "has a foreign schema", "percona", "");
        var report = (Reports.Ring(3) with { Warnings = [found] }).Judged(null, Commands);
        Assert.True(report.Healthy);
        Assert.Equal([found], report.Warnings);
        Assert.False((Reports.Ring(3) with { Problems = [found] }).Judged(null, Commands).Healthy);
    }

    [Theory]
    [InlineData("n1 n2", "./connect repair --data /r", ConsoleAction.Repair)]
    [InlineData("n1 n2 n3", "no node has these rows, so restore a backup", null)]
    public void A_repair_is_only_suggested_if_a_node_still_has_the_deleted_rows(string nodes, string fix, ConsoleAction? action)
    {
        var kind = ProblemKind.RowsDeleted.With("post");
        var found = nodes.Split(' ').Select(node => new RingProblem(node, kind, "", new(ConsoleAction.Repair), Commands));
        var report = (Reports.Ring(3) with { Problems = [.. found] }).Judged(null, Commands);
        Assert.Equal((fix, action), Assert.Single(report.Problems.Select(p => (p.Fix, p.Order?.Action)).Distinct()));
    }

    private static RingReport With(string trouble)
    {
        var ring = Reports.Ring(3);
        var n2 = ring.Nodes[1];
        n2 = trouble switch
        {
            "server" => n2 with { State = NodeState.Joining, Mysql = n2.Mysql with { Up = false } },
            "unusable server" => n2 with { State = NodeState.Joining, Mysql = n2.Mysql with { Up = false }, MysqlNeedsRestart = true },
            "board" => n2 with { Web = n2.Web with { Up = false } },
            "board and daemon" => n2 with { Web = n2.Web with { Up = false }, Daemon = n2.Daemon with { Up = false } },
            "only daemon" => n2 with { State = NodeState.Unreachable, Daemon = n2.Daemon with { Up = false } },
            "disk" => n2 with { Mysql = n2.Mysql with { Up = false }, Disk = new("/d", IsFull: true, "3 MiB free") },
            "lost data" => n2 with { Mysql = n2.Mysql with { Up = false }, Disk = new("/d", IsFull: false, "its data folder /d is gone") },
            "blocked" => n2 with { Writable = false, CannotWrite = new("Lock wait timeout exceeded", 3) },
            "stopped" => n2 with { Replication = ReplicationState.Stopped, ReplicationError = "Duplicate entry" },
            "closed" => n2 with { Writable = false },
            "unread" => n2 with { InLoadBalancer = false },
            "readonly" => n2 with { Writable = false, ReadOnly = "it sees 1 of 3" },
            "logs" => n2 with { Logs = new("n2", At, 0, LogsLeft.None, []) },
            "odd" => n2 with { Minority = MinorityPolicy.Writable },
            _ => n2 with { State = Words.Find<NodeState>(trouble)!.Value, InLoadBalancer = false, Writable = false },
        };
        return ring with { Nodes = [ring.Nodes[0], n2, ring.Nodes[2]] };
    }
}
