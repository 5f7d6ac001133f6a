using Connect.Backup.BinaryLogs;
using Connect.Backup.Format;
using Connect.Backup.Restoring;
using Connect.Backup.Stores;
using Connect.Node.Ring;
using Connect.Node.Tables;
using Connect.RingDaemon.Convergence;

namespace Connect.Backup.Full;

/// <summary>What <c>backup --json</c> and <c>restore --json</c> print. Other tools read it: properties can be added, not renamed or
/// removed.</summary>
/// <param name="File">The path or URL of the backup.</param>
/// <param name="Bytes">Its size; 0 if it was not written.</param>
/// <param name="CreatedAt">The time of its snapshot.</param>
/// <param name="Node">The node that was read.</param>
internal sealed record BackupReport(
    string File,
    long Bytes,
    DateTimeOffset CreatedAt,
    string Node,
    int SchemaStep,
    long Rows,
    IReadOnlyList<BackupReport.TableDigest> Tables
)
{
    public const string AboutVersions =
        "Warning: the bucket keeps deleted backups as old versions, with their erased posts. "
        + "Its key may not list or delete versions (docs/operate/backup.md).";

    /// <summary>Nothing was changed.</summary>
    public bool DryRun { get; init; }

    /// <summary>It was restored into a database server, which then had the same digests.</summary>
    public bool Verified { get; init; }

    /// <summary>The older backups that were deleted, or would be in a dry run.</summary>
    public IReadOnlyList<string> Deleted { get; init; } = [];

    /// <summary>The other rings with backups in the target. Only an operator deletes these: a lost ring looks like one that is off.
    /// </summary>
    public IReadOnlyList<string> OtherRings { get; init; } = [];

    /// <summary>The number of contents from the bucket that the backup has, and their size in bytes.</summary>
    public int Objects { get; init; }

    /// <inheritdoc cref="Objects"/>
    public long ObjectBytes { get; init; }

    /// <summary>The number of those that earlier backups had not copied.</summary>
    public int CopiedObjects { get; init; }

    /// <summary>The number of old copies that were read again.</summary>
    public int RereadObjects { get; init; }

    /// <summary>The number of copies that were deleted, because no backup needs them.</summary>
    public int DeletedObjects { get; init; }

    /// <summary>The number of contents that rows name, and that the backup lacks.</summary>
    public int MissingObjects { get; init; }

    /// <summary>The address of the restored board; null if none was started.</summary>
    public string? Board { get; init; }

    /// <summary>The file with the administrator's new token; null if no board was restored.</summary>
    public string? TokenFile { get; init; }

    /// <summary>What <c>--binary-logs</c> added; null without this option.</summary>
    public ReplayResult? FromLogs { get; init; }

    /// <summary>What the continuous backup added; null if there is none, or if one file was named.</summary>
    public ChainResult? FromPieces { get; init; }

    /// <summary>What earlier backups have and the board lacks; null if nothing.</summary>
    public LackedRows? Lacked { get; init; }

    /// <summary>Why no old backup may be deleted; null if nothing is against it.</summary>
    public string? PruningStopped { get; init; }

    /// <summary>The bucket keeps old versions of the deleted files.</summary>
    public bool VersionsStay { get; init; }

    /// <summary>What a restore has found besides the rows; null for a backup.</summary>
    public RestoreNotes? Restore { get; init; }

    public static BackupReport Of(BackupFile backup) => Of(backup.Header, backup.Name, backup.Bytes);

    public static BackupReport Of(BackupHeader header, string file, long bytes) =>
        new(
            file,
            bytes,
            header.CreatedAt,
            header.Node,
            header.SchemaStep,
            header.Rows,
            [.. header.Tables.Select(table => new TableDigest(table.Name, table.Rows, table.Digest))]
        )
        {
            Objects = header.Objects?.Sizes.Count ?? 0,
            ObjectBytes = header.Objects?.Sizes.Values.Sum() ?? 0,
            MissingObjects = header.Objects?.Missing.Count ?? 0,
        };

    /// <summary>What the operator must know about the backups of a ring that may be lost.</summary>
    public static string AboutOtherRing(string ring, string target = "TARGET") =>
        $"The backups of the ring {ring} stay, with what is erased here. They can be the only copy of posts. "
        + $"When you no longer need them, delete them with: connect backup {target} --prune --ring {ring}";

    /// <summary>The contents in one line.</summary>
    public string Describe() =>
        $"It has the board of {Node} at {CreatedAt.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC. "
        + $"Posts: {Tables.Where(table => table.Table == "post").Sum(table => table.Rows):N0}. Rows in all: {Rows:N0}."
        + (Objects > 0 ? $" Objects from the bucket: {Objects:N0} ({ObjectBytes:N0} bytes)." : "")
        + (MissingObjects > 0 ? $" Warning: {MissingObjects:N0} objects are missing. Their files open only with the old bucket." : "");

    /// <summary>Lines for people about a backup that was taken.</summary>
    public IEnumerable<string> DescribeBackup()
    {
        yield return DryRun ? $"Would write {File}" : $"Wrote {File} ({Bytes:N0} bytes)";
        yield return Describe();
        if (CopiedObjects + RereadObjects + DeletedObjects > 0)
            yield return $"Objects copied now: {CopiedObjects:N0}. "
                + $"Old copies checked: {RereadObjects:N0}, deleted: {DeletedObjects:N0}.";
        if (Verified)
            yield return "It was restored into a temporary server, and all digests are equal.";
        foreach (var line in DescribePruning())
            yield return line;
    }

    /// <summary>Lines for people about the old backups.</summary>
    public IEnumerable<string> DescribePruning()
    {
        if (PruningStopped is not null)
            yield return $"Warning: no old backup is deleted. {PruningStopped}";
        if (VersionsStay)
            yield return AboutVersions;
        foreach (var old in Deleted)
            yield return $"{(DryRun ? "Would delete" : "Deleted")} {old}";
        foreach (var ring in Deleted.Count > 0 ? OtherRings : [])
            yield return AboutOtherRing(ring);
    }

    /// <inheritdoc cref="BackupTable"/>
    internal sealed record TableDigest(string Table, long Rows, string Digest);
}
