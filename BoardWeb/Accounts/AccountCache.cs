using Connect.BoardWeb.Data.Changes;
using Connect.Node.Database;

namespace Connect.BoardWeb.Accounts;

/// <summary>The accounts of the people who use this node. So a request needs no query to know its user's name, role and bans.</summary>
public sealed class AccountCache(AccountReader accounts, ChangeFeed feed, TimeProvider time)
{
    /// <summary>The maximum number of accounts, about 1 KB each.</summary>
    private const int MaxKnown = 10_000;

    private readonly Cache<Guid, AccountView?> _known = new(MaxKnown, feed.Versions, (_, account) => accounts.VersionOf(account!))
    {
        // A missing account is not kept: its owner may just have signed up on another node.
        SizeOf = account => account is null ? long.MaxValue : 1,
    };

    /// <summary>The account as of about a second ago, and with all changes that were made through this node; null if it does not exist
    /// here. While the server does not answer, the account as it was last read.</summary>
    /// <exception cref="DatabaseUnavailableException">It is not in memory, and the server did not answer in time.</exception>
    public async Task<AccountView?> FindAsync(Guid id, CancellationToken cancel)
    {
        try
        {
            if (feed.IsRecent)
                return await _known.GetAsync(id, () => accounts.FindAsync(id, CancellationToken.None), cancel);
            // Bans must apply, and the console must open, also while the feed is stuck.
            var since = feed.Versions.Now;
            var account = await accounts.FindAsync(id, cancel);
            _known.Put(id, account, since);
            return account;
        }
        catch (DatabaseUnavailableException) when (_known.Last(id) is { } last)
        {
            // The caller would use the rights in the session cookie instead, which can be days old.
            return last;
        }
    }

    /// <summary>True if what this account has handed out must not work now (<see cref="Standings.IsExcluded"/>).</summary>
    public async Task<bool> IsExcludedAsync(Guid id, CancellationToken cancel) =>
        await FindAsync(id, cancel) is { } account && Standings.Of(account, time.GetUtcNow()).IsExcluded();
}
