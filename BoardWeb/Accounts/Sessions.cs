using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Languages;
using Connect.Node.Database;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;

namespace Connect.BoardWeb.Accounts;

/// <summary>Does what has waited until a person signs in.</summary>
public interface ISignInListener
{
    /// <summary>The new session is saved.</summary>
    Task SignedInAsync(Guid account, CancellationToken cancel);
}

/// <summary>
/// Begins and ends sessions, and keeps them up to date. A session cookie contains the account as it was at sign-in. Later changes (role,
/// ban, signing out) come from <see cref="AccountCache"/>.
/// </summary>
public sealed class Sessions(
    AccountCache accounts,
    KnownBrowsers browsers,
    SessionList list,
    WriteBatcher writes,
    IWriteState gate,
    RowDates dates,
    IChannelModerators moderators,
    TimeProvider time
)
{
    /// <summary>Users must sign in again after this time, also if they use the board every day. 90 days.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromDays(90);

    /// <summary>How many ended sessions are saved one by one for an account, within <see cref="MaxAge"/>. When there are more, signing out
    /// ends all of its sessions.</summary>
    private const int MaxEnded = 1000;

    private static readonly string[] EarlierThanSessions =
    [
        DecisionProperty.SignedOut,
        DecisionProperty.Token,
        DecisionProperty.ProgramToken,
    ];

    /// <summary>Starts a session with a cookie that is valid on every node.</summary>
    public async Task BeginAsync(HttpContext context, AccountView account)
    {
        var now = time.GetUtcNow();
        // The time in an id can be ahead of this clock. The new session must begin after the sign-out, and after its token.
        var first = EarlierThanSessions.Max(property => account.State[property]?.At)?.AddMilliseconds(1);
        var began = first > now ? first.Value : now;
        // Then several sessions would begin at the same time, and be invalid as soon as one of them is ended.
        if (began > now && await list.OfAsync(account, context.RequestAborted) is [var latest, ..] && latest.Began >= began)
            began = latest.Began.AddMilliseconds(1);
        while (account.EndedSessions.Contains(began.ToUnixTimeMilliseconds()))
            began = began.AddMilliseconds(1);
        browsers.Remember(context, account.PasswordHash);
        await SaveAsync(context, account, began);
        await context.SignInAsync(
            Identity.Of(account, CookieAuthenticationDefaults.AuthenticationScheme, now, began),
            new() { IsPersistent = true }
        );
    }

    /// <summary>Signs out. A copy of the cookie is then invalid too, on this node at once and on the others within seconds.</summary>
    /// <returns>False if this could not be saved. Then only this browser is signed out.</returns>
    public async Task<bool> EndAsync(HttpContext context)
    {
        await context.SignOutAsync(CookieAuthenticationDefaults.AuthenticationScheme);
        if (Identity.AccountOf(context.User) is not { } id || Identity.BeganAt(context.User) is not { } began)
            return true;
        if (gate.Closed is not null)
            return false;
        try
        {
            await EndAsync(id, began);
            return true;
        }
        catch (DatabaseUnavailableException)
        {
            return false;
        }
    }

    /// <summary>Ends one session of an account on all nodes.</summary>
    /// <exception cref="DatabaseUnavailableException">This could not be saved.</exception>
    public async Task<WriteResult> EndAsync(Guid id, DateTimeOffset began)
    {
        var isFull = await accounts.FindAsync(id, CancellationToken.None) is { EndedSessions.Count: >= MaxEnded };
        return await writes.WriteAsync(
            new(next =>
                [isFull ? new NewDecision(next(), id, DecisionProperty.SignedOut, "", id, "") : new NewEndedSession(next(), id, began)]
            )
        );
    }

    /// <summary>The user as they are now, for a request that stays open: with their current role, or a guest if the session has
    /// ended.</summary>
    public async Task<ClaimsPrincipal> RefreshAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        if (Identity.AccountOf(user) is not { } id)
            return user;
        try
        {
            if (await accounts.FindAsync(id, cancel) is not { } account)
                return user;
            if (IsTooOld(user) || await HasEndedAsync(user, account, cancel))
                return Identity.Guest;
            // Each event of each live stream asks, and mostly nothing has changed.
            var isSame = Identity.IsMadeOf(user, account, time.GetUtcNow()) && !account.WasGivenToken && !moderators.Include(user);
            return isSame ? user : await CurrentAsync(user, account, user.Identity!.AuthenticationType!, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or OperationCanceledException)
        {
            return user; // nothing new arrives without the database
        }
    }

    /// <summary>Checks the session against the current account, and updates or ends it.</summary>
    public async Task ValidateAsync(CookieValidatePrincipalContext context)
    {
        if (context.Principal is not { } user || Identity.AccountOf(user) is not { } id)
            return;
        if (IsTooOld(user))
        {
            await RejectAsync(context);
            return;
        }
        AccountView? account;
        try
        {
            account = await accounts.FindAsync(id, context.HttpContext.RequestAborted);
            // The person may just have signed in through another node.
            if (account is { IsSuspended: true } or { Link: ProviderLink.Program })
                account = await accounts.ReadAgainAsync(account, context.HttpContext.RequestAborted);
        }
        catch (DatabaseUnavailableException)
        {
            return; // the database is not available, so keep the session
        }
        // The account has not arrived on this node yet.
        if (account is null)
            return;
        if (await HasEndedAsync(user, account, context.HttpContext.RequestAborted))
        {
            await RejectAsync(context);
            return;
        }
        context.ReplacePrincipal(
            await CurrentAsync(user, account, CookieAuthenticationDefaults.AuthenticationScheme, context.HttpContext.RequestAborted)
        );
    }

    private ValueTask<ClaimsPrincipal> CurrentAsync(ClaimsPrincipal user, AccountView account, string scheme, CancellationToken cancel)
    {
        var began = Identity.BeganAt(user)!.Value;
        var current = Identity.Of(account, scheme, time.GetUtcNow(), began);
        if (accounts.KnownGiverOf(account, Uuid7.LowestAt(began)) is { } maker)
            ((ClaimsIdentity)current.Identity!).AddClaim(new(Actors.SessionMaker, $"{maker:N}"));
        return moderators.AddToAsync(current, cancel);
    }

    /// <summary>Adds a new session to the <see cref="SessionList"/>, and ends the one that it replaces in this browser.</summary>
    private async Task SaveAsync(HttpContext context, AccountView account, DateTimeOffset began)
    {
        if (gate.Closed is not null)
            return;
        using var acting = Actors.OfProof(account.Id).Begin();
        var (user, agent) = (context.User, context.Request.Headers.UserAgent.ToString());
        var replaces = Identity.AccountOf(user) == account.Id && !HasEnded(user, account) && account.EndedSessions.Count < MaxEnded;
        var replaced = replaces ? Identity.BeganAt(user) : null;
        try
        {
            // A later sign-out follows this row, and so ends the session.
            await writes.WriteAsync(new(next => [.. Rows(next)]) { After = began > time.GetUtcNow() ? Uuid7.LowestAt(began) : Guid.Empty });
            if (context.Request.Cookies[LanguageChoice.Cookie] is { } language)
                await context.RequestServices.GetRequiredService<AccountLanguages>().AdoptAsync(account.Id, language);
            foreach (var listener in context.RequestServices.GetServices<ISignInListener>())
                await listener.SignedInAsync(account.Id, CancellationToken.None);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            // People must be able to sign in and read, and administrators to open the console, while nothing can be written.
        }

        IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            yield return new NewBegunSession(next(), account.Id, began, agent);
            if (replaced is { } earlier && earlier.ToUnixTimeMilliseconds() != began.ToUnixTimeMilliseconds())
                yield return new NewEndedSession(next(), account.Id, earlier);
        }
    }

    private static async Task RejectAsync(CookieValidatePrincipalContext context)
    {
        context.RejectPrincipal();
        await context.HttpContext.SignOutAsync(CookieAuthenticationDefaults.AuthenticationScheme);
    }

    private bool IsTooOld(ClaimsPrincipal user) => !(Identity.BeganAt(user) > time.GetUtcNow() - MaxAge);

    /// <summary>A session also ends with the administrator who made its token, or the code with which its password was set.</summary>
    private async Task<bool> HasEndedAsync(ClaimsPrincipal user, AccountView account, CancellationToken cancel)
    {
        var codes =
            account.State[DecisionProperty.Reset] is not null && account.State[DecisionProperty.SignedOut] is { } changed
                ? (Uuid7.LowestAt(Uuid7.TimeOf(dates.Earliest(changed.Id)) - PasswordResets.Lifetime), changed.Id)
                : default;
        try
        {
            return HasEnded(user, account)
                || await HasEndedAheadAsync(account, Identity.BeganAt(user)!.Value, cancel)
                || await accounts.IsCutOffAsync(account, Uuid7.LowestAt(Identity.BeganAt(user)!.Value), codes, cancel);
        }
        catch (DatabaseUnavailableException)
        {
            return false;
        }
    }

    /// <summary>True if a session that began in the future has expired, or if no sign-out could end it. A sign-out can only follow a
    /// start that is saved, or that has the time of the last sign-out.</summary>
    private async Task<bool> HasEndedAheadAsync(AccountView account, DateTimeOffset began, CancellationToken cancel) =>
        Uuid7.LowestAt(began) > dates.Horizon
        && (
            await list.RowOfAsync(account.Id, began, cancel) is { } row
                ? dates.IsOlderThan(row, MaxAge)
                : !(began <= EarlierThanSessions.Max(property => account.State[property]?.At)?.AddMilliseconds(1))
        );

    private static bool HasEnded(ClaimsPrincipal user, AccountView account) =>
        Identity.BeganAt(user) is not { } began
        || account.IsClosed
        || account.IsSuspended
        || account.Link == ProviderLink.Program
        || began <= account.SignedOutAt
        || account.EndedSessions.Contains(began.ToUnixTimeMilliseconds());
}
