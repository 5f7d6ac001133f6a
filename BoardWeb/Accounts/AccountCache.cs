using System.Collections.Concurrent;
using System.Data.Common;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node;
using Connect.Node.Database;

namespace Connect.BoardWeb.Accounts;

/// <summary>
/// The accounts of the people who use this node, in memory. So a request needs no query to know the name, role and bans of its user. An
/// account is read again when there is news about it (<see cref="DecisionCounter.HasNews"/>). The accounts that are used are also read
/// again every <see cref="RenewalInterval"/>, because imported and repaired rows have old ids, which are not noticed otherwise.
/// </summary>
public sealed class AccountCache(AccountReader accounts, DecisionCounter decisions, TimeProvider time, ILogger<AccountCache> log)
    : BackgroundService
{
    /// <summary>The maximum age of an account. 10 s.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    /// <summary>Two renewals can fail before a request has to wait for the database. 3 s.</summary>
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(3);

    /// <summary>How long an account is renewed after its last use. Most people open a further page within this time. 2 minutes.</summary>
    private static readonly TimeSpan UsedFor = TimeSpan.FromMinutes(2);

    /// <summary>The maximum number of accounts, about 1 KB each. When there are more, all are removed.</summary>
    private const int MaxKnown = 10_000;

    /// <summary>The number of accounts in one query.</summary>
    private const int ReadAtOnce = 500;

    private readonly ConcurrentDictionary<Guid, Known> _known = new();

    /// <summary>The account as of about a second ago, and with all changes that were made through this node; null if it does not exist
    /// here. While the server does not answer, the account as it was last read.</summary>
    /// <exception cref="DatabaseUnavailableException">It is not in memory, and the server did not answer in time.</exception>
    public async Task<AccountView?> FindAsync(Guid id, CancellationToken cancel)
    {
        var now = time.GetTimestamp();
        if (_known.TryGetValue(id, out var known) && time.GetElapsedTime(known.ReadAt, now) < MaxAge && !decisions.HasNews(id, known.Since))
        {
            known.UsedAt = now;
            return known.Account;
        }
        // The count is read first. So a decision during the query makes the result outdated, never the other way round.
        var since = decisions.Count;
        AccountView? account;
        try
        {
            account = await accounts.FindAsync(id, cancel);
        }
        catch (DatabaseUnavailableException) when (known is not null)
        {
            // The caller would use the rights in the session cookie instead, which can be days old.
            return known.Account;
        }
        if (account is null)
            return null;
        if (_known.Count >= MaxKnown)
            _known.Clear();
        _known[id] = new(account, since, now) { UsedAt = now };
        return account;
    }

    /// <summary>True if what this account has handed out must not work now (<see cref="Standings.IsExcluded"/>).</summary>
    public async Task<bool> IsExcludedAsync(Guid id, CancellationToken cancel) =>
        await FindAsync(id, cancel) is { } account && Standings.Of(account, time.GetUtcNow()).IsExcluded();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                await time.NextTickAsync(RenewalInterval, stoppingToken);
                try
                {
                    await RenewAsync(stoppingToken);
                }
                catch (Exception e) when (e is DatabaseUnavailableException or DbException)
                {
                    log.LogDebug("Accounts cannot be renewed: {Reason}", e.Message);
                }
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    /// <summary>Reads the accounts that are used again, and removes the others.</summary>
    private async Task RenewAsync(CancellationToken cancel)
    {
        foreach (var some in _known.Keys.Chunk(ReadAtOnce))
        {
            var (since, now) = (decisions.Count, time.GetTimestamp());
            foreach (var account in await accounts.FindAsync(some, cancel))
                // A request may have read it later than this query.
                if (_known.TryGetValue(account.Id, out var known) && known.Since <= since)
                    _known.TryUpdate(account.Id, new(account, since, now) { UsedAt = known.UsedAt }, known);
        }
        // Only now, because the last known rights are needed while the server does not answer.
        foreach (var (id, known) in _known)
            if (time.GetElapsedTime(known.UsedAt) > UsedFor)
                _known.TryRemove(id, out _);
    }

    /// <summary>An account as it was read.</summary>
    /// <param name="since">The number of decisions before it was read.</param>
    private sealed class Known(AccountView account, long since, long readAt)
    {
        private long _usedAt;

        public AccountView Account => account;

        public long Since => since;

        public long ReadAt => readAt;

        public long UsedAt
        {
            get => Interlocked.Read(ref _usedAt);
            set => Interlocked.Exchange(ref _usedAt, value);
        }
    }
}
