namespace Connect.RingDaemon.LoadBalancing.Elb;

/// <summary>Makes calls of one kind, with a pause after each failure. The pause doubles from 2 s to 30 s. It is shortened at random by up
/// to a half, so that the nodes do not all call at the same moment.</summary>
internal sealed partial class ApiBackoff(TimeProvider time, ILogger log)
{
    /// <summary>After an outage, changes wait at most this long.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan First = TimeSpan.FromSeconds(2);

    /// <summary>A call that was not repeated for this long is no longer needed.</summary>
    private static readonly TimeSpan ForgetAfter = 2 * Longest;

    private volatile Failure? _last;

    /// <summary>Why the last call failed; null if it succeeded or is no longer needed.</summary>
    public ElbException? Fault => Recent?.Error;

    /// <summary>Whether the pause after the last failure has ended.</summary>
    public bool IsDue => _last is not { } last || time.GetElapsedTime(last.At) >= last.Pause;

    private Failure? Recent => _last is { } last && time.GetElapsedTime(last.At) < ForgetAfter ? last : null;

    /// <summary>Makes the call if it is due.</summary>
    /// <returns>False if it was not due or has failed.</returns>
    public async Task<bool> TryAsync(Func<Task> call)
    {
        if (!IsDue)
            return false;
        try
        {
            await call();
            _last = null;
            return true;
        }
        catch (ElbException e)
        {
            var before = Recent;
            var full = before is null ? First : TimeSpan.FromTicks(Math.Min(2 * before.Full.Ticks, Longest.Ticks));
            if (before?.Error.Message != e.Message)
                Log.Failed(log, e.Message, e.Fix);
            _last = new(e, time.GetTimestamp(), full, full * (1 - (Random.Shared.NextDouble() / 2)));
            return false;
        }
    }

    private sealed record Failure(ElbException Error, long At, TimeSpan Full, TimeSpan Pause);

    private static partial class Log
    {
        [LoggerMessage(320, LogLevel.Warning, "Elastic Load Balancing: {Reason}. Fix: {Fix}")]
        public static partial void Failed(ILogger logger, string reason, string fix);
    }
}
