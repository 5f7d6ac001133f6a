using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Reading.Presence;

/// <summary>
/// Whether other users can see which topics an account has open. The default is yes. The latest row of an account is valid.
/// People whose posts were all removed are never shown.
/// </summary>
public sealed class PresenceVisibility(
    BoardDatabase database,
    WriteBatcher writes,
    Uuid7 ids,
    ChangeFeed feed,
    AccountReader people,
    TimeProvider time
)
{
    /// <summary>More than a node has live streams.</summary>
    private const int MaxKnown = 20_000;

    private readonly Cache<Guid, bool> _shown = new(MaxKnown, feed.Versions, (id, _) =>
        feed.Versions.Of(id, CoreTables.HereChoice, CoreTables.Decision)
    );

    public async Task<bool> IsShownAsync(Guid account, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return (await OfAsync([account], cancel))[account];
    }

    /// <summary>Whether each of these accounts is shown, as of the feed's last step.</summary>
    public Task<Dictionary<Guid, bool>> OfAsync(IEnumerable<Guid> accounts, CancellationToken cancel) =>
        _shown.GetAllAsync(accounts, ReadAsync, cancel);

    /// <summary>Changes the setting. Nothing is written if this changes nothing.</summary>
    public async Task<WriteResult> ChooseAsync(Guid account, bool shown, CancellationToken cancel)
    {
        if (await IsShownAsync(account, cancel) == shown)
            return new([], account, "", 0, true);
        return await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.HereChoice, [account, shown])]));
    }

    private async Task<Dictionary<Guid, bool>> ReadAsync(List<Guid> accounts)
    {
        var shown = await database.ReadAsync(c => Shown(c, accounts));
        foreach (var person in await people.FindAsync(accounts, CancellationToken.None))
            shown[person.Id] &= !person.IsRemovedAt(time.GetUtcNow());
        return shown;
    }

    private Dictionary<Guid, bool> Shown(DbConnection connection, List<Guid> accounts)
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
        var hidden = latest.Where(r => !r.Shown).Select(r => Ids.Of(r.Account)).ToHashSet();
        return accounts.ToDictionary(account => account, account => !hidden.Contains(account));
    }
}
