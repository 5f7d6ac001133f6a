using System.Data.Common;
using Connect.Backup.Objects;
using Connect.Backup.Restoring;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks.Tables;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Tables;
using Dapper;

namespace Connect.Cli.Machines;

/// <summary>Replaces the unused board of a new ring with one node by a backup. The ring keeps its cluster key, passwords and server
/// identity, which must differ from those of the old ring. Only the server's superuser can delete rows.</summary>
internal sealed class MachineRestore(NodeSettings node, INodeServices services, IRingProgress progress) : IRestoreTarget
{
    /// <summary>It is beside the settings, because the daemon reports files in its state folder that it cannot write.</summary>
    private const string NoteFile = "restore.json";

    /// <summary>Much longer than a daemon needs to check its server and serve.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5),
        Pause = TimeSpan.FromMilliseconds(500);

    public string Name => $"the node {node.Name}";

    public string TokenFile => node.SettingsFile == Installation.SettingsFile ? Installation.TokenFile : node.Resolve("token");

    public Guid RingId { get; private set; }

    public async Task CheckAsync(BackupFile backup, RestoredSettings settings, CancellationToken cancel)
    {
        var board = NewBoard(backup, settings);
        await IsFilledAsync(backup, cancel);
        if (board.Bucket is { } bucket)
            await ObjectRestore.RequireBucketAsync(bucket, cancel);
        else if (Note().Current is null) // otherwise an interrupted restore has the space
            ObjectRestore.RequireSpace(backup.Header, node.Resolve(node.Database.DataFolder!), servers: 1);
    }

    public async Task<string?> RestoreAsync(BackupFile backup, RestoredSettings settings, CancellationToken cancel)
    {
        var board = NewBoard(backup, settings);
        var isFilled = await IsFilledAsync(backup, cancel);
        await StopAsync(backup, cancel);
        RingId = isFilled ? Note().Current!.RingId : board.RingId;
        settings.Write([node], RingId); // also after an interruption, because the options can be others now
        if (!isFilled)
            await ReplaceAsync(backup, board, cancel);
        progress.Doing("Starting the web server and the daemon");
        await services.StartAsync(cancel);
        string? why = null;
        if (!await Eventually.TrueAsync(async c => (why = await BackupSource.WhyNotAsync(node, c)) is null, StartTimeout, Pause, cancel))
            throw new BackupException(
                $"The data is restored, but {node.Name} is not ready after {StartTimeout.TotalMinutes:0} minutes: {why}. See status."
            );
        Note().Write(null);
        return node.Web.LinksBegin;
    }

    public Task<Guid[]> OwnRingsAsync(CancellationToken cancel) => AsSuperuser().RunAsync(RingsOf, cancel);

    private Guid[] RingsOf(DbConnection connection) =>
        [
            .. DataOwnerQuery
                .Rings(connection, node.Database.Schema)
                .Select(ring => Uuid7.FromBytes(ring.Id))
                .Union(Note().Current?.Replaced ?? []),
        ];

    private RestoredBoard NewBoard(BackupFile backup, RestoredSettings settings) =>
        new(backup, node.Cluster, ClusterKeys.Load(node.Resolve(node.KeyFile)))
        {
            Bucket = backup.Header.Objects is null ? null : settings.BucketOn(node),
        };

    private async Task StopAsync(BackupFile backup, CancellationToken cancel)
    {
        progress.Doing("Stopping the web server and the daemon");
        await services.StopAsync(cancel);
        try
        {
            await IsFilledAsync(backup, cancel); // somebody may have posted since the first check
        }
        catch (BackupException)
        {
            await services.StartAsync(cancel);
            throw;
        }
    }

    private async Task ReplaceAsync(BackupFile backup, RestoredBoard board, CancellationToken cancel)
    {
        progress.Doing($"Restoring {backup.Header.Rows:N0} rows and comparing the digests");
        await AsSuperuser().RunAsync(connection => Empty(connection, new(board.RingId, backup.Header.CreatedAt)), cancel);
        SecretFile.Write(TokenFile, board.Token + "\n");
        await board.FillAsync(BoardServer.Of(node), cancel);
    }

    /// <summary>The table <c>ring</c> is first, so that the daemon refuses what an interruption leaves.</summary>
    private void Empty(DbConnection connection, RestoreNote note)
    {
        Note().Write(note with { Replaced = RingsOf(connection) });
        // The daemon adopts the restored ring and its tables at its next start.
        foreach (
            var file in new[] { OwnRing.File, LogNote.File, TableIds.File, "backup-target.json" }
                .Select(name => Path.Combine(node.Resolve(node.StateFolder), name))
                .Where(File.Exists)
        )
            File.Delete(file);
        connection.Execute("SET SESSION sql_log_bin = 0");
        foreach (var table in BoardSchema.Tables.Concat(BoardSchema.Changing).OrderBy(table => table != "ring"))
            connection.Execute($"TRUNCATE TABLE `{table}`", commandTimeout: BoardServer.TableSeconds);
    }

    /// <summary>Checks that the data of this node may be replaced.</summary>
    /// <returns>True if an interrupted restore of this backup has already written all rows.</returns>
    /// <exception cref="BackupException">The node is in use.</exception>
    private Task<bool> IsFilledAsync(BackupFile backup, CancellationToken cancel) =>
        AsSuperuser()
            .RunAsync(
                connection =>
                {
                    if (TableReader.SchemaStep(connection, node.Database.Schema) != BoardSchema.Steps.Count)
                        throw Refusal("its database server has the schema of another version. Finish the upgrade first");
                    if (backup.Header.ServerIds.Contains(connection.ExecuteScalar<uint>("SELECT @@server_id")))
                        throw Refusal("the old ring used its server id. Create the node again with another one");
                    var (note, rings) = (Note().Current, DataOwnerQuery.Rings(connection, node.Database.Schema));
                    if (note is not null && rings.Count == 0)
                        return false; // the rows belong to an interrupted restore
                    if (note?.CreatedAt == backup.Header.CreatedAt && rings is [var ring] && Uuid7.FromBytes(ring.Id) == note.RingId)
                        return true;
                    RequireUnused(connection);
                    return false;
                },
                cancel
            );

    private void RequireUnused(DbConnection connection)
    {
        if (connection.ExecuteScalar<bool>("SELECT EXISTS (SELECT 1 FROM post) OR (SELECT COUNT(*) FROM account) > 1"))
            throw Refusal("its board has posts or users, and is never overwritten. Restore on the first node of a new ring");
        var other = $"SELECT name FROM {BoardSchema.Heartbeat} WHERE name <> @Name LIMIT 1";
        if (connection.ExecuteScalar<string?>(other, new { node.Name }) is { } member)
            throw Refusal($"{member} has joined its ring. Restore on the first node of a new ring, before other nodes join");
    }

    private BoardServer AsSuperuser()
    {
        if (node.Database.DataFolder is not { } data)
            throw Refusal("its settings must have database:dataFolder");
        if (!Environment.IsPrivilegedProcess && !Installation.IsForeground)
            throw Refusal("only root can replace its data. Use sudo");
        var socket = new DatabaseSettings { Host = Superuser.SocketIn(node.Resolve(data)), Schema = node.Database.Schema };
        return new(node.Name, socket, Superuser.Account);
    }

    private BackupException Refusal(string why) => new($"Nothing was restored on {node.Name}: {why}.");

    private StateFile<RestoreNote> Note() => new(node.BaseFolder, NoteFile);

    /// <summary>An unfinished restore.</summary>
    /// <param name="RingId">The id that the ring has when all rows are written.</param>
    /// <param name="CreatedAt">The time of the backup.</param>
    private sealed record RestoreNote(Guid RingId, DateTimeOffset CreatedAt)
    {
        /// <summary>The rings that the node had before.</summary>
        public Guid[]? Replaced { get; init; }
    }
}
