using System.Collections.Concurrent;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Reading.Notifications;

/// <param name="UpTo">Later posts are unread. Null ends the mark.</param>
public sealed record NewUnreadMark(Guid Id, Guid Account, Guid Topic, Guid? UpTo)
    : NewRow(Id, CoreTables.UnreadMark, [Account, Topic, UpTo]);

/// <summary>The topics that people have marked as unread again. Until they have read one to its end, its latest row here counts in place of
/// their read marks. Most people have no such row, and need no query.</summary>
public sealed class UnreadMarks(BoardDatabase database, LatestRows rows, ChangeFeed feed) : IProjection
{
    /// <summary>Only so many marks of a reader count, the latest ones.</summary>
    private const int MaxOfReader = 1000;

    /// <summary>8 MiB: 20,000 readers with a few marks each.</summary>
    private const int MaxBytes = 8 << 20;

    private static readonly RowOrder Order = new(CoreTables.UnreadMark);
    private static readonly Dictionary<Guid, Guid> None = [];

    /// <summary>The accounts that can have rows.</summary>
    private readonly ConcurrentDictionary<Guid, bool> _readers = [];

    private readonly Cache<Guid, IReadOnlyDictionary<Guid, Guid>> _known = new(MaxBytes, feed.Versions, (account, _) =>
        feed.Versions.Of(account, CoreTables.UnreadMark)
    )
    {
        SizeOf = marks => 300 + (48 * marks.Count),
    };

    /// <summary>By topic, the id after which its posts are unread, as of the feed's last step. Writes of this node count at once.</summary>
    public ValueTask<IReadOnlyDictionary<Guid, Guid>> OfAsync(Guid account, CancellationToken cancel) =>
        _readers.ContainsKey(account) ? KnownAsync(account, cancel) : new(None);

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        foreach (var change in changes.Where(change => change.Table == CoreTables.UnreadMark))
            _readers[change.IdIn("account_id")] = true;
        return Task.CompletedTask;
    }

    public void AddOwn(IEnumerable<NewRow> rows)
    {
        foreach (var mark in rows.OfType<NewUnreadMark>())
            _readers[mark.Account] = true;
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        foreach (var account in await database.ReadAsync(c => c.Query<byte[]>("SELECT DISTINCT account_id FROM unread_mark"), cancel))
            _readers[Ids.Of(account)] = true;
    }

    private ValueTask<IReadOnlyDictionary<Guid, Guid>> KnownAsync(Guid account, CancellationToken cancel) =>
        _known.GetAsync(account, () => ReadAsync(account), cancel);

    private async Task<IReadOnlyDictionary<Guid, Guid>> ReadAsync(Guid account)
    {
        var open = await rows.ReadAsync<Row>(Order, new { account }, CancellationToken.None, new("x.up_to IS NOT NULL", MaxOfReader));
        return open.ToDictionary(row => row.Topic, row => row.UpTo);
    }

    private sealed record Row(Guid Id, Guid Topic, Guid UpTo);
}
