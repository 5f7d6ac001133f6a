using System.Text.Json.Serialization;

namespace Connect.Node.Ring;

/// <summary>The backups of the ring: the answer to <c>GET /v1/backups</c>, and a part of <c>status --json</c>.</summary>
public sealed record BackupStatus
{
    /// <summary>More unprotected seconds are a warning.</summary>
    public const int PromisedSeconds = 60;

    /// <summary>Each target as the node that knows most about it sees it. The one that protects best is the first.</summary>
    public IReadOnlyList<NodeBackup> Targets { get; init; } = [];

    /// <summary>The operator has said that the board is backed up in another way, or a scheduler of theirs reports backups.</summary>
    public bool Elsewhere { get; init; }

    /// <summary>The age of the oldest row that the best target lacks; null if it has no backup.</summary>
    public double? UnprotectedSeconds => Best?.UnprotectedSeconds;

    /// <summary>The ring has a target, and nobody has shown in the browser that they have its passphrase.</summary>
    public bool LacksSheet { get; init; }

    [JsonIgnore]
    public NodeBackup? Best => Targets is [var first, ..] ? first : null;

    /// <summary>There is a backup that outlives the board's disks, and has not failed its trial.</summary>
    [JsonIgnore]
    public bool IsOffDisk => Best is { Plan.OnOwnDisk: false, UnprotectedSeconds: not null, Vanished: null } && Best.Trial?.Fault is null;
}

/// <summary>What a node does about backups: the answer to <c>GET /v1/backups/own</c>. It has no secret.</summary>
public sealed record NodeBackup
{
    public string Node { get; init; } = "";

    /// <summary>Null if the node has no target.</summary>
    public BackupPlan? Plan { get; init; }

    /// <inheritdoc cref="BackupStatus.Elsewhere"/>
    public bool Elsewhere { get; init; }

    /// <summary>A scheduler of the operator writes backups to the disk that has the data.</summary>
    public bool SchedulesOnOwnDisk { get; init; }

    /// <inheritdoc cref="BackupStatus.LacksSheet"/>
    public bool LacksSheet { get; init; }

    /// <summary>It runs the continuous backup.</summary>
    public bool Sends { get; init; }

    /// <summary>Other nodes can leave the sending to it.</summary>
    public bool Suffices { get; init; }

    /// <summary>The last report of its running sender; null if there is none.</summary>
    public SenderReport? Sender { get; init; }

    /// <summary>The age of the oldest row that the target may lack; null if no backup in it is known.</summary>
    public double? UnprotectedSeconds { get; init; }

    /// <summary>Why new rows do not reach the target; null if no reason is known.</summary>
    public string? Fault { get; init; }

    /// <summary>A full backup runs, or has been requested.</summary>
    public bool TakesFull { get; init; }

    /// <summary>Why the last full backup failed; null if it did not.</summary>
    public string? FullFault { get; init; }

    /// <summary>The number of its last full backups that have failed in a row, also those of an operator's timer.</summary>
    public int FullFailures { get; init; }

    /// <summary>How long the node has had this target and the board's data. A start is no failure, however old the backup is.</summary>
    public double TriedSeconds { get; init; }

    /// <summary>Null if nothing is missing, or the operator has accepted it.</summary>
    public VanishedBackup? Vanished { get; init; }

    /// <inheritdoc cref="Vanished"/>
    public LackedRows? Lacked { get; init; }

    /// <summary>Findings about backups may be problems. False during an upgrade, so that they cause no rollback.</summary>
    public bool AllowsProblems { get; init; }

    /// <summary>Null if there was none.</summary>
    public TrialOutcome? Trial { get; init; }
}

/// <summary>A node's target, and what is to be done with it.</summary>
/// <param name="Target">A full path or <c>s3://bucket/prefix</c>; empty if the node's variables cannot be read.</param>
public sealed record BackupPlan(string Target)
{
    /// <summary>Equal on nodes that write to the same place.</summary>
    public string Place { get; init; } = "";

    /// <summary>Changes with the ring's settings for backups; null if the target comes from the node's own variables.</summary>
    public long? Version { get; init; }

    /// <summary>It would be lost with the disk that has the node's data.</summary>
    public bool OnOwnDisk { get; init; }

    /// <summary>The number of nightly backups that stay; null for all.</summary>
    public int? Keep { get; init; }

    /// <summary>Trial restores are wanted.</summary>
    public bool Verifies { get; init; }

    public int MaxAgeHours { get; init; } = int.MaxValue;

    public bool IsSharedWith(BackupPlan? other) => other is not null && (Place, Version) == (other.Place, other.Version);
}

/// <summary>How a trial restore ended.</summary>
/// <param name="Fault">Null if everything came back.</param>
public sealed record TrialOutcome(DateTimeOffset At, double Seconds, string? Fault)
{
    /// <summary>The trial before it had failed too.</summary>
    public bool FailedAgain { get; init; }

    public long Posts { get; init; }

    public long Files { get; init; }

    /// <summary>The number of copies of objects from the bucket for files, all of which it has read.</summary>
    public int Objects { get; init; }
}

/// <summary>The body of <c>POST /v1/settings/sheet</c>.</summary>
public sealed record SheetCheck(string? Passphrase, Guid Account);

/// <summary>The answer to <c>POST /v1/backups/now</c>.</summary>
/// <param name="Begun">A node takes a full backup.</param>
/// <param name="TooMany">Too many were requested in the last day.</param>
public sealed record BackupStart(bool Begun, bool TooMany = false);
