using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Reading.Presence;

/// <param name="Shown">False if other users cannot see which topics the account has open.</param>
public sealed record NewPresenceVisibility(Guid Id, Guid Account, bool Shown) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("here_choice", ["account_id", "shown"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Account), Shown];
}

/// <summary>
/// Whether other users can see which topics an account has open. The default is yes. The latest row of an account is valid.
/// </summary>
public sealed class PresenceVisibility(BoardDatabase database, WriteBatcher writes, Uuid7 ids)
{
    /// <summary>The maximum number of accounts in one query.</summary>
    private const int AtOnce = 500;

    private long _changes;

    /// <summary>The number of changes on this node. A cached setting is outdated if this number has changed.</summary>
    public long Changes => Interlocked.Read(ref _changes) + database.Rows.Number;

    public async Task<bool> IsShownAsync(Guid account, CancellationToken cancel) => (await HiddenAsync([account], cancel)).Count == 0;

    /// <summary>The accounts that do not want to be shown.</summary>
    public async Task<HashSet<Guid>> HiddenAsync(IEnumerable<Guid> accounts, CancellationToken cancel)
    {
        var hidden = new HashSet<Guid>();
        foreach (var some in accounts.Chunk(AtOnce))
            hidden.UnionWith(await database.ReadAsync(c => Hidden(c, some), cancel));
        return hidden;
    }

    /// <summary>Changes the setting. Nothing is written if this changes nothing.</summary>
    public async Task<WriteResult> ChooseAsync(Guid account, bool shown, CancellationToken cancel)
    {
        if (await IsShownAsync(account, cancel) == shown)
            return new([], account, "", 0, true);
        var result = await writes.WriteAsync(new(next => [new NewPresenceVisibility(next(), account, shown)]));
        Interlocked.Increment(ref _changes);
        return result;
    }

    private List<Guid> Hidden(DbConnection connection, Guid[] accounts)
    {
        var latest = connection
            .Query<(byte[] Account, byte[] Id, bool Shown)>(
                $"""
                SELECT h.account_id, h.id, h.shown FROM here_choice h
                WHERE h.account_id IN @accounts AND {Folding.IsLatest("here_choice", "h", "account_id")}
                """,
                new { accounts = accounts.Select(Ids.Bytes) }
            )
            .ToList();
        // New ids must be higher than all ids that this node has read. Otherwise an older setting would win.
        if (latest.Count > 0)
            ids.Observe(latest.Max(r => Ids.Of(r.Id)));
        return [.. latest.Where(r => !r.Shown).Select(r => Ids.Of(r.Account))];
    }
}
