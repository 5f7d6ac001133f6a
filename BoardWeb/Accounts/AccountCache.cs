using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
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

    private readonly Cache<(Guid Account, Guid At, (Guid, Guid) Codes), List<AccessSource>> _sources = new(
        MaxKnown,
        feed.Versions,
        (key, sources) => accounts.VersionOf(sources.Select(source => source.Id).Append(key.Account))
    );

    /// <summary>The account as of about a second ago, and with all changes that were made through this node; null if it does not exist
    /// here. While the server does not answer, the account as it was last read.</summary>
    /// <exception cref="DatabaseUnavailableException">It is not in memory, and the server did not answer in time.</exception>
    public async Task<AccountView?> FindAsync(Guid id, CancellationToken cancel)
    {
        try
        {
            if (feed.IsRecent)
                return await _known.GetAsync(id, () => accounts.UserAsync(id, CancellationToken.None), cancel);
            // Bans must apply, and the console must open, also while the feed is stuck.
            var since = feed.Versions.Now;
            var account = await accounts.UserAsync(id, cancel);
            _known.Put(id, account, since);
            return account;
        }
        catch (DatabaseUnavailableException) when (_known.Last(id) is { } last)
        {
            // The caller would use the rights in the session cookie instead, which can be days old.
            return last;
        }
    }

    /// <summary>The account with all rows that the server has now; the given one if the server does not answer.</summary>
    public async Task<AccountView> ReadAgainAsync(AccountView account, CancellationToken cancel)
    {
        try
        {
            await feed.LatestAsync(cancel);
            return await FindAsync(account.Id, cancel) ?? account;
        }
        catch (DatabaseUnavailableException)
        {
            return account;
        }
    }

    /// <summary>Whether what an account handed out at this id still works: it <see cref="Standings.Backs"/> it, and has not lost its own
    /// access of that time. True for an account that has not arrived.</summary>
    /// <param name="program">As in <see cref="Standings.Backs"/>.</param>
    public async Task<bool> BacksAsync(Guid id, Guid at, string? program, CancellationToken cancel) =>
        await FindAsync(id, cancel) is not { } account
        || (Standings.Backs(account, program, time.GetUtcNow()) && !await IsCutOffAsync(account, at, default, cancel));

    /// <summary>As <see cref="BacksAsync"/>, for what always needs a role with this right.</summary>
    public async Task<bool> StillMayAsync(Guid id, Guid at, Right right, CancellationToken cancel) =>
        await FindAsync(id, cancel) is not { } account
        || (Standings.RoleHas(Standings.RoleOf(account, time.GetUtcNow()), right) && !await IsCutOffAsync(account, at, default, cancel));

    /// <summary>After <see cref="IsCutOffAsync"/>: who had last given a token to an account without another way in.</summary>
    internal Guid? KnownGiverOf(AccountView account, Guid at) =>
        account.WasGivenToken && _sources.Last((account.Id, at, default)) is [var last, ..] ? last.Id : null;

    /// <summary>True if the access that an account had at this id has ended with one of its <see cref="Delegation.SourcesOf"/>.</summary>
    internal async Task<bool> IsCutOffAsync(AccountView account, Guid at, (Guid, Guid) codes, CancellationToken cancel)
    {
        if (!account.WasGivenToken && codes == default)
            return false;
        var sources = await _sources.GetAsync((account.Id, at, codes), () => accounts.SourcesAsync(account.Id, at, default, codes), cancel);
        foreach (var (id, isDirect) in sources)
            if (await FindAsync(id, cancel) is { } source && !Standings.Backs(source, isDirect ? account.Role : null, time.GetUtcNow()))
                return true;
        return false;
    }
}
