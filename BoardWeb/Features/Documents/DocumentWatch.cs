using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Notices which documents change on this node's server. Imported rows have old ids, and are not noticed.</summary>
public sealed class DocumentWatch(BoardDatabase database, FileCache cache, TimeProvider time, ILogger<DocumentWatch> log)
    : BackgroundService
{
    /// <summary><see cref="VersionOf"/> includes all changes that arrived at least this long ago. So a writer that waits for this time
    /// knows that no node still uses the old document. 500 ms.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromMilliseconds(500);

    /// <summary>Documents are kept in memory only while there is a cache.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(200),
        PaceWithoutCache = TimeSpan.FromSeconds(2);

    /// <summary>The number of rows of one origin in one query.</summary>
    private const int MaxRows = 5000;

    /// <summary>Keys share these counters. Sharing one only causes a needless query.</summary>
    private readonly long[] _changes = new long[65_536];
    private Watermarks? _seen;
    private long _cleared,
        _checkedAt;

    /// <summary>Raised with the collection and key of each new row. Handlers must return immediately.</summary>
    public event Action<string, string>? Changed;

    /// <summary>A number that changes with a document; null if it is not known whether it has changed.</summary>
    public long? VersionOf(string collection, string key) =>
        cache.IsOn && time.GetElapsedTime(Volatile.Read(ref _checkedAt)) < Lease
            ? database.Rows.Number + Volatile.Read(ref _cleared) + Volatile.Read(ref _changes[SlotOf(collection, key)])
            : null;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                try
                {
                    await PollAsync(stoppingToken);
                }
                catch (Exception e) when (e is DatabaseUnavailableException or DbException)
                {
                    log.LogDebug("New documents cannot be read: {Reason}", e.Message);
                }
                await time.NextTickAsync(cache.IsOn ? Pace : PaceWithoutCache, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    private uint SlotOf(string collection, string key) => (uint)HashCode.Combine(collection, key) % (uint)_changes.Length;

    private async Task PollAsync(CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        var newest = await database.ReadAsync(
            c => database.HasTable(c, BoardSchema.Document) ? Watermarks.Newest(c, BoardSchema.Document) : Watermarks.None,
            cancel
        );
        _seen = _seen?.AtMost(newest) ?? newest;
        foreach (var (origin, last) in newest.Origins)
        {
            while (_seen[origin] is var after && after.CompareTo(last) < 0)
            {
                var rows = await database.ReadAsync(c => Arrived(c, origin, after, last), cancel);
                foreach (var (_, collection, key) in rows)
                {
                    Interlocked.Increment(ref key.Length == 0 ? ref _cleared : ref _changes[SlotOf(collection, key)]);
                    Changed?.Invoke(collection, key);
                }
                _seen = _seen.With(origin, rows.Count == MaxRows ? Ids.Of(rows[^1].Id) : last);
            }
        }
        Volatile.Write(ref _checkedAt, began);
    }

    private static List<(byte[] Id, string Collection, string Key)> Arrived(DbConnection connection, long origin, Guid after, Guid last) =>
        [
            .. connection.Query<(byte[], string, string)>(
                "SELECT id, collection, doc_key FROM document WHERE node = @origin AND id > @after AND id <= @last "
                    + $"ORDER BY id LIMIT {MaxRows}",
                new
                {
                    origin,
                    after = Ids.Bytes(after),
                    last = Ids.Bytes(last),
                }
            ),
        ];
}
