using Connect.Node.Ring;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Tests.Ring;

public sealed class RestartRuleTests
{
    private static readonly TimeSpan Interval = RestartRule.Interval(120);
    private static readonly ProgramSample SilentServer = new(NodeProgram.Database, "first", Symptom.Silent);
    private static readonly ProgramSample BrokenAccounts = SilentServer with { Symptom = Symptom.BrokenAccounts };
    private static readonly RingReport Three = new() { Nodes = [Serving("n1"), Serving("n2"), Serving("n3")] };

    private readonly RestartRule _rule = new("n2");
    private readonly List<ProgramRestart> _earlier = [];
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

    [Fact]
    public void The_waits_double_and_after_three_restarts_it_gives_up_for_a_day()
    {
        var verdicts = Enumerable.Range(1, 4).Select(n => Until(SilentServer with { Process = $"{n}" }, new() { Ring = Three })!).ToList();
        Assert.Equal([(120, false), (240, false), (480, false), (120, true)], verdicts.Select(v => (v.Restart.Seconds, v.Restart.GaveUp)));
        Assert.Equal(DateTimeOffset.UnixEpoch.AddSeconds(960), _now);

        Assert.Null(Until(SilentServer with { Process = "4" }, new() { Ring = Three }));
        _now += RestartRule.Memory;
        Assert.True(Until(SilentServer with { Process = "4" }, new() { Ring = Three }) is { Restart: { Seconds: 120, GaveUp: false } });
    }

    [Fact]
    public void Restarts_of_another_program_do_not_lengthen_the_wait()
    {
        Until(SilentServer, new() { Ring = Three });
        Assert.Equal(120, Until(new(NodeProgram.Board, "board", Symptom.Silent), new() { Ring = Three })!.Restart.Seconds);
    }

    [Fact]
    public void An_answer_or_a_new_process_begins_the_wait_again_and_a_pause_of_the_machine_counts_as_one_look()
    {
        ProgramSample[][] interruptions =
        [
            [],
            [SilentServer with { Process = "second" }],
            [],
        ];
        foreach (var interruption in interruptions)
        {
            for (var sample = 1; sample < RestartRule.Samples; sample++)
            {
                _now += TimeSpan.FromHours(1);
                Assert.Null(Step([SilentServer], new() { Ring = Three }));
            }
            Assert.Null(Step(interruption, new() { Ring = Three }));
        }
    }

    [Theory]
    [InlineData(Excuse.Busy)]
    [InlineData(Excuse.WaitsForDisk)]
    [InlineData(Excuse.WaitsForLock)]
    [InlineData(Excuse.Starting)]
    [InlineData(Excuse.Debugged)]
    public void A_program_that_has_an_excuse_at_every_second_look_is_not_restarted(Excuse excuse)
    {
        for (var sample = 0; sample < 1000; sample++)
            Assert.Null(Step([SilentServer with { Excuse = sample % 2 == 0 ? excuse : Excuse.None }], new() { Ring = Three }));
    }

    [Fact]
    public void No_program_is_restarted_for_being_busy_however_long_that_lasts()
    {
        ProgramSample[] samples =
        [
            .. Enum.GetValues<NodeProgram>().Select(one => new ProgramSample(one, $"{one}", Symptom.Silent, Excuse.Busy)),
        ];
        while (_now < DateTimeOffset.UnixEpoch.AddDays(1))
            Assert.Null(Step(samples, new() { Ring = Three }));
    }

    [Fact]
    public void After_a_drain_the_same_process_must_still_run_and_only_the_own_lease_is_no_hold()
    {
        NodeSituation calm = new() { Ring = Three, IsUpgrading = true };
        string? Hold(string? process, NodeSituation situation) => _rule.HoldAfterDrain(BrokenAccounts, process, situation);
        string? HoldIn(RingReport? ring) => Hold("first", calm with { Ring = ring });

        Assert.Null(Hold("first", calm));
        Assert.Equal("it has ended meanwhile", Hold("second", calm));
        Assert.Equal("it has ended meanwhile", Hold(null, calm));
        Assert.Equal("the node is copying data", Hold("first", calm with { IsCopying = true }));
        Assert.Equal("the disk does not respond", HoldIn(Three with { Problems = [new("n2", ProblemKind.SilentDisk, "", "")] }));
        Assert.Equal("lost rows are reported", HoldIn(Three with { Problems = [new("n3", ProblemKind.BoardLacksRows, "", "")] }));
        Assert.Equal("n3 does not serve", HoldIn(new() { Nodes = [.. Three.Nodes.Take(2), Serving("n3") with { Writable = false }] }));
        Assert.Equal("the state of the ring is unknown", HoldIn(null));
    }

    [Fact]
    public void Nothing_is_restarted_while_work_or_data_is_at_risk_but_soon_afterwards()
    {
        RingProblem Found(ProblemKind kind) => new("n3", kind, "", "");
        NodeSituation calm = new() { Ring = Three };
        (NodeSituation, string)[] holds =
        [
            (calm with { IsInMaintenance = true }, "maintenance"),
            (calm with { IsUpgrading = true }, "upgrade"),
            (calm with { IsMaintenanceUnknown = true }, "may be in maintenance"),
            (calm with { IsCopying = true }, "copying"),
            (calm with { HasDiskFault = true }, "disk"),
            (new() { Ring = Three with { Problems = [new("n2", ProblemKind.SilentDisk, "", "")] } }, "disk"),
            (new() { HasLostRows = true }, "lost rows"),
            (new() { Ring = Three with { Problems = [Found(ProblemKind.RowsDeleted.With("post"))] } }, "lost rows"),
            (new() { Ring = Three with { Problems = [Found(ProblemKind.BoardLacksRows)] } }, "lost rows"),
            (new() { Ring = Three with { Warnings = [Found(ProblemKind.RowsRecovered)] } }, "lost rows"),
        ];
        foreach (var program in Enum.GetValues<NodeProgram>())
        {
            var sample = new ProgramSample(program, $"{program}", Symptom.Silent);
            foreach (var (situation, reason) in holds)
                Assert.Contains(reason, Until(sample, situation)!.Hold, StringComparison.Ordinal);
            var ended = _now;
            Assert.Null(Until(sample, calm)!.Hold);
            Assert.Equal(TimeSpan.FromMinutes(1), _now - ended);
        }
    }

    [Fact]
    public void Without_a_status_only_the_daemon_is_restarted()
    {
        Assert.NotNull(Until(SilentServer, new())!.Hold);
        Assert.Null(Until(new(NodeProgram.Daemon, "daemon", Symptom.Silent), new())!.Hold);
    }

    [Fact]
    public void A_node_that_serves_restarts_only_while_all_others_serve_and_does_not_wait_for_their_restarts()
    {
        RingProblem Refuses(string node) => new(node, ProblemKind.CannotLogIn.With("connect_daemon"), "", "");
        string? HoldIn(RingReport ring)
        {
            _earlier.Clear();
            return Until(BrokenAccounts, new() { Ring = ring })!.Hold;
        }
        var (n1, n2, away) = (Serving("n1"), Serving("n2"), Serving("n3") with { State = NodeState.Joining });

        Assert.Null(HoldIn(Three with { Problems = [Refuses("n1"), Refuses("n2"), Refuses("n3")] }));
        Assert.Equal("n3 does not serve", HoldIn(new() { Nodes = [n1, n2, away] }));
        Assert.Equal("n1 does not serve", HoldIn(new() { Nodes = [n1 with { Writable = false }, n2] }));
        Assert.Equal("n1 does not serve", HoldIn(Three with { LoadBalancer = new(LoadBalancerKind.Haproxy, Up: true) }));
        Assert.Null(HoldIn(new() { Nodes = [n1, n2, away with { State = NodeState.Left }] }));
        Assert.Equal("it is the only node, and still takes posts", HoldIn(new() { Nodes = [n2] }));
        Assert.Null(HoldIn(new() { Nodes = [n2 with { Writable = false }] }));
        Assert.Null(HoldIn(new() { Nodes = [n1, n2 with { State = NodeState.Joining }, away] }));
    }

    private static NodeStatus Serving(string name) =>
        new()
        {
            Name = name,
            State = NodeState.Alive,
            Writable = true,
            Web = new("", Up: true),
        };

    /// <summary>Like the watcher, it has the ring only if the rule has asked for it.</summary>
    private RestartVerdict? Step(ProgramSample[] samples, NodeSituation situation)
    {
        _now += Interval;
        var verdict = _rule.Step(_now, Interval, samples, _rule.NeedsRing ? situation : situation with { Ring = null }, _earlier);
        if (verdict is { Hold: null })
            _earlier.Add(verdict.Restart);
        return verdict;
    }

    private RestartVerdict? Until(ProgramSample sample, NodeSituation situation) =>
        Enumerable.Range(0, 200).Select(_ => Step([sample], situation)).FirstOrDefault(verdict => verdict is not null);
}
