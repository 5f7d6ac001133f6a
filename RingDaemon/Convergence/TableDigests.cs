using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Tables;

namespace Connect.RingDaemon.Convergence;

/// <summary>The digest of one table on one node.</summary>
/// <param name="Digest">64 bits in hexadecimal: the XOR of the first bits of every row's SHA-256. It does not depend on the order of the
/// rows.</param>
/// <param name="SettledAt">The digest includes every change committed before this time.</param>
/// <param name="OldestRead">When the least recently read rows were read; null if there are no rows. Later changes are known from
/// counters.</param>
public sealed record TableDigest(string Table, long Rows, string Digest, DateTimeOffset SettledAt, DateTimeOffset? OldestRead);

/// <summary>The digests of all replicated tables on one node.</summary>
/// <param name="Position">The position of the server at the start. The digests include at least these transactions.</param>
/// <param name="AskedAt">The time of the request, on this node's clock like the other times.</param>
public sealed record NodeDigests(string Node, string Position, DateTimeOffset AskedAt, IReadOnlyList<TableDigest> Tables)
{
    /// <summary>The time in which there may be changes that the digests do not include.</summary>
    public TimeSpan Unproven => Tables.Max(t => AskedAt - t.SettledAt) is { Ticks: > 0 } age ? age : TimeSpan.Zero;
}

/// <summary>The children of one prefix.</summary>
/// <param name="Prefix">The prefix in hexadecimal digits.</param>
/// <param name="Children">Each is one digit longer. Null if the node has no smaller ranges there; then compare the rows.</param>
public sealed record PrefixChildren(string Prefix, IReadOnlyList<PrefixSum>? Children);

/// <param name="Prefix">The prefix in hexadecimal digits.</param>
/// <param name="Digest">As in <see cref="TableDigest"/>.</param>
public sealed record PrefixSum(string Prefix, long Rows, string Digest);

/// <summary>Keeps the digests of all tables of this node. Each request updates them first, which is cheap if nothing was written (<see
/// cref="DigestedTable"/>). Requests run one at a time.</summary>
public sealed class TableDigests : IDisposable
{
    /// <summary>The longest wait for another request. The first reading of a large table takes long.</summary>
    private static readonly TimeSpan QueueTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The attempts to find a moment without open transactions. Even an idle server has heartbeats.</summary>
    private const int QuietAttempts = 3;

    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly IRangeReader _reader;
    private readonly IReplicationServer _server;
    private readonly NodeSettings _settings;
    private readonly TimeProvider _time;
    private readonly DigestedTable[] _tables;
    private int _rotating;

    public TableDigests(IRangeReader reader, IReplicationServer server, NodeSettings settings, TimeProvider time)
    {
        (_reader, _server, _settings, _time) = (reader, server, settings, time);
        var pace = new ReadingPace(reader, time);
        _tables = [.. BoardSchema.Tables.Select(table => new DigestedTable(table, reader, time) { Pace = pace })];
    }

    /// <summary>Updates and returns the digests.</summary>
    /// <param name="whole">Reads all rows again.</param>
    /// <param name="cancel">Ends the request.</param>
    public Task<NodeDigests> ReadAsync(bool whole, CancellationToken cancel) =>
        InTurnAsync(
            async () =>
            {
                var (asked, position) = (_time.GetUtcNow(), await _server.PositionAsync(cancel));
                var counters = whole ? null : await _reader.CountersAsync(cancel);
                var countedAt = _time.GetTimestamp();
                var tables = await ExistingAsync(cancel);
                // What keeps one table from getting a mark often affects all. Waiting again for each of them would take minutes.
                var mayWait = true;
                foreach (var table in tables)
                {
                    var readsBefore = table.WholeReads;
                    await table.RefreshAsync(counters, whole, cancel, mayWait, _time.GetElapsedTime(countedAt));
                    if (table.WholeReads > readsBefore && !table.HasMark)
                        mayWait = false;
                }
                return new NodeDigests(_settings.Name, position.ToString(), asked, [.. tables.Select(Of)]);
            },
            cancel
        );

    /// <summary>The children of some prefixes of a table, as of the last update.</summary>
    /// <exception cref="ArgumentException">The table does not exist.</exception>
    public Task<IReadOnlyList<PrefixChildren>> ChildrenAsync(string table, IEnumerable<KeyPrefix> prefixes, CancellationToken cancel) =>
        InTurnAsync(
            () =>
            {
                var kept = Find(table);
                return Task.FromResult<IReadOnlyList<PrefixChildren>>([
                    .. prefixes.Select(p => new PrefixChildren(
                        p.ToString(),
                        kept.Tree.Children(p)?.Select(c => new PrefixSum(c.Prefix.ToString(), c.Sum.Rows, Text(c.Sum))).ToArray()
                    )),
                ]);
            },
            cancel
        );

    /// <summary>Reads ranges again. Another member's digests differ, but the rows do not.</summary>
    public Task RereadAsync(string table, IEnumerable<KeyPrefix> prefixes, CancellationToken cancel) =>
        InTurnAsync(
            async () =>
            {
                foreach (var prefix in prefixes)
                    await Find(table).RereadAsync(prefix, cancel);
                return true;
            },
            cancel
        );

    /// <summary>Reads all tables for the first time, with pauses that keep the load on the server low. Other requests do not wait for
    /// it.</summary>
    /// <param name="pause">The pause after each <see cref="RangeReader.SliceRows"/> rows.</param>
    /// <param name="cancel">Ends the reading.</param>
    public async Task ReadFirstAsync(TimeSpan pause, CancellationToken cancel)
    {
        if (_tables.All(table => table.SettledAt is not null))
            return;
        var (tables, mayWait) = (await ExistingAsync(cancel), true);
        await InTurnAsync(() => ReadSmallFirstAsync(tables, cancel), cancel);
        foreach (var table in tables)
        {
            await table.ReadFirstAsync(pause, cancel, mayWait);
            mayWait &= table.HasMark;
        }
    }

    /// <summary>Reads some rows again, in rotation through all tables that were read before.</summary>
    /// <param name="rows">The approximate number of rows.</param>
    /// <param name="cancel">Ends the reading.</param>
    public Task RotateAsync(int rows, CancellationToken cancel) =>
        InTurnAsync(
            async () =>
            {
                var small = new List<DigestedTable>();
                // Stop after one round, because small tables take only one step.
                for (var (left, tables) = ((long)rows, 0); left > 0 && tables < _tables.Length; )
                {
                    var table = _tables[_rotating];
                    var read = table.RowsRead;
                    var isSmall = table.SettledAt is not null && table.Tree.Total.Rows <= RangeReader.SmallRows;
                    if (isSmall)
                        small.Add(table);
                    if (isSmall || table.SettledAt is null || await table.RereadAsync((int)left, cancel))
                        (_rotating, tables) = ((_rotating + 1) % _tables.Length, tables + 1);
                    left -= Math.Max(1, isSmall ? table.Tree.Total.Rows : table.RowsRead - read);
                }
                await RereadSmallAsync(small, cancel);
                return true;
            },
            cancel
        );

    /// <summary>The number of rows read since the start.</summary>
    public long RowsRead => _tables.Sum(t => t.RowsRead);

    /// <summary>When the least recently read rows of any table were read; null before the first reading.</summary>
    public DateTimeOffset? OldestRead => _tables.Min(t => t.OldestRead);

    public void Dispose() => _turn.Dispose();

    /// <summary>Most tables are small, and reading one alone needs a dozen statements.</summary>
    /// <returns>False if nothing was read.</returns>
    private async Task<bool> ReadSmallFirstAsync(DigestedTable[] tables, CancellationToken cancel)
    {
        string[] unread = [.. tables.Where(table => table.SettledAt is null).Select(table => table.Name)];
        for (var attempt = 0; attempt < QuietAttempts && unread.Length > 0; attempt++)
        {
            await Task.Delay(ModificationCounters.InFlightIsFreshAfter, _time, cancel);
            var began = _time.GetUtcNow();
            if (await _reader.CountersAsync(cancel) is not { InFlight: 0 } before)
                continue;
            var found = await _reader.DigestSmallAsync(unread, cancel);
            if (await _reader.CountersAsync(cancel) is { } after)
                foreach (var (table, parts) in found)
                    Find(table).ReadFirst(parts, began, before, after);
            return true;
        }
        return false;
    }

    private async Task RereadSmallAsync(List<DigestedTable> tables, CancellationToken cancel)
    {
        if (tables.Count == 0)
            return;
        var found = await _reader.DigestSmallAsync([.. tables.Select(table => table.Name)], cancel);
        foreach (var table in tables)
        {
            if (found.TryGetValue(table.Name, out var parts))
                table.Reread(parts);
            else
                await table.RereadAsync(RangeReader.SmallRows, cancel); // it has grown
        }
    }

    /// <summary>A server that was not restarted since an upgrade lacks the newest tables. They have no rows until all servers have
    /// them.</summary>
    private async Task<DigestedTable[]> ExistingAsync(CancellationToken cancel)
    {
        var step = (await _server.IdentityAsync(cancel)).SchemaStep;
        if (step >= BoardSchema.Steps.Count)
            return _tables;
        var names = ExpectedTables.NamesAfter(step);
        return [.. _tables.Where(table => names.Contains(table.Name))];
    }

    private DigestedTable Find(string table) =>
        _tables.FirstOrDefault(t => t.Name == table) ?? throw new ArgumentException($"'{table}' is not a replicated table.", nameof(table));

    private static TableDigest Of(DigestedTable table) =>
        new(table.Name, table.Tree.Total.Rows, Text(table.Tree.Total), table.SettledAt!.Value, table.OldestRead);

    private static string Text(RangeDigest sum) => sum.Digest.ToString("x16");

    private async Task<T> InTurnAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        if (!await _turn.WaitAsync(QueueTimeout, cancel))
            throw new DatabaseUnavailableException(
                $"The digests of {_settings.Name} are being read for more than {QueueTimeout.TotalMinutes:0} minutes."
            );
        try
        {
            return await work();
        }
        finally
        {
            _turn.Release();
        }
    }
}
