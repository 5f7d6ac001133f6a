using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Presence;

/// <summary>
/// Whether other users can see which topics an account has open. The default is yes. The latest row of an account is valid.
/// People whose posts were all removed are never shown.
/// </summary>
public sealed class PresenceVisibility(LatestRows rows, WriteBatcher writes, ChangeFeed feed, AccountReader people, TimeProvider time)
{
    /// <summary>More than a node has live streams.</summary>
    private const int MaxKnown = 20_000;

    private static readonly RowOrder Order = new(CoreTables.HereChoice);

    private readonly Cache<Guid, string?> _shown = new(MaxKnown, feed.Versions, (id, _) =>
        feed.Versions.Of(id, CoreTables.HereChoice, CoreTables.Decision, CoreTables.Account)
    );

    /// <summary>When any name or choice last changed, by <see cref="Versions"/>.</summary>
    public long Version => feed.Versions.Of(CoreTables.HereChoice, CoreTables.Decision, CoreTables.Account);

    public async Task<bool> IsShownAsync(Guid account, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return (await NamesAsync([account], cancel))[account] is not null;
    }

    /// <summary>The current names of these accounts, as of the feed's last step; null for those that are not shown.</summary>
    public Task<Dictionary<Guid, string?>> NamesAsync(IEnumerable<Guid> accounts, CancellationToken cancel) =>
        _shown.GetAllAsync(accounts, ReadAsync, cancel);

    /// <summary>Changes the setting. Nothing is written if this changes nothing.</summary>
    public async Task<WriteResult> ChooseAsync(Guid account, bool shown, CancellationToken cancel)
    {
        if (await IsShownAsync(account, cancel) == shown)
            return new([], account, "", 0, true);
        return await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.HereChoice, [account, shown])]));
    }

    private async Task<Dictionary<Guid, string?>> ReadAsync(List<Guid> accounts)
    {
        var names = accounts.ToDictionary(account => account, string? (account) => AccountName.DisplayName(null, account));
        foreach (var person in await people.FindAsync(accounts, CancellationToken.None))
            names[person.Id] = person.IsRemovedAt(time.GetUtcNow()) ? null : person.Name;
        foreach (var choice in await rows.ReadAsync<Choice>(Order, new { account = accounts }, CancellationToken.None))
            if (!choice.Shown)
                names[choice.Account] = null;
        return names;
    }

    private sealed record Choice(Guid Account, bool Shown);
}
