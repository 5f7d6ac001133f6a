using System.Globalization;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Checks;

/// <summary>Compares this node's clock with those of the other members, moves the node's time as <see cref="ClockJudge"/> decides, and
/// reports a wrong clock.</summary>
/// <param name="ask">Gets the clocks of the daemon at an address, within a deadline; null without an answer.</param>
/// <param name="staleMessages">The number of gossip messages that were rejected because of their time.</param>
public sealed class ClockCheck(
    NodeSettings settings,
    IMembership membership,
    Func<string, TimeSpan, CancellationToken, Task<ClockReport?>> ask,
    Func<long> staleMessages,
    IAudit audit,
    NodeClock clock
) : INodeCheck
{
    /// <summary>The first calls of a program can be too slow on a busy machine.</summary>
    private const int AttemptsAtStart = 3;

    /// <summary>Less than <see cref="ClockJudge.Settle"/>, so that this node expects a new time before the others use it.</summary>
    private static readonly TimeSpan CompareAgain = TimeSpan.FromSeconds(8);

    /// <summary>The comparison after a rejected message or a difference. A member is unreachable after 1.5 s without an answer, and the
    /// reason must be known by then. 0.9 s, because two runs of this check can take a little less than a second.</summary>
    private static readonly TimeSpan CompareSoon = TimeSpan.FromMilliseconds(900);

    /// <summary>A slower answer says too little about a clock.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(800);

    /// <summary>How long <c>status</c> says that the time of the whole ring has jumped. No node can know if that was right.</summary>
    private static readonly TimeSpan WarnOfMove = TimeSpan.FromHours(1);

    private readonly ClockJudge _judge = new(settings.Name);
    private readonly long _began = clock.GetTimestamp();
    private MemberReport[] _stored = [];
    private TimeSpan? _comparedAt;
    private long _stale;

    /// <summary>The members that use this node's time.</summary>
    private volatile string[] _agreeing = [];

    /// <summary>Looking for a step or for rejected messages costs nothing.</summary>
    public TimeSpan Every => TimeSpan.FromMilliseconds(500);

    /// <summary>The answer to other members.</summary>
    public ClockReport Report =>
        new(settings.Name, clock.GetUtcNow()) { Machine = clock.Machine, SteadySeconds = _judge.SteadyFor(Now).TotalSeconds };

    /// <summary>Current at any time, so <c>status</c> names a step before the next comparison.</summary>
    public CheckResult Findings
    {
        get
        {
            var error = new ClockDifference(clock.Error, _agreeing);
            if (Math.Round(error.Ahead.Duration().TotalSeconds) >= ClockDifference.Noticeable.TotalSeconds)
            {
                var until = _judge.IsWaiting ? $"the new one has lasted {Size(ClockJudge.Settle)}" : "the clock is corrected";
                return Finding(error, until);
            }
            if (_judge.LastMove is not { IsFirst: true, By: var by } || by.Duration() < SealedPackets.Window)
                return CheckResult.Passed;
            var ago = _judge.SteadyFor(Now);
            var reason = $"the clocks jumped {Size(by)} {(by > TimeSpan.Zero ? "ahead" : "back")}, and the new time is in use";
            return ago < WarnOfMove
                ? CheckResult.Warning(new("", ProblemKind.TimeJumped, reason, "if that is wrong, on every node: timedatectl set-ntp true"))
                : CheckResult.Passed;
        }
    }

    private TimeSpan Now => clock.GetElapsedTime(_began);

    /// <summary>Must end before the daemon uses its time, because the machine can have started with a wrong clock.</summary>
    /// <param name="stored">The members that the last daemon knew.</param>
    public async Task CompareAtStartAsync(IEnumerable<MemberReport> stored, CancellationToken cancel)
    {
        _stored = [.. stored];
        for (var attempt = 0; attempt < AttemptsAtStart; attempt++)
        {
            if (await CompareAsync(cancel))
                return;
        }
    }

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var stale = staleMessages();
        var isCalm = stale == _stale && clock.Error == TimeSpan.Zero && !_judge.IsWaiting;
        if (_comparedAt is not { } at || Now - at >= (isCalm ? CompareAgain : CompareSoon))
        {
            (_comparedAt, _stale) = (Now, stale);
            await CompareAsync(cancel);
        }
        return Findings;
    }

    private static string Size(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.Duration().TotalSeconds:0} s")
        + (time.Duration().TotalDays < 2 ? "" : string.Create(CultureInfo.InvariantCulture, $" ({time.Duration().TotalDays:0} days)"));

    /// <returns>Whether a member has answered.</returns>
    private async Task<bool> CompareAsync(CancellationToken cancel)
    {
        var urls = OtherDaemons();
        var asked = Now;
        var answers = await Task.WhenAll(urls.Select(url => ReadAsync(url, cancel)));
        // The members' times have aged while this node waited. If two nodes each took the other's for younger, both could keep their own.
        var aged = answers.OfType<ClockReading>().Select(c => c with { Steady = c.Steady + (Now - asked) });
        ClockReading[] others = [.. aged.Where(c => c.Name != settings.Name).DistinctBy(c => c.Name)];
        var by = _judge.Judge(Now, clock.Error, others, hasMembers: urls.Length > 0);
        // Members adopt a new time at different moments, so gossip accepts the times of all of them.
        clock.Expect([TimeSpan.Zero, .. others.SelectMany(c => new[] { c.Used, c.Machine })]);
        clock.Move(by);
        var agreeing = others.Where(c => (c.Used - by).Duration() < ClockDifference.Noticeable).Select(c => c.Name);
        _agreeing = [.. agreeing.Order(StringComparer.Ordinal)];
        if (by.Duration() >= ClockDifference.Noticeable)
            audit.Add(
                $"move the time {Size(by)} {(by > TimeSpan.Zero ? "ahead" : "back")}",
                _agreeing.Length > 0
                    ? $"that is the time of {string.Join(" and ", _agreeing)}"
                    : "the clocks that it reaches show that time",
                clock.Error == TimeSpan.Zero ? "it uses its machine's clock" : "it does not use its machine's clock"
            );
        return others.Length > 0;
    }

    private string[] OtherDaemons()
    {
        var view = membership.Current.Members.Select(m => (m.Facts.DaemonUrl, m.Liveness)).ToList();
        var known = (view.Count > 0 ? view : _stored.Select(m => (m.Facts.DaemonUrl, m.Liveness))).ToLookup(
            m => m.Liveness == Liveness.Left,
            m => m.DaemonUrl
        );
        return [.. known[false].Union(settings.Daemon.Join.Except(known[true])).Where(url => url != settings.Daemon.Url)];
    }

    /// <summary>Assumes that the member read its clock in the middle between question and answer.</summary>
    private async Task<ClockReading?> ReadAsync(string daemonUrl, CancellationToken cancel)
    {
        var (started, asked) = (Now, clock.GetUtcNow()); // in this order, a pause between them counts as a slow answer
        var answer = await ask(daemonUrl, AnswerTimeout, cancel);
        var took = Now - started;
        // After a pause of this process, an old answer can be read before the deadline is noticed.
        if (answer is null || took > AnswerTimeout)
            return null;
        var then = asked + (took / 2);
        return new(answer.Name, answer.Now - then, answer.Machine - then, TimeSpan.FromSeconds(answer.SteadySeconds));
    }

    private CheckResult Finding(ClockDifference difference, string until)
    {
        var side = difference.Ahead > TimeSpan.Zero ? "ahead of" : "behind";
        var of = difference.Of.Count > 0 ? string.Join(" and ", difference.Of) : "its earlier time";
        var reason = $"it is {Size(difference.Ahead)} {side} {of}. The node goes on with that time until {until}";
        var fix =
            settings.ClockOffsetSeconds == 0
                ? RingCommands.On(Installation.IsForeground ? $"the host of {settings.Name}" : settings.Name, "timedatectl set-ntp true")
                : $"remove clockOffsetSeconds from the settings file of {settings.Name} and restart its daemon and its board";
        return difference.IsTooLarge
            ? CheckResult.Problem(new(settings.Name, ProblemKind.WrongClock, reason, fix))
            : CheckResult.Warning(new(settings.Name, ProblemKind.InaccurateClock, reason, fix));
    }
}
