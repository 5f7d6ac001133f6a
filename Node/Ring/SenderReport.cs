namespace Connect.Node.Ring;

/// <summary>The state of a node's continuous backup: the body of <c>POST /v1/backups/sender</c>, every five seconds.</summary>
public sealed record SenderReport
{
    /// <summary>A sender that is further behind is joined by another one, so that the minute of the promise holds. In seconds.</summary>
    public const int LateSeconds = 20;

    /// <summary>The folder or <c>s3://bucket/prefix</c>.</summary>
    public string Target { get; init; } = "";

    /// <summary>The ring as <c>restore --ring</c> takes it; empty until it is known.</summary>
    public string Ring { get; init; } = "";

    /// <summary>The target has all that is older than this. Null until the sender has found or taken a full backup.</summary>
    public double? UnprotectedSeconds { get; init; }

    /// <summary>The target has answered, and has no backup of this ring that can be continued.</summary>
    public bool FoundNone { get; init; }

    /// <summary>The time of the oldest full backup.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The time of the newest full backup.</summary>
    public DateTimeOffset? LastFull { get; init; }

    public int FullBackups { get; init; }

    /// <summary>The times that <c>restore --until</c> can reach, the oldest first.</summary>
    public IReadOnlyList<TimeRange> Reachable { get; init; } = [];

    /// <summary>The approximate size of the ring's files in the target.</summary>
    public long Bytes { get; init; }

    /// <summary>Why rows or files do not reach the target; null if they do.</summary>
    public string? Fault { get; init; }

    /// <summary>Null before the sender's first report.</summary>
    public TargetMemory? Memory { get; init; }

    /// <summary>Null if none are known.</summary>
    public LackedRows? Lacked { get; init; }

    /// <summary>Null if no takeover is known.</summary>
    public TakeoverReport? Takeover { get; init; }

    /// <summary>The sender has not been able to look for notes of a takeover yet.</summary>
    public bool AwaitsNotes { get; init; }

    /// <summary>The bucket keeps old versions of deleted backups, and its key may not delete them.</summary>
    public bool KeepsVersions { get; init; }

    /// <summary>The rings that no longer go on, and whose backups are still in the target.</summary>
    public IReadOnlyList<string> OldRings { get; init; } = [];

    /// <summary>Whether other nodes can leave the sending to this one.</summary>
    /// <param name="age">The time since this report.</param>
    public bool Suffices(TimeSpan age) => Fault is null && (UnprotectedSeconds ?? 0) + age.TotalSeconds < LateSeconds;
}

/// <summary>Both ends belong to it.</summary>
public sealed record TimeRange(DateTimeOffset From, DateTimeOffset Until)
{
    public bool Contains(DateTimeOffset time) => From <= time && time <= Until;
}
