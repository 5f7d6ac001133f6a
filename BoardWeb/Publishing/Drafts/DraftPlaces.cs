using System.Collections.Concurrent;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Publishing.Drafts;

/// <summary>
/// Knows in which places an account has drafts, so that a page with an empty form needs no query. An account is read again after it has
/// saved a draft on any node.
/// </summary>
public sealed class DraftPlaces(BoardDatabase database, TopicDirectory directory, TimeProvider time)
{
    /// <summary>When the entries need more memory, all are removed. 8 MiB.</summary>
    private const int MaxBytes = 8 << 20;

    /// <summary>The approximate size of an account, and of each of its places.</summary>
    private const int EntryBytes = 200;

    /// <summary>The maximum number of places of an account. With more, its pages need a query.</summary>
    private const int MaxPlaces = 500;

    /// <summary>If more drafts have arrived from one origin, it is cheaper to remove all entries.</summary>
    private const int MaxArrived = 2000;

    /// <summary>After this time all entries are removed, because drafts expire. Ten minutes.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private readonly SharedWork<(long Origin, Guid After, Guid Newest), List<Guid>> _arriving = new();
    private volatile Table? _table;

    /// <summary>The places of an account with the version of their draft if it is empty, and null if it has a text. The result is null if
    /// the places are not known.</summary>
    /// <param name="since">Older drafts do not count.</param>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<IReadOnlyDictionary<string, long?>?> OfAsync(Guid account, DateTimeOffset since, CancellationToken cancel)
    {
        if (await CurrentAsync(cancel) is not { } table)
            return null;
        // The entry exists before the query, so a draft that arrives during it removes the entry.
        var entry = table.Entry(account);
        if (entry.Places is not { } places)
        {
            entry.Places = places = await database.ReadAsync(c => DraftTable.Places(c, account, since, MaxPlaces + 1), cancel);
            table.AddBytes(EntryBytes * places.Count);
        }
        return places.Count > MaxPlaces ? null : places;
    }

    /// <summary>The table without the accounts whose drafts have changed; null while the server lacks the index for this.</summary>
    private async Task<Table?> CurrentAsync(CancellationToken cancel)
    {
        var version = database.Rows;
        if (await directory.DraftsSeenAsync(cancel) is not { } newest)
            return null;
        if (_table is not { IsFull: false, Rows.HasEnded: false } table || time.GetElapsedTime(table.Since) > MaxAge)
            return _table = new(newest, time.GetTimestamp(), version);
        foreach (var (origin, last) in newest.Origins)
        {
            var after = table.Seen[origin];
            if (after >= last)
                continue;
            var accounts = await _arriving.RunAsync((origin, after, last), () => ArrivedAsync(origin, after), cancel);
            if (accounts.Count >= MaxArrived)
                return _table = new(newest, time.GetTimestamp(), version);
            accounts.ForEach(table.Forget);
            table.Seen = table.Seen.With(origin, last);
        }
        return table;
    }

    /// <summary>Without an upper limit, because a later draft replaces the row of an earlier one.</summary>
    private Task<List<Guid>> ArrivedAsync(long origin, Guid after) =>
        database.ReadAsync(c => DraftTable.AuthorsAfter(c, origin, Uuid7.TimeOf(after), MaxArrived));

    private sealed class Author
    {
        public volatile Dictionary<string, long?>? Places;
    }

    private sealed class Table(Watermarks seen, long since, RowsVersion rows)
    {
        private readonly ConcurrentDictionary<Guid, Author> _authors = new();
        private int _bytes;

        /// <summary>The authors of the drafts up to here have been removed.</summary>
        public Watermarks Seen { get; set; } = seen;

        public long Since => since;

        public RowsVersion Rows => rows;

        /// <summary>Removed entries still count.</summary>
        public bool IsFull => _bytes > MaxBytes;

        public Author Entry(Guid account)
        {
            if (_authors.TryGetValue(account, out var known))
                return known;
            AddBytes(EntryBytes);
            return _authors.GetOrAdd(account, new Author());
        }

        public void AddBytes(int bytes) => Interlocked.Add(ref _bytes, bytes);

        public void Forget(Guid account) => _authors.TryRemove(account, out _);
    }
}
