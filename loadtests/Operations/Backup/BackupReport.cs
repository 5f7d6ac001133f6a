using Connect.LoadTests.Results;

namespace Connect.LoadTests.Operations.Backup;

/// <summary>One tool's backup and restore.</summary>
/// <param name="Bytes">The size of the backup.</param>
public sealed record BackupNumbers(string Tool, double BackupSeconds, long Bytes, double RestoreSeconds);

/// <summary>The results of all tools, as a table.</summary>
/// <param name="FileSystem">The kind of file system with the data and the backups.</param>
public sealed record BackupReport(int Posts, string FileSystem, IReadOnlyList<BackupNumbers> Tools)
{
    public string Body()
    {
        var table = new MarkdownTable<BackupNumbers>(Tools, t => t.Tool);
        table.Row("backup, s", t => $"{t.BackupSeconds:0.0}");
        table.Row("size, MB", t => $"{t.Bytes / 1e6:N0}");
        table.Row("restore, s", t => $"{t.RestoreSeconds:0.0}");
        return $"""
            {table}
            One run each, on one idle database server. Data and backups are on {FileSystem}. The tools do different work:

            - `connect backup` compresses, encrypts, computes digests and reads the file back. The restore creates a new ring, compares the
              digests and waits until the board answers. It fails if a digest differs.
            - The dump is compressed with `gzip -3`. It is loaded into another schema of the running server.
            - `mariadb-backup` copies the server's files without compression. The restore prepares and copies them, and starts no server.
            """;
    }
}
