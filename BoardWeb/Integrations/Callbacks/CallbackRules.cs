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
        if (IsSettled(log.Where(l => l.Has(call.Post) || (call.IsMoved && MayHaveAuthor(l) && l.HasTimeOf(call.Post)))))
            return null;
        // If the rows do not say whether a later message had this post, its link at least led there.
        if (call.IsFurtherMessage && log.Any(l => l.Topic == call.Topic && l.Post > call.Post && (l.Posts.Count == 0 || !call.IsBundled)))
            return null;
        DateTimeOffset?[] bounds =
        [
            call.Began + delay,
            log.Where(l => l.Author != LoggedCallback.OfList).ElementAtOrDefault(MaxInAll - 1)?.At + MaxAge,
            log.Where(l => l.Author == call.Author).ElementAtOrDefault(MaxOfAuthor - 1)?.At + MaxAge,
        ];
        return bounds.Max();

        bool MayHaveAuthor(LoggedCallback logged) =>
            logged.Author == call.Author || logged.Author == LoggedCallback.OfList || logged.Posts.Count > 1;
    }

    /// <summary>True if a post must not be sent again after these attempts.</summary>
    public static bool IsSettled(IEnumerable<LoggedCallback> attempts) =>
        attempts.Index().Any(attempt => attempt.Item.Outcome != LoggedCallback.Unknown || attempt.Index + 1 >= MaxUnknown);

    /// <summary>The pause after this number of failures in a row. It doubles up to five minutes.</summary>
    public static TimeSpan PauseAfter(int failures, TimeSpan first) =>
        TimeSpan.FromSeconds(Math.Max(first.TotalSeconds, Math.Min(MaxPause.TotalSeconds, first.TotalSeconds * Math.Pow(2, failures - 1))));
}
