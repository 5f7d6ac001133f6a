using System.Data.Common;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages.Forum;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.BoardWeb.Features.Drafts;

/// <summary>The result of saving a draft.</summary>
/// <param name="Version">The version that is saved now.</param>
/// <param name="Newer">A later draft that the author has not seen. Nothing was saved then.</param>
/// <param name="Write">The position of the write, so that other nodes can wait for it.</param>
public sealed record SavedDraft(long Version, FormText? Newer, WriteResult Write)
{
    /// <summary>Nothing was saved, because the account has <see cref="DraftStore.MaxDrafts"/> others.</summary>
    public bool IsOneTooMany { get; init; }
}

/// <summary>A draft that was posted or discarded.</summary>
/// <param name="Version">That of the emptied draft.</param>
/// <param name="IsPosted">A new post has all the text of the open form.</param>
public sealed record EndedDraft(long Version, bool IsPosted);

/// <summary>
/// Keeps the texts that people are writing on all nodes, until they are posted or discarded. Only their author can read them.
/// </summary>
public sealed class DraftStore(
    BoardDatabase database,
    ChangeFeed feed,
    DraftOwners owners,
    IWriteState gate,
    TimeProvider time,
    ILogger<DraftStore> log
) : IJobSource, IFormKeeper
{
    /// <summary>
    /// The maximum length of a draft in bytes (UTF-8). 64 KiB: twice the length of a post, so that a text that is too long can be shortened
    /// later.
    /// </summary>
    public const int MaxBytes = 2 * PostRules.MaxBodyBytes;

    /// <summary>The maximum number of drafts of one account. A further one is not saved.</summary>
    public const int MaxDrafts = 200;

    /// <summary>Nodes that save at the same time can exceed <see cref="MaxDrafts"/>.</summary>
    private const int MaxListed = 2 * MaxDrafts;

    /// <summary>The maximum number of cached places of an account. With more, its pages need a query.</summary>
    private const int MaxPlaces = 500;

    /// <summary>Accounts and their places in the cache, about 8 MiB.</summary>
    private const int MaxCached = 40_000;

    private static readonly TimeSpan CleanEvery = TimeSpan.FromHours(1);

    /// <summary><see cref="DraftTable.Places"/> by account, so that a page with an empty form needs no query.</summary>
    private readonly Cache<Guid, Dictionary<string, long?>> _places = new(MaxCached, feed.Versions, (account, _) =>
        feed.Versions.Of(account, DraftTable.Declaration)
    )
    {
        SizeOf = places => 1 + places.Count,
    };

    // Only touched on the database thread.
    private DbConnection? _connection;
    private uint _node;
    private long _savedAt;

    public IEnumerable<Job> Jobs => [Job.Every("old drafts", CleanEvery, CleanAsync)];

    /// <summary>The draft for a place, which may be empty; null if there is none.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<FormText?> FindAsync(Guid account, FormPlace place, CancellationToken cancel) =>
        await database.ReadAsync(c => DraftTable.Find(c, account, place), cancel);

    public async Task<FormText?> FindForPageAsync(Guid account, FormPlace place, CancellationToken cancel)
    {
        var known = await PlacesAsync(account, cancel);
        if (!known.TryGetValue(place.ToString(), out var emptied) && known.Count < MaxPlaces)
            return null;
        return emptied is not null ? FormText.Emptied(place) with { Version = emptied.Value } : await FindAsync(account, place, cancel);
    }

    /// <summary>The other new topics or messages that the author has begun, the latest first. Without any, it needs no query.</summary>
    /// <param name="place">A form without a channel or recipient gets the drafts for all of them.</param>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<IReadOnlyList<FormText>> OthersAsync(Guid account, FormPlace place, CancellationToken cancel)
    {
        var known = await PlacesAsync(account, cancel);
        return known.Count < MaxPlaces && !known.Any(p => p.Value is null && FormPlace.Parse(p.Key) is { } kept && IsOther(kept))
            ? []
            : [.. (await ListAsync(account, cancel)).Where(d => IsOther(d.Place))];

        bool IsOther(FormPlace other) =>
            other != place && other.Kind == place.Kind && (place.Subject.Length == 0 || other.Subject == place.Subject);
    }

    /// <summary>What has become of the text in an open form. Null unless its draft was emptied after the seen version.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<EndedDraft?> FindEndAsync(Guid account, FormText open, long seen, CancellationToken cancel) =>
        await FindAsync(account, open.Place, cancel) is { IsEmpty: true } emptied && emptied.Version > seen
            ? new(emptied.Version, await database.ReadAsync(c => SentTexts.Contain(c, account, emptied.SavedAt, open.Body), cancel))
            : null;

    public string OwnHtml(HttpContext context) => owners.TokenOf(context);

    /// <summary>All drafts of an account, the latest first.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<IReadOnlyList<FormText>> ListAsync(Guid account, CancellationToken cancel) =>
        await database.ReadAsync(c => DraftTable.List(c, account, MaxListed), cancel);

    /// <summary>Saves a draft. An empty one removes the saved one. Nothing is written if this changes nothing.</summary>
    /// <param name="seen">The latest version that the author has seen; null replaces any version.</param>
    /// <exception cref="ArgumentException">The draft is too long (<see cref="IsTooLong"/>).</exception>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time, or this node accepts no writes.</exception>
    public async Task<SavedDraft> SaveAsync(Guid account, FormText draft, long? seen, CancellationToken cancel)
    {
        if (IsTooLong(draft))
            throw new ArgumentException("The draft is too long.", nameof(draft));
        if (gate.Closed is { } closed)
            throw new NodeBusyException(closed);
        return await database.TemporaryRows.RunAsync(c => Save(c, account, draft, seen), BoardDatabase.PageDeadline, cancel);
    }

    public async Task<WriteResult?> KeepAsync(Guid account, FormText text, CancellationToken cancel) =>
        !IsTooLong(text) && await SaveAsync(account, text, null, cancel) is { IsOneTooMany: false } saved ? saved.Write : null;

    public async Task<WriteResult> ForgetAsync(Guid account, FormPlace place, WriteResult posted, CancellationToken cancel)
    {
        try
        {
            if (gate.Closed is not null || await FindAsync(account, place, cancel) is null or { IsEmpty: true })
                return posted;
            var forgotten = await SaveAsync(account, FormText.Emptied(place), null, cancel);
            return forgotten.Write.Position.Length == 0 ? posted : posted with { Position = forgotten.Write.Position };
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or OperationCanceledException)
        {
            log.LogWarning("A draft could not be removed after it was posted: {Reason}", e.Message);
            return posted;
        }
    }

    public static bool IsTooLong(FormText draft) =>
        draft.Title.Length > PostRules.MaxTitle
        || draft.About.Length > FormText.MaxAbout
        || draft.Fields.Length > MaxBytes
        || Encoding.UTF8.GetByteCount(draft.Body) > MaxBytes;

    private async ValueTask<Dictionary<string, long?>> PlacesAsync(Guid account, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return await _places.GetAsync(account, () => database.ReadAsync(c => DraftTable.Places(c, account, MaxPlaces)), cancel);
    }

    private async Task CleanAsync(CancellationToken cancel)
    {
        if (gate.Closed is not null)
            return;
        byte[]? last = null;
        do last = await database.TemporaryRows.RunAsync(
            c => DraftTable.Clean(c, NodeOf(c), NodeClock.EarliestOf(time), last),
            BoardDatabase.PageDeadline,
            cancel
        );
        while (last is not null);
    }

    /// <summary>On the database thread.</summary>
    private SavedDraft Save(DbConnection connection, Guid account, FormText draft, long? seen)
    {
        var node = NodeOf(connection);
        var latest = DraftTable.Find(connection, account, draft.Place);
        if (latest is null ? draft.IsEmpty : latest.HasTextOf(draft) || (latest.IsEmpty && draft.IsEmpty))
            return new(latest?.Version ?? 0, null, WriteResult.Unchanged);
        if (seen is { } known && latest?.Version > known)
            return new(latest.Version, latest, WriteResult.Unchanged);
        if (latest is null or { IsEmpty: true } && DraftTable.Count(connection, account) >= MaxDrafts)
            return new(latest?.Version ?? 0, null, WriteResult.Unchanged) { IsOneTooMany = true };
        var version = Write(draft, latest?.Version ?? 0);
        var position = connection.ExecuteScalar<string>(LocalServer.PositionAfterCommit(database.Engine)) ?? "";
        return new(version, null, new([], null, position, 0, true));

        // The feed needs times that increase on this node. And the latest change must win, even if another node's clock is ahead.
        long Write(FormText changed, long before)
        {
            var now = time.GetUtcNow().ToUnixTimeMilliseconds();
            var wasAhead = _savedAt > now + Uuid7.MaxDrift.TotalMilliseconds;
            _savedAt = wasAhead ? now : Math.Max(now, _savedAt + 1);
            var next = changed with { Version = Math.Max(_savedAt, before + 1) };
            DraftTable.Write(connection, node, account, next);
            feed.Versions.Add(DraftTable.Declaration, account);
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
        _connection = connection;
        return _node;
    }
}
