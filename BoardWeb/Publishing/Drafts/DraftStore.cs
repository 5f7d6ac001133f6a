using System.Data.Common;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Publishing.Drafts;

/// <summary>The result of saving a draft.</summary>
/// <param name="Version">The version that is saved now.</param>
/// <param name="Newer">A later draft that the author has not seen. Nothing was saved then.</param>
/// <param name="Write">The position of the write, so that other nodes can wait for it.</param>
public sealed record SavedDraft(long Version, Draft? Newer, WriteResult Write);

/// <summary>
/// Keeps the texts that people are writing on all nodes, until they are posted or discarded. Only their author can read them.
/// </summary>
public sealed class DraftStore(BoardDatabase database, DraftPlaces places, IWriteGate gate, TimeProvider time, ILogger<DraftStore> log)
    : BackgroundService
{
    /// <summary>
    /// The maximum length of a draft in bytes (UTF-8). 64 KiB: twice the length of a post, so that a text that is too long can be shortened
    /// later.
    /// </summary>
    public const int MaxBytes = 2 * PostRules.MaxBodyBytes;

    /// <summary>The maximum number of drafts of one account. A further one replaces the oldest.</summary>
    public const int MaxDrafts = 50;

    /// <summary>The length of the column. 20 recipients with names of 40 characters fit.</summary>
    public const int MaxAbout = 1000;

    private static readonly TimeSpan CleanEvery = TimeSpan.FromHours(1);

    private volatile bool _hasTable;

    // Only touched on the database thread.
    private DbConnection? _connection;
    private uint _node;
    private long _version;

    /// <summary>True if this node has the table. It then stays, also while the state of the ring is not known.</summary>
    private bool HasTable => _hasTable = _hasTable || gate.SchemaStep >= BoardSchema.DraftStep;

    private DateTimeOffset Since => time.GetUtcNow() - DraftTable.KeptFor;

    /// <summary>The draft for a place, which may be empty; null if there is none.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<Draft?> FindAsync(Guid account, DraftPlace place, CancellationToken cancel) =>
        HasTable ? await database.ReadAsync(c => DraftTable.Find(c, account, place, Since), cancel) : null;

    /// <summary>As <see cref="FindAsync"/>, for a page that only reads. It needs a query only if the draft has a text.</summary>
    /// <inheritdoc cref="FindAsync"/>
    public async Task<Draft?> FindForPageAsync(Guid account, DraftPlace place, CancellationToken cancel)
    {
        if (!HasTable || await places.OfAsync(account, Since, cancel) is not { } known)
            return await FindAsync(account, place, cancel);
        if (!known.TryGetValue(place.ToString(), out var emptied))
            return null;
        return emptied is { } version ? Draft.Emptied(place) with { Version = version } : await FindAsync(account, place, cancel);
    }

    /// <summary>All drafts of an account, the latest first.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<IReadOnlyList<Draft>> ListAsync(Guid account, CancellationToken cancel) =>
        HasTable ? await database.ReadAsync(c => DraftTable.List(c, account, Since, MaxDrafts), cancel) : [];

    /// <summary>Saves a draft. An empty one removes the saved one. Nothing is written if this changes nothing.</summary>
    /// <param name="seen">The latest version that the author has seen; null replaces any version.</param>
    /// <exception cref="ArgumentException">The draft is too long (<see cref="IsTooLong"/>).</exception>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time, or this node accepts no writes.</exception>
    public async Task<SavedDraft> SaveAsync(Guid account, Draft draft, long? seen, CancellationToken cancel)
    {
        if (IsTooLong(draft))
            throw new ArgumentException("The draft is too long.", nameof(draft));
        if (gate.Closed is { } closed)
            throw new NodeBusyException(closed);
        if (gate.SchemaStep < BoardSchema.DraftStep)
            throw new NodeBusyException(T["DraftsNotYet"]);
        return await database.TemporaryRows.RunAsync(c => Save(c, account, draft, seen), BoardDatabase.PageDeadline, cancel);
    }

    /// <summary>Removes the draft of a text that was posted. If this fails, the draft stays, because the post must not fail.</summary>
    /// <returns>The position of the write; of <paramref name="posted"/> if there was no draft.</returns>
    public async Task<WriteResult> ForgetAsync(Guid account, DraftPlace place, WriteResult posted, CancellationToken cancel)
    {
        try
        {
            if (gate.SchemaStep < BoardSchema.DraftStep || await FindAsync(account, place, cancel) is null or { IsEmpty: true })
                return posted;
            var forgotten = await SaveAsync(account, Draft.Emptied(place), null, cancel);
            return forgotten.Write.Position.Length == 0 ? posted : posted with { Position = forgotten.Write.Position };
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or OperationCanceledException)
        {
            log.LogWarning("A draft could not be removed after it was posted: {Reason}", e.Message);
            return posted;
        }
    }

    public static bool IsTooLong(Draft draft) =>
        draft.Title.Length > PostRules.MaxTitle || draft.About.Length > MaxAbout || Encoding.UTF8.GetByteCount(draft.Body) > MaxBytes;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                await Task.Delay(CleanEvery, time, stoppingToken);
                if (gate.Closed is null && gate.SchemaStep >= BoardSchema.DraftStep)
                    await CleanAsync(stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    private async Task CleanAsync(CancellationToken cancel)
    {
        try
        {
            byte[]? last = null;
            do last = await database.TemporaryRows.RunAsync(
                c => DraftTable.Clean(c, NodeOf(c), time.GetUtcNow(), last),
                BoardDatabase.PageDeadline,
                cancel
            );
            while (last is not null);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            log.LogWarning("Old drafts could not be deleted: {Reason}", e.Message);
        }
    }

    /// <summary>On the database thread.</summary>
    private SavedDraft Save(DbConnection connection, Guid account, Draft draft, long? seen)
    {
        var node = NodeOf(connection);
        var latest = DraftTable.Find(connection, account, draft.Place, Since);
        if (latest is null ? draft.IsEmpty : latest.HasTextOf(draft) || (latest.IsEmpty && draft.IsEmpty))
            return new(latest?.Version ?? 0, null, WriteResult.Unchanged);
        if (seen is { } known && latest?.Version > known)
            return new(latest.Version, latest, WriteResult.Unchanged);
        if (latest is null or { IsEmpty: true })
            foreach (var oldest in DraftTable.List(connection, account, Since, 2 * MaxDrafts).Skip(MaxDrafts - 1))
                Write(Draft.Emptied(oldest.Place), oldest.Version);
        var version = Write(draft, latest?.Version ?? 0);
        var position = connection.ExecuteScalar<string>(LocalServer.PositionAfterCommit(database.Engine)) ?? "";
        return new(version, null, new([], null, position, 0, true));

        // The clocks of two nodes differ. The latest change must win nevertheless. Two changes on this node never have the same version.
        long Write(Draft changed, long before)
        {
            _version = Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), Math.Max(before, _version) + 1);
            var next = changed with { Version = _version };
            DraftTable.Write(connection, node, account, next);
            return next.Version;
        }
    }

    /// <summary>The server id. It also prepares a new connection.</summary>
    private uint NodeOf(DbConnection connection)
    {
        if (connection == _connection)
            return _node;
        // The default level locks gaps, for which the replication applier would have to wait.
        connection.Execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
        _node = connection.ExecuteScalar<uint>("SELECT @@server_id");
        // Boards find new drafts by their versions, so these must also increase after a restart.
        if (database.HasIndex(connection, Watermarks.Drafts, "by_origin"))
            _version = Math.Max(_version, DraftTable.LastVersion(connection, _node));
        _connection = connection;
        return _node;
    }
}
