using System.Globalization;
using Connect.Cli.Upgrades;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Local;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Backup;

/// <summary>The supervision of backups in virtual time. The test plays the jobs.</summary>
public sealed class TargetKeeperTests : IDisposable
{
    private static readonly BackupPlan Plan = new("/mnt/backups")
    {
        Place = "shared",
        Verifies = true,
        MaxAgeHours = 48,
    };
    private static readonly BackupView Alone = new([])
    {
        Serves = true,
        HasData = true,
        IsFirst = true,
    };
    private static readonly DateTimeOffset Noon = Time("2026-03-01T12:00Z");
    private static readonly SenderReport Good = new() { UnprotectedSeconds = 2, LastFull = Noon };

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new(Noon);
    private readonly List<BackupWork> _started = [];
    private readonly Dictionary<BackupWork, string> _faults = [];
    private TargetMemory? _memory;
    private readonly TaskCompletionSource _ending = new();

    /// <summary>A nightly backup runs until <see cref="_ending"/>.</summary>
    private bool _slow;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_started_node_doubts_until_it_has_what_a_sender_has_read_but_only_for_ten_minutes()
    {
        var decision = new Succession(1, "0000000b", ["0000000a", "0000000b"]) { Own = "0000000a" };
        var (idle, found) = (new NodeBackup(), new NodeBackup { Sender = new() { Takeover = new(decision, [], []) } });
        var blind = new NodeBackup
        {
            Sender = new() { AwaitsNotes = true },
            TriedSeconds = 599,
        };

        Assert.True(BackupRules.MayBeReplaced([idle, blind], null));
        Assert.False(BackupRules.MayBeReplaced([idle, blind with { TriedSeconds = 600 }], null));
        Assert.False(BackupRules.MayBeReplaced([blind, new() { Sender = Good }], null));
        Assert.True(BackupRules.MayBeReplaced([idle, found], null));
        Assert.False(BackupRules.MayBeReplaced([idle, found], decision));
    }

    [Theory]
    [InlineData("2026-03-01T12:00+02:00", "2026-03-02T02:59+02:00", false)]
    [InlineData("2026-03-01T12:00+02:00", "2026-03-02T04:00+02:00", true)]
    [InlineData("2026-03-02T03:00+02:00", "2026-03-02T23:59+02:00", false)] // another node took it at its own time
    [InlineData("2026-03-01T00:30+02:00", "2026-03-02T01:00+02:00", true)] // the node was stopped in the last night
    [InlineData("2031-01-01T00:00+02:00", "2026-03-02T12:00+02:00", true)] // its clock was wrong
    public void A_backup_is_due_once_a_night_and_a_missed_one_is_made_up(string last, string now, bool isDue) =>
        Assert.Equal(isDue, BackupRules.IsDue("n1", Time(last), Time(now)));

    [Fact]
    public async Task Without_a_target_no_process_is_started()
    {
        var planner = new BackupPlanner(new() { Name = "n1" }, RunAsync, _time);
        Assert.Null(await planner.FindAsync(RingSettings.Empty, null, TestContext.Current.CancellationToken));
        Assert.Empty(_started);
    }

    [Fact]
    public async Task The_next_node_takes_over_without_a_full_backup_and_hands_back_only_to_a_sender_that_works()
    {
        await using var first = Keeper("n1");
        await using var second = Keeper("n2");
        await FollowAsync();
        Assert.False(second.State.Sends);
        await StepsAsync(first, Good);
        await FollowAsync();
        Assert.False(second.State.Sends);

        _time.Advance(TimeSpan.FromSeconds(SenderReport.LateSeconds));
        await FollowAsync();
        await StepsAsync(second, Good);
        Assert.Equal([BackupWork.Send, BackupWork.Trial, BackupWork.Send], _started);
        first.Receive(new());
        await FollowAsync();
        Assert.True(second.State.Sends);
        first.Receive(Good);
        await FollowAsync();
        Assert.False(second.State.Sends);

        Task FollowAsync() => second.StepAsync(Alone with { Others = [first.State], IsFirst = false });
    }

    [Theory]
    [InlineData(false, "Send Trial Send Trial Nightly")]
    [InlineData(true, "Send Trial Send Trial")]
    public async Task A_night_has_one_trial_and_one_backup_unless_the_timer_takes_it(bool hasTimer, string jobs)
    {
        await using (var before = Keeper("n1"))
            await StepsAsync(before, Good);
        await using var keeper = Keeper("n1");
        await StepsAsync(keeper, Good);
        _time.Advance(TimeSpan.FromHours(17));
        await StepsAsync(keeper, Good, Alone with { HasTimer = hasTimer });
        Assert.Equal(jobs, string.Join(' ', _started));
    }

    [Fact]
    public async Task Failures_are_warnings_until_a_requested_backup_mends_them_and_requests_have_a_limit()
    {
        _faults[BackupWork.Trial] = _faults[BackupWork.Extra] = "no space";
        await using var keeper = Keeper("n1");
        Assert.False(keeper.RequestExtra().Begun);
        await StepsAsync(keeper, Good);
        Assert.True(keeper.RequestExtra().Begun);
        await StepsAsync(keeper, Good);
        Assert.Equal([ProblemKind.BackupFailed.Name, ProblemKind.TrialFailed.Name], Warnings(keeper.State).Select(w => w.Problem));

        _faults.Clear();
        _time.Advance(TimeSpan.FromMinutes(1));
        for (var request = 1; request < TargetKeeper.MaxExtrasPerDay; request++)
        {
            Assert.True(keeper.RequestExtra().Begun);
            await StepsAsync(keeper, Good with { LastFull = _time.GetUtcNow() });
        }
        Assert.Empty(Warnings(keeper.State));
        Assert.True(keeper.RequestExtra().TooMany);
    }

    [Fact]
    public async Task A_sender_that_dies_is_started_again_and_the_unprotected_time_outlasts_a_restart()
    {
        await using (var before = Keeper("n1"))
            await StepsAsync(before, Good);
        _time.Advance(TimeSpan.FromSeconds(98));
        _faults[BackupWork.Send] = "killed";
        await using var keeper = Keeper("n1");
        await StepsAsync(keeper, new());
        Assert.Equal("the last 100 s are unprotected: killed", Assert.Single(Warnings(keeper.State)).Reason);
        _faults.Clear();
        _time.Advance(TimeSpan.FromSeconds(20));
        await StepsAsync(keeper, Good);
        Assert.Empty(Warnings(keeper.State));
    }

    [Fact]
    public async Task A_target_that_was_emptied_no_longer_counts_as_a_backup()
    {
        await using var keeper = Keeper("n1");
        await StepsAsync(keeper, Good);
        await StepsAsync(keeper, new() { FoundNone = true });
        Assert.Equal("there is no backup yet", Assert.Single(Warnings(keeper.State)).Reason);
        Assert.Null(keeper.State.Trial);
    }

    [Fact]
    public void No_backup_and_one_on_the_own_disk_are_warnings_unless_the_operator_has_another()
    {
        var near = new NodeBackup { Plan = Plan with { OnOwnDisk = true, Place = "near" }, UnprotectedSeconds = 1 };
        var far = new NodeBackup { Plan = Plan, UnprotectedSeconds = 8 };
        Assert.Equal(ProblemKind.NoBackup.Name, Assert.Single(Warnings(new NodeBackup())).Problem);
        Assert.Equal(ProblemKind.BackupOnOwnDisk.Name, Assert.Single(Warnings(near)).Problem);
        Assert.Empty(Warnings(near, new() { Elsewhere = true }));
        Assert.Empty(Warnings(near, far));
        Assert.Equal(ProblemKind.BackupOnOwnDisk.Name, Assert.Single(Warnings(new NodeBackup { SchedulesOnOwnDisk = true })).Problem);
        var metrics = HealthMetrics.Text("n1", new RingReport().WithBackups([near, far], Noon));
        Assert.Contains("connect_backup_unprotected_seconds{node=\"n1\"} 8\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public void The_backups_of_an_old_ring_are_a_warning_with_the_command_that_deletes_them()
    {
        var node = new NodeBackup
        {
            Plan = Plan with { Version = 1 },
            UnprotectedSeconds = 1,
            Sender = new() { OldRings = ["9f2c41d0"] },
            AllowsProblems = true,
        };
        var report = Judged(node, node);
        Assert.Empty(report.Problems);
        Assert.Equal(ProblemKind.OldBackups.Name, Assert.Single(report.Warnings).Problem);
        Assert.Contains("backup --prune --ring 9f2c41d0", report.Warnings[0].Fix, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unprotected_posts_are_a_problem_after_two_minutes_but_not_after_a_start_or_during_an_upgrade()
    {
        var full = new SenderReport
        {
            UnprotectedSeconds = 3600,
            LastFull = Noon,
            Fault = "no space",
        };
        await using var keeper = Keeper("n1");
        await StepsAsync(keeper, full);
        Assert.Empty(Problems(keeper.State));
        _time.Advance(TimeSpan.FromSeconds(121));
        await StepsAsync(keeper, full with { UnprotectedSeconds = 119 });
        Assert.Empty(Problems(keeper.State));

        await StepsAsync(keeper, full);
        Assert.Equal([ProblemKind.PostsUnprotected.Name], Problems(keeper.State));
        Assert.Equal(ProblemKind.BackupBehind.Name, Assert.Single(Judged(keeper.State with { AllowsProblems = true }).Warnings).Problem);
        Assert.Empty(Judged(keeper.State).Problems);
        Assert.Empty(Judged(keeper.State with { AllowsProblems = true }, new NodeBackup()).Problems);
        Assert.Empty(Problems(new NodeBackup()));
        await StepsAsync(keeper, full, Alone with { HasData = false });
        Assert.Empty(Problems(keeper.State));
    }

    [Theory]
    [InlineData(BackupWork.Nightly, true)]
    [InlineData(BackupWork.Nightly, false)]
    [InlineData(BackupWork.Trial, true)]
    [InlineData(BackupWork.Trial, false)]
    public async Task A_failed_backup_or_trial_is_repeated_once_and_is_a_problem_if_that_fails_too(BackupWork work, bool failsAgain)
    {
        _faults[work] = "no space";
        _time.Advance(TimeSpan.FromHours(17));
        await using var keeper = Keeper("n1");
        await StepsAsync(keeper, Good);
        Assert.Empty(Problems(keeper.State));
        if (!failsAgain)
            _faults.Clear();
        var report = Good;
        _slow = work == BackupWork.Nightly;
        for (var minute = 0; minute < 3; minute++)
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            keeper.Receive(report);
            await keeper.StepAsync(Alone);
            // A backup that fails in its verification has been published.
            if (keeper.State.TakesFull)
                report = Good with { LastFull = _time.GetUtcNow() };
            keeper.Receive(report);
            await keeper.StepAsync(Alone);
            _ending.TrySetResult();
            await Eventually.IsTrueAsync(async () =>
            {
                await StepsAsync(keeper, report);
                return !keeper.State.TakesFull;
            });
        }
        Assert.Equal(2, _started.Count(started => started == work));
        var kind = work == BackupWork.Trial ? ProblemKind.TrialsKeepFailing : ProblemKind.BackupsKeepFailing;
        Assert.Equal(failsAgain ? [kind.Name] : [], Problems(keeper.State));
    }

    [Fact]
    public async Task Vanished_backups_are_remembered_by_the_next_sender_and_after_a_restart_and_hold_back_no_upgrade()
    {
        var memory = new TargetMemory(new("new"), new(new("old"), Noon, Acceptance: 0));
        await using (var first = Keeper("n1"))
        await using (var second = Keeper("n2"))
        {
            await StepsAsync(first, Good with { Memory = memory });
            await second.StepAsync(Alone with { Others = [first.State], IsFirst = false });
        }
        await using var restarted = Keeper("n2");
        await StepsAsync(restarted, Good);
        Assert.Equal(memory, _memory);
        Assert.Equal([ProblemKind.BackupsVanished.Name], Problems(restarted.State));
        Assert.True(BackupRules.MayBeReplaced([new() { Sender = Good, Vanished = restarted.State.Vanished }], null));
        Assert.Contains(Judged(restarted.State).Warnings, warning => warning.Problem == ProblemKind.BackupsVanished.Name);
        Assert.Null(ServiceRules.WholeRing([Judged(restarted.State with { AllowsProblems = true })]));
    }

    private static DateTimeOffset Time(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>Enough steps for all that is due.</summary>
    private static async Task StepsAsync(TargetKeeper keeper, SenderReport report, BackupView? view = null)
    {
        for (var step = 0; step < 6; step++)
        {
            keeper.Receive(report);
            await keeper.StepAsync(view ?? Alone);
        }
    }

    private IReadOnlyList<RingProblem> Warnings(params NodeBackup[] nodes)
    {
        var report = new RingReport().WithBackups(nodes, _time.GetUtcNow());
        Assert.Empty(report.Problems);
        return report.Warnings;
    }

    private RingReport Judged(params NodeBackup[] nodes) =>
        new RingReport().WithBackups(nodes, _time.GetUtcNow()).WithBackupProblems(nodes, alertSeconds: 60, RingCommands.InFolder("/ring"));

    private string[] Problems(NodeBackup node) => [.. Judged(node with { AllowsProblems = true }).Problems.Select(found => found.Problem)];

    private TargetKeeper Keeper(string name) =>
        new(new() { Name = name, StateFolder = _folder.At(name) }, new("1", null, Plan, null), RunAsync, _time);

    private async Task<BackupAnswer> RunAsync(BackupOrder order, CancellationToken stop)
    {
        _started.Add(order.Work);
        _memory = order.Memory ?? _memory;
        var fault = _faults.GetValueOrDefault(order.Work);
        if (_slow && order.Work == BackupWork.Nightly)
            await _ending.Task;
        if (order.Work == BackupWork.Send && fault is null)
            await Task.WhenAny(Task.Delay(Timeout.Infinite, stop));
        return new(fault);
    }
}
