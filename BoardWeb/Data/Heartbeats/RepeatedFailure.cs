using Connect.Node.Ring;

namespace Connect.BoardWeb.Data.Heartbeats;

/// <summary>
/// Decides whether a repeated check has failed. One failure is ignored, because a busy machine can be slow for a moment. Two failures in a
/// row count, and one success ends them. Pure: the caller passes the time.
/// </summary>
public sealed class RepeatedFailure
{
    /// <summary>Failures in a row that count. A failure takes up to 2.5 s, so a fault is known within 5 s.</summary>
    public const int Enough = 2;

    private int _failures = Enough;
    private TimeSpan _since;
    private string _reason = "not checked yet";
    private ProblemCause _cause;

    public void Worked() => _failures = 0;

    /// <param name="now">On a clock that never goes back.</param>
    /// <param name="reason">The server's error.</param>
    /// <param name="cause">The same for programs.</param>
    public void Failed(TimeSpan now, string reason, ProblemCause cause)
    {
        if (_failures++ == 0)
            _since = now;
        (_reason, _cause) = (reason, cause);
    }

    /// <summary>Null if it works.</summary>
    public HeartbeatFault? At(TimeSpan now) => _failures < Enough ? null : new(_reason, (now - _since).TotalSeconds) { Cause = _cause };
}
