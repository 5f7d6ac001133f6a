using Connect.BoardWeb.Data;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// Detects whether this node's server is catching up after an outage: the newest rows are old, and their age shrinks much faster than time
/// passes. A large import and a flood of writes count too. Work that can wait should pause meanwhile, so that replication, writes and pages
/// get the processors.
/// </summary>
public sealed class CatchUpDetector(TimeProvider time)
{
    /// <summary>The minimum lag, and the minimum progress between two checks, which are a second apart. 5 s.</summary>
    public static readonly TimeSpan MinProgress = TimeSpan.FromSeconds(5);

    /// <summary>The maximum time for which other work pauses. Ten minutes.</summary>
    public static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(10);

    /// <summary>A flood has more changes per second than this, by <see cref="Data.Changes.Versions"/>. A post makes about four.</summary>
    public const int FloodChanges = 2000;

    /// <summary>The time over which changes are counted. The feed counts them once a second.</summary>
    public static readonly TimeSpan FloodWindow = TimeSpan.FromSeconds(1.5);

    /// <summary>Counted changes show the end of a flood seconds later. It has ended if this time has at most <see
    /// cref="CalmPosts"/>.</summary>
    public static readonly TimeSpan CalmWindow = TimeSpan.FromMilliseconds(250);

    /// <summary>500 posts per second.</summary>
    public const int CalmPosts = 125;

    private (long Changes, long At, bool IsFlood)? _counted;
    private Watermarks? _before;
    private long? _since;
    private (long Version, long At) _import;

    /// <summary>The last check has counted the changes of a flood.</summary>
    public bool IsFlood => _counted is { IsFlood: true };

    /// <param name="newest">The current watermarks of the server.</param>
    public bool Check(Watermarks newest) => Check(newest, _import.Version, isLarge: false);

    /// <param name="newest">The current watermarks of the server.</param>
    /// <param name="imports">The version of imports. An import has ended when it stays the same for <see cref="MinProgress"/>.</param>
    /// <param name="isLarge">The last work was mostly for an import.</param>
    /// <param name="changes">The number of all changes so far.</param>
    /// <param name="isCalm">A flood has ended (<see cref="CalmWindow"/>).</param>
    public bool Check(Watermarks newest, long imports, bool isLarge, long changes = 0, bool isCalm = false)
    {
        _counted ??= (changes, time.GetTimestamp(), false);
        if (time.GetElapsedTime(_counted.Value.At) is var passed && passed >= FloodWindow)
            _counted = (changes, time.GetTimestamp(), changes - _counted.Value.Changes > FloodChanges * passed.TotalSeconds);
        var (before, now) = (_before, time.GetUtcNow());
        _before = newest;
        if (imports != _import.Version)
            _import = (imports, time.GetTimestamp());
        var isImporting = isLarge && time.GetElapsedTime(_import.At) < MinProgress;
        if (before is null || !(isImporting || (IsFlood && !isCalm) || newest.Origins.Any(IsCatchingUp)))
        {
            _since = null;
            return false;
        }
        _since ??= time.GetTimestamp();
        return time.GetElapsedTime(_since.Value) < MaxPause;

        bool IsCatchingUp(KeyValuePair<long, Guid> origin) =>
            before[origin.Key] is var last
            && last != Guid.Empty
            && Uuid7.TimeOf(origin.Value) is var at
            && at - Uuid7.TimeOf(last) > MinProgress
            && now - at > MinProgress;
    }
}
