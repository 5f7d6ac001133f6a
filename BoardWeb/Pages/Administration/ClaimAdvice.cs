using Connect.BoardWeb.Data.Settings;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>What administrators must know about the claims of well-known providers. It also names on <c>/admin</c> a rule that is known
/// to admit outsiders.</summary>
public sealed class ClaimAdvice(BoardSettingsReader settings) : IOpenWork
{
    /// <summary>The form for the first rule of a provider.</summary>
    public static ClaimForm ProposalFor(string site)
    {
        if (IsGoogle(site))
            return new(Claim: "hd");
        return IsEntra(site) && !ClaimForm.IsForAllTenants(site) ? new(Claim: "acct", Accepted: "0") : new(Claim: null);
    }

    /// <summary>Which outsiders a rule can admit; null if none are known. Google can be behind any site.</summary>
    public static string? WarningOf(ClaimRule rule) =>
        rule.Claim switch
        {
            "tid" => T["Ours.AdmitsGuests"],
            "" => T["Ours.AdmitsPrivate"],
            _ => null,
        };

    /// <summary>The rule without the outsiders that this one is known to admit at its provider; null if there is none.</summary>
    public static ClaimRule? InPlaceOf(ClaimRule rule) =>
        rule.Claim switch
        {
            "tid" when !ClaimForm.IsForAllTenants(rule.Site) => rule with { Claim = "acct", Accepted = ["0"] },
            "" when IsGoogle(rule.Site) => rule with { Claim = "hd" },
            _ => null,
        };

    /// <summary>What to change at a provider that has not sent a claim, or has not verified an address.</summary>
    public static string SwitchFor(string claim) =>
        claim.Split('.')[0] switch
        {
            "email" => T["Ours.Lacks.Email"],
            "realm_access" or "resource_access" => T["Ours.Lacks.KeycloakRoles"],
            "groups" => T["Ours.Lacks.Groups"],
            "roles" or "acct" => T["Ours.Lacks.Entra", claim],
            "hd" => T["Ours.Lacks.Workspace"],
            _ => T["Ours.Lacks.Other", claim],
        };

    public Task<OpenItem?> FindAsync(CancellationToken cancel) =>
        Task.FromResult<OpenItem?>(
            settings.Current.Providers.All.FirstOrDefault(stored => InPlaceOf(stored) is not null) is { } rule
                ? new(T["Ours.TooWide", rule.Condition], null, OurPeopleModel.Address)
                : null
        );

    private static bool IsGoogle(string site) => HostOf(site) == "accounts.google.com";

    private static bool IsEntra(string site) => HostOf(site).Contains(".microsoftonline.", StringComparison.Ordinal);

    private static string HostOf(string site) => Uri.TryCreate(site, UriKind.Absolute, out var url) ? url.Host : "";
}
