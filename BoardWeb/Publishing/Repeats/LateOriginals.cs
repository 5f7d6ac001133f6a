using System.Collections.Concurrent;
using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing.Repeats;

/// <summary>
/// A node can save a post and fail before another node has it. The repeated request then saves a duplicate, and people use that one until
/// the original arrives and hides it. This finds such duplicates, and gives the original their replies, edits and so on (docs/adr/0065).
/// </summary>
/// <remarks>It starts from the rows that can belong to a duplicate, because they are far fewer than the posts. They are later than the
/// original, so a table is left out unless it has a row that is later than what has arrived. Then a new post needs no query.</remarks>
public sealed partial class LateOriginals(
    BoardDatabase database,
    ChangeFeed feed,
    CarriedRows carried,
    TimeProvider time,
    ILogger<LateOriginals> log
) : IProjection
{
    /// <summary>How far it looks back after a start or a repair, when it does not know which rows are new. 14 days.</summary>
    private static readonly TimeSpan LookBack = TimeSpan.FromDays(14);

    /// <summary>The number of rows in one query.</summary>
    private const int AtOnce = 2000;

    /// <summary>The duplicate topics that were found. Nodes that lack the original can still add to them.</summary>
    private readonly ConcurrentDictionary<Guid, bool> _topics = new();
    private readonly Lock _gate = new();

    /// <summary>For each table, no row that has arrived has a higher id. It is complete after the first look that follows a
    /// reset.</summary>
    private readonly Dictionary<Table, Guid> _ends = [];

    /// <summary>The lowest id of the rows that are not checked yet. A duplicate and its rows are later than the original.</summary>
    private Guid? _since;

    /// <summary>The feed has not handed on all rows, so the next look leaves out no table.</summary>
    private bool _wasReset;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var since = Guid.AllBitsSet;
        foreach (var change in changes)
        {
            if (carried.DependsOn(change.Table))
            {
                since = change.Id < since ? change.Id : since;
                Extend(change.Table, change.Id);
            }
            // Imported rows do not come themselves. They are earlier than their note.
            else if (change.Table == CoreTables.ImportNote)
                foreach (var table in carried.OfPosts.Select(of => of.Table).Append(CoreTables.Topic))
                    Extend(table, change.Id);
            if (!_topics.IsEmpty)
                since = change.Values.Where(v => v is { Length: 16 }).Select(Ids.Of).Where(_topics.ContainsKey).Append(since).Min();
        }
        if (since != Guid.AllBitsSet)
            Want(since);
        return Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel)
    {
        Want(Uuid7.LowestAt(time.GetUtcNow() - LookBack), isReset: true);
        return Task.CompletedTask;
    }

    /// <summary>Checks the rows that have arrived since the last call.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer, or the node accepts no writes.</exception>
    public async Task CarryOverAsync(CancellationToken cancel)
    {
        Guid since;
        bool wasReset;
        lock (_gate)
        {
            if (_since is null)
                return;
            (since, _since) = (_since.Value, null);
            (wasReset, _wasReset) = (_wasReset, false);
        }
        try
        {
            foreach (var topic in await FindInAsync(CoreTables.Topic, "id", CoreTables.Topic))
            {
                _topics[topic.Duplicate.Id] = true;
                await SkipIfInvalidAsync(topic, carried.OfTopicAsync(topic, cancel));
            }
            var posts = new HashSet<Repeat>();
            foreach (var (table, column) in carried.OfPosts.Where(of => of.Table != CoreTables.Mention && feed.Has(of.Table)))
                posts.UnionWith(await FindInAsync(table, column, CoreTables.Post));
            foreach (var post in posts)
                await SkipIfInvalidAsync(post, carried.OfPostAsync(post, cancel));
        }
        catch
        {
            Want(since, wasReset);
            throw;
        }

        async Task<List<Repeat>> FindInAsync(Table table, string column, Table subjects) =>
            wasReset || MayHaveRows(table, since) ? await FindAsync(table, column, subjects, since, cancel) : [];
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The rows of the duplicate {Duplicate} cannot be copied, and are skipped.")]
    private static partial void Skipped(ILogger logger, Exception error, Guid duplicate);

    /// <summary>No row may stop the work on the others.</summary>
    private async Task SkipIfInvalidAsync(Repeat repeat, Task work)
    {
        try
        {
            await work;
        }
        catch (Exception e) when (e is not (DatabaseUnavailableException or DbException or TimeoutException or OperationCanceledException))
        {
            Skipped(log, e, repeat.Duplicate.Id);
        }
    }

    private void Want(Guid since, bool isReset = false)
    {
        lock (_gate)
        {
            _since = _since < since ? _since : since;
            _wasReset |= isReset;
        }
    }

    private void Extend(Table table, Guid id)
    {
        lock (_gate)
            if (id > _ends.GetValueOrDefault(table))
                _ends[table] = id;
    }

    private bool MayHaveRows(Table table, Guid since)
    {
        lock (_gate)
            return table.Followed is null || !_ends.TryGetValue(table, out var end) || end >= since;
    }

    /// <summary>The duplicates in <paramref name="subjects"/> that the rows of a table name. Copies of moved posts are left out.</summary>
    private async Task<List<Repeat>> FindAsync(Table table, string column, Table subjects, Guid since, CancellationToken cancel)
    {
        // A client can use one key for two places, which can have other readers. The copy of a reply is in the original topic.
        var isInSamePlace =
            subjects == CoreTables.Topic ? "e.channel_id = d.channel_id" : $"(e.topic_id = d.topic_id OR e.node = {ImportedRow.Origin})";
        // Without FORCE INDEX, the server reads a whole channel for each topic if few rows have a request key.
        var sql = $"""
            SELECT x.id, d.id, d.node, e.id, e.node
            FROM (SELECT id, {column} AS subject FROM {table} WHERE id >= @since ORDER BY id LIMIT {AtOnce}) x
              LEFT JOIN {subjects} d ON d.id = x.subject AND d.node <> {ImportedRow.Origin} AND {ValidId.Is("d.id")}
              LEFT JOIN {subjects} e FORCE INDEX (by_request)
                ON e.request_key = d.request_key AND e.id < d.id AND {ValidId.Is("e.id")} AND {isInSamePlace}
            """;
        var found = new List<Repeat>();
        while (true)
        {
            var parameters = new { since = Ids.Bytes(since) };
            var rows = await database.ReadAsync(
                c => c.Query<(byte[] Id, byte[]? Later, long? Origin, byte[]? Earlier, long? EarlierOrigin)>(sql, parameters).AsList(),
                cancel
            );
            found.AddRange(
                rows.Where(r => r.Earlier is not null)
                    .Select(r => new Repeat(new(Ids.Of(r.Later!), r.Origin!.Value), new(Ids.Of(r.Earlier!), r.EarlierOrigin!.Value)))
            );
            var end = rows.Select(r => Ids.Of(r.Id)).Append(since).Max();
            Extend(table, end);
            if (rows.Count < AtOnce || end == since)
                return [.. found.GroupBy(r => r.Duplicate).Select(same => same.MinBy(r => r.Original.Id)!)];
            since = end;
        }
    }
}
