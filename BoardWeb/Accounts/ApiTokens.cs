using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;

namespace Connect.BoardWeb.Accounts;

/// <summary>The owner of a token.</summary>
/// <param name="Unlimited">Rate limits for posts do not apply.</param>
/// <param name="Scopes">The permissions; null if it has all permissions of its account.</param>
public sealed record TokenOwner(AccountView Account, bool Unlimited, TokenScopes? Scopes)
{
    /// <summary>The id of the token.</summary>
    public Guid Token { get; init; }

    /// <summary>The administrator who created the token for the account; null if none is recorded.</summary>
    public AccountView? Giver { get; init; }

    /// <summary>If the giver is a program: the administrators through whose tokens it got its access.</summary>
    public IReadOnlyList<AccountView> Sources { get; init; } = [];

    /// <summary>See <see cref="Delegation"/>.</summary>
    public bool IsDelegated { get; init; }

    /// <summary>See <see cref="Connect.Node.Database.UnconfirmedTokens"/>. Without scopes, such a token is also delegated.</summary>
    public bool IsUnconfirmed { get; init; }

    /// <summary>The person has opened their conversations and what they read to this delegated token.</summary>
    public bool IsTrusted { get; init; }

    /// <summary>The ids of the token and of all accounts on which it depends, also of those that have not arrived.</summary>
    internal IReadOnlyList<Guid> Subjects { get; init; } = [];

    public bool IsValidAt(DateTimeOffset now) => !(Scopes?.ExpiresAt <= now) && !IsCutOffAt(now) && !Account.IsSuspended;

    /// <summary>It has stopped with an administrator through whom it came. Acting for a person always needs that role.</summary>
    public bool IsCutOffAt(DateTimeOffset now) =>
        Giver is not null
        && (
            (IsDelegated && !Standings.RoleHas(Standings.RoleOf(Giver, now), Right.GiveAccess))
            || !Standings.Backs(Giver, Scopes?.RoleOf(Account.Role) ?? Account.Role, now)
            || Sources.Any(source => !Standings.Backs(source, null, now))
        );
}

/// <summary>Where the request with a token comes from.</summary>
/// <param name="TurnAsync">Waits for the turn of the address. It lasts until the result is disposed.</param>
public sealed record TokenSender(string Address, Func<ValueTask<IDisposable>> TurnAsync)
{
    /// <summary>The same for an address without many wrong tokens. It goes before guests.</summary>
    public Func<ValueTask<IDisposable>>? EarlyTurnAsync { get; init; }
}

/// <summary>API tokens: 256 random bits. The board stores only their SHA-256 hash.</summary>
public sealed class ApiTokens(AccountReader accounts, ChangeFeed feed, TimeProvider time)
{
    public const string Prefix = "connect_";

    /// <summary>After this many different wrong tokens within a minute, the queries for the tokens of an address wait for its
    /// turn.</summary>
    public const int WrongBurst = 10;

    /// <summary>
    /// The prefix of tokens with scopes. Such a token is invalid until the row with its scopes has arrived, so it never has too many
    /// permissions.
    /// </summary>
    private const string ScopedPrefix = Prefix + "scoped_";

    /// <summary>Follows the prefix of a token for another account. In the same way, it is invalid until its log entry has
    /// arrived.</summary>
    private const string GivenMark = "given_";

    private const int MaxKnown = 10_000;

    /// <summary>How long an unknown token is looked up again, because it may just have been created on another node. 300 ms.</summary>
    private static readonly TimeSpan ArrivalTimeout = TimeSpan.FromMilliseconds(300),
        FirstPause = TimeSpan.FromMilliseconds(20);

    /// <summary>The maximum number of requests that wait for their token. Further ones are refused at once.</summary>
    private const int MaxWaiting = 16;

    private readonly Cache<string, TokenOwner?> _known = new(MaxKnown, feed.Versions, (_, owner) => accounts.VersionOf(owner!))
    {
        // Invented tokens must not push out real ones.
        SizeOf = owner => owner is null ? long.MaxValue : 1,
    };

    /// <summary>Tokens that did not arrive in time. Nobody waits for them again.</summary>
    private readonly Cache<string, bool> _unknown = new(MaxKnown);

    private readonly LeakyBuckets<string> _wrong = new(WrongBurst, TimeSpan.FromMinutes(1), time);

    private int _waiting;

    public static string New(TokenScopes? scopes = null, bool isGiven = false) =>
        (scopes is null ? Prefix : ScopedPrefix)
        + (isGiven ? GivenMark : "")
        + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));

    internal static bool IsScoped(string token) => token.StartsWith(ScopedPrefix, StringComparison.Ordinal);

    internal static bool IsGiven(string token) =>
        token.StartsWith((IsScoped(token) ? ScopedPrefix : Prefix) + GivenMark, StringComparison.Ordinal);

    public static byte[] HashOf(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    /// <summary>The owner of a token; null if it is not valid.</summary>
    /// <exception cref="Connect.Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<TokenOwner?> OwnerAsync(string token, CancellationToken cancel) =>
        await FindAsync(token, sender: null, cancel) is { } owner && owner.IsValidAt(time.GetUtcNow()) ? owner : null;

    /// <summary>As <see cref="OwnerAsync"/>, but also for a token that has expired or is cut off.</summary>
    /// <param name="sender">Null if the caller limits wrong tokens itself.</param>
    public async Task<TokenOwner?> FindAsync(string token, TokenSender? sender, CancellationToken cancel)
    {
        if (token.Length > 100)
            return null;
        var key = Convert.ToHexString(HashOf(token));
        var wasRight = _known.Last(key) is not null;
        // A session would outlast the moment for which a revoked token is still in memory.
        if (!feed.IsRecent || sender is null)
            _known.Remove(key);
        if (_known.TryGet(key, out var known))
            return known;
        var wasWrong = _unknown.TryGet(key, out _);
        // A wrong token is refused before the limits for pages apply, so its queries need a turn of their own.
        var limited = sender is not null && !wasRight && (wasWrong || _wrong.WaitFor(sender.Address, 1) is not null) ? sender : null;
        var turnAsync = wasRight ? null : limited?.TurnAsync ?? sender?.EarlyTurnAsync;
        var owner = await LookUpAsync();
        if (owner is null && !wasWrong && token.StartsWith(Prefix, StringComparison.Ordinal))
            owner = limited is null ? await WaitAsync(token, cancel) : await LookUpLaterAsync();
        if (owner is null)
            _unknown.Put(key, true);
        else if (wasWrong)
            _unknown.Remove(key);
        return owner;

        async Task<TokenOwner?> LookUpAsync()
        {
            using var turn = turnAsync is null ? null : await turnAsync();
            return await _known.GetAsync(key, LoadAsync, cancel);
        }

        // Counts here, because the query also runs if its client has closed the connection.
        async Task<TokenOwner?> LoadAsync()
        {
            var found = await accounts.WithTokenAsync(token, CancellationToken.None);
            if (found is null && !wasWrong && sender is not null)
                _wrong.Add(sender.Address, 1);
            return found;
        }

        async Task<TokenOwner?> LookUpLaterAsync()
        {
            await Task.Delay(ArrivalTimeout, time, cancel);
            return await LookUpAsync();
        }
    }

    private async Task<TokenOwner?> WaitAsync(string token, CancellationToken cancel)
    {
        TokenOwner? owner = null;
        try
        {
            if (Interlocked.Increment(ref _waiting) <= MaxWaiting)
                // The pauses double, because anybody can cause these queries with invented tokens.
                for (var pause = FirstPause; owner is null && pause < ArrivalTimeout; pause *= 2)
                {
                    await Task.Delay(pause, time, cancel);
                    owner = await accounts.WithTokenAsync(token, cancel);
                }
            return owner;
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }
}
