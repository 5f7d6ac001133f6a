using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Blocks;

/// <summary>A blocked person.</summary>
/// <param name="Id">The id of the row, which is also the cursor for the next page.</param>
/// <param name="IsActive">False while the person is a moderator, because moderators must be able to reach everybody.</param>
public sealed record Block(Guid Id, Guid Person, string Name, bool IsActive)
{
    public DateTimeOffset At => Uuid7.TimeOf(Id);
}

/// <summary>Reads whom people have blocked. The latest row of two people counts, also after a partition.</summary>
public sealed class BlockReader(LatestRows rows, ChangeFeed feed, AccountReader accounts) : IIgnoreLists
{
    /// <summary>16 MiB: 50,000 people with a few blocks each.</summary>
    private const int MaxBytes = 16 << 20;

    private static readonly RowOrder Order = new(CoreTables.AccountBlock);

    private readonly Cache<Guid, Blocked> _known = new(MaxBytes, feed.Versions, (account, blocked) =>
        blocked.All.Count == 0 ? feed.Versions.Of(account, CoreTables.AccountBlock) : VersionOf(feed.Versions, account)
    )
    {
        SizeOf = blocked => 250 + (100 * blocked.All.Count),
    };

    public static bool CannotBeBlocked(AccountView person) => person.HasByRole(Right.PassBlocks);

    public long VersionOf(Guid reader) => VersionOf(feed.Versions, reader);

    public async ValueTask<IgnoreList> OfAsync(Guid reader, CancellationToken cancel) => (await KnownAsync(reader, cancel)).Active;

    /// <summary>As of the feed's last step. Writes of this node count at once.</summary>
    public async ValueTask<bool> HasBlockedAsync(Guid account, Guid person, CancellationToken cancel) =>
        (await KnownAsync(account, cancel)).All.ContainsKey(person);

    /// <summary>A page of blocked people, the latest first, and the cursor of the next page.</summary>
    public async Task<(List<Block> Items, Guid? Next)> PageAsync(Guid account, Guid? before, int limit, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        var (all, active) = await KnownAsync(account, cancel);
        var rest = all.Where(b => before is null || b.Value < before).OrderByDescending(b => b.Value).ToList();
        var names = (await accounts.FindAsync([.. rest.Take(limit).Select(b => b.Key)], cancel)).ToDictionary(a => a.Id, a => a.Name);
        return (
            [
                .. rest.Take(limit)
                    .Select(b => new Block(
                        b.Value,
                        b.Key,
                        names.GetValueOrDefault(b.Key) ?? AccountName.DisplayName(null, b.Key),
                        active.Contains(b.Key)
                    )),
            ],
            rest.Count > limit ? rest[limit - 1].Value : null
        );
    }

    /// <summary>The id of the row, by blocked person. Each call is a query.</summary>
    internal async Task<Dictionary<Guid, Guid>> CurrentAsync(Guid account, CancellationToken cancel) =>
        (await rows.ReadAsync<Row>(Order, new { account }, cancel))
            .Where(row => row.Blocked)
            .ToDictionary(row => row.Person, row => row.Id);

    private static long VersionOf(Versions versions, Guid account) =>
        Math.Max(versions.Of(account, CoreTables.AccountBlock), versions.Of(DecisionProperty.Role, CoreTables.Decision));

    private ValueTask<Blocked> KnownAsync(Guid account, CancellationToken cancel) =>
        _known.GetAsync(account, () => ReadAsync(account), cancel);

    private async Task<Blocked> ReadAsync(Guid account)
    {
        var all = await CurrentAsync(account, CancellationToken.None);
        var moderators = (await accounts.FindAsync(all.Keys, CancellationToken.None)).Where(CannotBeBlocked).Select(a => a.Id).ToHashSet();
        return new(all, new(all.Where(b => !moderators.Contains(b.Key)).ToDictionary()));
    }

    private sealed record Row(Guid Id, Guid Person, bool Blocked);

    /// <param name="All">The id of the row, by person.</param>
    private sealed record Blocked(Dictionary<Guid, Guid> All, IgnoreList Active);
}
