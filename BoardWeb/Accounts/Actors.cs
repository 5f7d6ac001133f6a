using System.Security.Claims;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;

namespace Connect.BoardWeb.Accounts;

/// <summary>Makes the <see cref="Actor"/> of people and programs.</summary>
public static class Actors
{
    /// <summary>The claim with the <see cref="Actor.Maker"/> of a session.</summary>
    internal const string SessionMaker = "maker";

    public static Actor Of(ClaimsPrincipal user) =>
        new(Identity.AccountOf(user), CredentialOf(user))
        {
            User = user,
            Giver = Identity.GiverOf(user),
            Maker = Identity.GiverOf(user) ?? IdIn(user, SessionMaker),
            Source = IdIn(user, Identity.Source),
            Role = user.FindFirstValue(ClaimTypes.Role) ?? "",
            IsDelegated = Identity.IsDelegated(user),
        };

    public static Actor OfMail(ClaimsPrincipal sender) => Of(sender) with { Credential = new(CredentialKind.Mail) };

    /// <summary>Somebody who has just shown that the account is theirs. They own it, but do not have its role.</summary>
    public static Actor OfProof(Guid account) => new(account, new(CredentialKind.Proof)) { User = Identity.Guest };

    /// <summary>Names the actor of each request. It must come after everything that sets the user.</summary>
    public static void UseActors(this WebApplication app) =>
        app.Use(
            async (context, next) =>
            {
                var actor = Of(context.User) with
                {
                    Address = context.Connection.RemoteIpAddress,
                    Browser = context.Request.Headers.UserAgent,
                };
                using var acting = actor.Begin();
                await next(context);
            }
        );

    private static Guid? IdIn(ClaimsPrincipal user, string claim) => Guid.TryParse(user.FindFirstValue(claim), out var id) ? id : null;

    private static Credential CredentialOf(ClaimsPrincipal user)
    {
        if (Identity.BeganAt(user) is { } began)
            return new(CredentialKind.Session, Uuid7.LowestAt(began));
        return Identity.TokenIdOf(user) is { } token ? new(CredentialKind.Token, token) : default;
    }
}
