namespace Connect.RingDaemon.Replication;

/// <summary>
/// Whether anything but heartbeats happens on the own server. Two checks always run and tell: the server's counters of statements, and its
/// binary log. While both show nothing, other checks would find nothing either, and run rarely (docs/internals/idle-nodes.md). Thread-safe.
/// </summary>
public sealed class ServerActivity(TimeProvider time)
{
    /// <summary>The server counts a statement when it begins, so its effect can come later. 3 s.</summary>
    private static readonly TimeSpan QuietAfter = TimeSpan.FromSeconds(3);

    /// <summary>A check that has not answered for two of its intervals proves nothing.</summary>
    private static readonly TimeSpan CountersHold = TimeSpan.FromSeconds(1),
        LogHolds = TimeSpan.FromSeconds(2.5);

    private readonly Lock _gate = new();
    private string? _counters;
    private long? _activeAt,
        _countedAt,
        _logReadAt;

    /// <summary>Something has happened on a quiet server. Handlers must not wait.</summary>
    public event Action? Began;

    /// <summary>False in doubt.</summary>
    public bool IsQuiet
    {
        get
        {
            lock (_gate)
                return IsWithin(_countedAt, CountersHold) && IsWithin(_logReadAt, LogHolds) && !IsWithin(_activeAt, QuietAfter);
        }
    }

    /// <summary>Something has happened, or may have.</summary>
    public void Note()
    {
        bool wasQuiet;
        lock (_gate)
            (wasQuiet, _activeAt) = (IsQuiet, time.GetTimestamp());
        if (wasQuiet)
            Began?.Invoke();
    }

    /// <summary>Must be called with each result of <see cref="Tables.TableReader.Changes"/>.</summary>
    public void Counted(string counters)
    {
        if (Interlocked.Exchange(ref _counters, counters) != counters)
            Note();
        lock (_gate)
            _countedAt = time.GetTimestamp();
    }

    /// <summary>Must be called with each part of the binary log.</summary>
    /// <param name="from">Where the part begins.</param>
    public void LogRead(Logs.LogPlace? from, Logs.LogPart part)
    {
        if (part is not { Changes.Count: 0, Continues: true, HasAllFiles: true } || part.Next.File != from?.File)
            Note();
        // Without new events, the file was not opened, and may be gone.
        if (part.Next != from)
            lock (_gate)
                _logReadAt = time.GetTimestamp();
    }

    private bool IsWithin(long? at, TimeSpan span) => at is { } then && time.GetElapsedTime(then) < span;
}
