using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;

namespace Connect.BoardWeb.Accounts;

/// <summary>The owner of a token.</summary>
/// <param name="Unlimited">Rate limits for posts do not apply.</param>
/// <param name="Scopes">The permissions; null if it has all permissions of its account.</param>
public sealed record TokenOwner(AccountView Account, bool Unlimited, TokenScopes? Scopes)
{
    /// <summary>The administrator who created the token for the account; null if none is recorded.</summary>
    public AccountView? Giver { get; init; }

    /// <summary>If the giver is a program: the administrators through whose tokens it got its access.</summary>
    public IReadOnlyList<AccountView> Sources { get; init; } = [];

    /// <summary>See <see cref="Delegation"/>.</summary>
    public bool IsDelegated { get; init; }

    /// <summary>Programs outlast the role of the administrator who set them up, but not a ban. Acting for a person needs the
    /// role.</summary>
    public bool IsValidAt(DateTimeOffset now)
    {
        if (Scopes?.ExpiresAt <= now || Sources.Any(source => Standings.Of(source, now).IsExcluded()))
            return false;
        if (Giver is null || Giver.Id == Account.Id)
            return true;
        return IsDelegated ? Standings.RoleOf(Giver, now) == Roles.Administrator : !Standings.Of(Giver, now).IsExcluded();
    }
}

/// <summary>API tokens: 256 random bits. The board stores only their SHA-256 hash.</summary>
public sealed class ApiTokens(AccountReader accounts, DecisionCounter decisions, TimeProvider time)
{
    public const string Prefix = "connect_";

    /// <summary>How long a token is cached. 10 s.</summary>
    public static readonly TimeSpan CacheDuration = TimeSpan.FromSeconds(10);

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

    /// <summary>The owners of tokens, and the number of decisions before they were read.</summary>
    private readonly BoundedCache<string, (TokenOwner Owner, long Since)> _known = new(MaxKnown, time);

    /// <summary>Tokens that did not arrive in time. Nobody waits for them again.</summary>
    private readonly BoundedCache<string, bool> _unknown = new(MaxKnown, time);

    /// <summary>When a cached token expires, hundreds of its requests can be running. They need only one query.</summary>
    private readonly SharedWork<(string Key, long Decisions, int Revoked), TokenOwner?> _reading = new();

    private int _waiting,
        _revoked;

    public static string New(TokenScopes? scopes = null, bool isGiven = false) =>
        (scopes is null ? Prefix : ScopedPrefix)
        + (isGiven ? GivenMark : "")
        + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));

    internal static bool IsScoped(string token) => token.StartsWith(ScopedPrefix, StringComparison.Ordinal);

    internal static bool IsGiven(string token) =>
        token.StartsWith((IsScoped(token) ? ScopedPrefix : Prefix) + GivenMark, StringComparison.Ordinal);

    public static byte[] HashOf(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    /// <summary>
    /// The owner of a token; null if it is not valid. The result is cached until there is news about the owner, at most for <see
    /// cref="CacheDuration"/>.
    /// </summary>
    /// <exception cref="Connect.Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<TokenOwner?> OwnerAsync(string token, CancellationToken cancel)
    {
        if (token.Length > 100)
            return null;
        var key = Convert.ToHexString(HashOf(token));
        var revoked = Volatile.Read(ref _revoked);
        if (
            _known.Find(key, revoked) is { } known
            && known.Age < CacheDuration
            && !decisions.HasNews(known.Value.Owner.Account.Id, known.Value.Since)
            && !(known.Value.Owner.Giver is { } giver && decisions.HasNews(giver.Id, known.Value.Since))
            && !known.Value.Owner.Sources.Any(source => decisions.HasNews(source.Id, known.Value.Since))
        )
            return Valid(known.Value.Owner);
        // The count is read first. So a decision during the query makes the result outdated, never the other way round.
        var since = decisions.Count;
        var owner = await _reading.RunAsync((key, since, revoked), () => accounts.WithTokenAsync(token, CancellationToken.None), cancel);
        if (owner is null && token.StartsWith(Prefix, StringComparison.Ordinal) && _unknown.Find(key) is null)
            owner = await WaitAsync(token, cancel);
        if (owner is null)
            _unknown.Put(key, true);
        else
            _known.Put(key, (owner, since), revoked);
        return Valid(owner);
    }

    private TokenOwner? Valid(TokenOwner? owner) => owner?.IsValidAt(time.GetUtcNow()) == true ? owner : null;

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

    /// <summary>Must be called after a token was revoked. All tokens are read again, also those that are being read now.</summary>
    public void OnRevoked() => Interlocked.Increment(ref _revoked);
}
