using Connect.BoardWeb.Data;
using Connect.Node.Decisions;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The fields of the form for a <see cref="ClaimRule"/>.</summary>
/// <param name="Accepted">One value in each line, because the names of groups in a directory contain commas and spaces.</param>
public sealed record ClaimForm(string? Provider = null, string? Claim = null, string? Accepted = null, Guid? Group = null)
{
    /// <summary>The form of a stored rule. For one that admits outsiders, it proposes the rule that does not.</summary>
    public static ClaimForm Of(ClaimRule rule)
    {
        var shown = ClaimAdvice.InPlaceOf(rule) ?? rule;
        return new(shown.Provider, shown.Claim, string.Join('\n', shown.Accepted), shown.Group);
    }

    /// <summary>The site is an authority of Entra that signs in the people of every tenant.</summary>
    public static bool IsForAllTenants(string site) => site.Split('/') is [_, _, _, "common" or "organizations", ..];

    /// <summary>Either the rule, or why the fields make none.</summary>
    public (ClaimRule? Rule, string? Fault) Read(IEnumerable<SignInSettings> providers)
    {
        if (providers.FirstOrDefault(entry => entry.Name == Provider) is not { } provider)
            return (null, T["Ours.NeedsProvider"]);
        var claim = Claim?.Trim() ?? "";
        if (claim != "tid" && IsForAllTenants(provider.Site()))
            return (null, T["Ours.AllTenants"]);
        char[] separators = claim.Length == 0 ? ['\n', ',', ';', ' '] : ['\n'];
        var text = claim is "" or "hd" ? PastedText.Plain(Accepted ?? "") : Accepted ?? "";
        var values = text.Split(separators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (values.Length == 0)
            return (null, T["Ours.ValuesMissing"]);
        if (claim.Length == 0)
            values = Array.ConvertAll(values, domain => domain.TrimStart('@').ToLowerInvariant());
        if (claim.Length == 0 && Array.Find(values, domain => !IsDomain(domain)) is { } wrong)
            return (null, T["Ours.NoDomain", wrong]);
        var rule = new ClaimRule(provider.Name, provider.Site(), claim, [.. values.Distinct()], Group);
        // Without its tenant, acct can admit more people than tid did. So the administrator must choose it.
        if (claim == "tid" && ClaimAdvice.InPlaceOf(rule) is not null)
            return (null, T["Ours.NoTenant"]);
        rule = ClaimAdvice.InPlaceOf(rule) ?? rule;
        return rule.Value.Length - BoardLimits.MaxValue is > 0 and var excess ? (null, T["Ours.TooLong", excess]) : (rule, null);
    }

    private static bool IsDomain(string text) => text.Contains('.') && Uri.CheckHostName(text) == UriHostNameType.Dns;
}
