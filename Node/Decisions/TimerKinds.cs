using System.Globalization;

namespace Connect.Node.Decisions;

/// <summary>Decisions that lock or unpin a topic later (docs/use/timers.md). An empty value means no timer.</summary>
public static class TimerKinds
{
    /// <summary>Topic: a round-trip time.</summary>
    public const string LockAt = "timer-lock",
        UnpinAt = "timer-unpin";

    /// <summary>Topic, and channel: the days from an accepted answer to the lock, a space, and the time from which the timer
    /// applies. With 0 days, a topic does not follow its channel.</summary>
    public const string AfterAnswer = "timer-answer",
        OfChannel = "timer-channel";

    /// <summary>Topic: a timer was due, but its author did not have the right any more.</summary>
    public const string Skipped = "timer-skipped";

    /// <summary>The reason of what a timer decides. It is English, so only the log shows it.</summary>
    public const string Reason = "timer";

    public const int MaxDays = 365;

    internal static IEnumerable<DecisionKind> All =>
        [
            Kind(LockAt, Right.ArrangeTopic, Times, d =>
                Values.TimeIn(d.Value) is { } at ? Line.About("Timers.LogLock", at) : Line.About("Timers.LogNoLock")
            ),
            Kind(UnpinAt, Right.ArrangeTopic, Values.Text, d =>
                Values.TimeIn(d.Value) is { } at ? Line.About("Timers.LogUnpin", at) : Line.About("Timers.LogNoUnpin")
            ),
            Kind(AfterAnswer, Right.ArrangeTopic, Days, OfDays),
            Kind(OfChannel, Right.ChangeChannel, Days, OfDays),
            new(Skipped, Right.ArrangeTopic, Values.Text) { Log = _ => Line.About("Timers.LogSkipped"), Undo = Undo.Needless },
        ];

    private static Values Times => Values.Ranked(value => Values.TimeIn(value)?.UtcTicks ?? long.MaxValue, $"{DateTimeOffset.UnixEpoch:O}");

    private static Values Days => Values.Ranked(value => DaysIn(value) == 0 ? long.MaxValue : DaysIn(value) ?? int.MaxValue, "1");

    public static int? DaysIn(string? value) =>
        int.TryParse(value?.Split(' ')[0], CultureInfo.InvariantCulture, out var days) && days is >= 0 and <= MaxDays ? days : null;

    private static Line OfDays(Decided decision) =>
        DaysIn(decision.Value) is > 0 and var days ? Line.About("Timers.LogAnswer", days) : Line.About("Timers.LogNoAnswer");

    private static DecisionKind Kind(string name, Right right, Values values, Func<Decided, Line?> log) =>
        new(name, right, values)
        {
            Log = log,
            Undo = Undo.Plain,
            IsUndoneInLog = _ => name != OfChannel,
        };
}
