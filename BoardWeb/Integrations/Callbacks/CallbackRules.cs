namespace Connect.BoardWeb.Integrations.Callbacks;

/// <summary>Decides when a notification is sent to a target. Pure code.</summary>
public static class CallbackRules
{
    /// <summary>Older notifications are not sent any more. It is also the period of the limits. 24 hours.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromHours(24);

    /// <summary>For one target in <see cref="MaxAge"/>. One author cannot use up the whole limit and so silence the others.</summary>
    public const int MaxOfAuthor = 50,
        MaxInAll = 200;

    /// <summary>An attempt with an unknown result is repeated once. A server that never confirms must not fill a mailbox.</summary>
    private const int MaxUnknown = 2;

    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(5);

    /// <summary>The earliest time to send it; null if it must not be sent again.</summary>
    /// <param name="log">What went to this target, the latest first.</param>
    public static DateTimeOffset? DueAt(Callback call, TimeSpan delay, IReadOnlyList<LoggedCallback> log)
    {
        var attempts = log.Where(l => l.Post == call.Post || (call.IsMoved && l.Author == call.Author && l.HasTimeOf(call.Post))).ToList();
        if (attempts.Count >= MaxUnknown || attempts.Exists(l => l.Outcome != LoggedCallback.Unknown))
            return null;
        // When the latest message is deleted, the one before it becomes the latest. It was counted in what was sent.
        if (call.IsFurtherMessage && log.Any(l => l.Topic == call.Topic && l.Post > call.Post))
            return null;
        DateTimeOffset?[] bounds =
        [
            call.Began + delay,
            log.ElementAtOrDefault(MaxInAll - 1)?.At + MaxAge,
            log.Where(l => l.Author == call.Author).ElementAtOrDefault(MaxOfAuthor - 1)?.At + MaxAge,
        ];
        return bounds.Max();
    }

    /// <summary>The pause after this number of failures in a row. It doubles up to five minutes.</summary>
    public static TimeSpan PauseAfter(int failures, TimeSpan first) =>
        TimeSpan.FromSeconds(Math.Max(first.TotalSeconds, Math.Min(MaxPause.TotalSeconds, first.TotalSeconds * Math.Pow(2, failures - 1))));
}
