using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Moderation.Providers;
using Microsoft.AspNetCore.Authentication;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Lets people keep an account from before the board required a provider: they sign in there, and then with their password.
/// An account that has a link cannot get another one this way, or a password would be enough for any colleague.</summary>
public sealed class FirstLink(ExternalLogins logins, ProviderSignIns signIns, SignInProviders providers, AccountReader accounts)
{
    /// <summary>The admitted login of this browser that has no account yet; null if there is none.</summary>
    public async Task<ExternalIdentity?> WaitingAsync(HttpContext http) =>
        ExternalIdentity.From((await http.AuthenticateAsync(SignInProviders.Scheme)).Principal) is { } who
        && signIns.WhyNot(who) is null
        && await logins.OwnerAsync(who.SubjectHash, http.RequestAborted) is null
            ? who
            : null;

    /// <param name="account">The person has proved that it is theirs.</param>
    /// <returns>The linked account; null if it cannot be linked.</returns>
    public async Task<AccountView?> LinkAsync(HttpContext http, AccountView account, ExternalIdentity who)
    {
        var cancel = http.RequestAborted;
        if (account.Link == ProviderLink.Present && (await logins.OfAsync(account.Id, cancel)).Any(providers.IsRequired))
            return null;
        using (Actors.OfProof(account.Id).Begin())
            await logins.LinkAsync(account.Id, who);
        await http.SignOutAsync(SignInProviders.Scheme);
        return await signIns.ApplyAsync(await accounts.FindAsync(account.Id, cancel) ?? account, who, cancel);
    }
}
