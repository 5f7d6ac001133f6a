using System.Security.Claims;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Accounts.External;

/// <summary>
/// The identity of a user at another site. Only a hash and a suggested name are used; no address, token or picture is stored.
/// </summary>
/// <param name="Provider">The name of the site in the settings.</param>
/// <param name="SubjectHash">SHA-256 of issuer and subject. It stays the same if the site is renamed in the settings, and changes with its
/// authority (<see cref="Node.Settings.SignInSettings.LinksOf"/>).</param>
/// <param name="ProposedName">A valid account name, or empty.</param>
public sealed record ExternalIdentity(string Provider, byte[] SubjectHash, string ProposedName)
{
    private const string ProviderClaim = "connect-provider",
        SubjectClaim = "connect-subject",
        NameClaim = "connect-name",
        ResultsClaim = "connect-results",
        WithheldClaim = "connect-withheld";

    /// <summary>Whether the person meets each rule of the provider, by <see cref="ClaimRule.Key"/>.</summary>
    public IReadOnlyDictionary<string, bool> Results { get; init; } = new Dictionary<string, bool>();

    /// <summary>The keys of the rules that have no result, because the provider has withheld their claim.</summary>
    public IReadOnlyList<string> Withheld { get; init; } = [];

    /// <summary>Null if the rule is for another provider, newer than this sign-in, or among <see cref="Withheld"/>.</summary>
    public bool? Meets(ClaimRule rule) => Results.TryGetValue(rule.Key, out var isMet) ? isMet : null;

    /// <param name="names">The names at the site, the preferred one first.</param>
    public static ExternalIdentity Of(string provider, string issuer, string subject, params IEnumerable<string?> names) =>
        new(provider, Node.Security.SubjectHash.Of(issuer, subject), names.Select(Propose).FirstOrDefault(n => n.Length > 0) ?? "");

    /// <summary>The identity for an encrypted cookie.</summary>
    public ClaimsPrincipal ToPrincipal() =>
        new(
            new ClaimsIdentity(
                [
                    new(ProviderClaim, Provider),
                    new(SubjectClaim, Convert.ToHexString(SubjectHash)),
                    new(NameClaim, ProposedName),
                    new(ResultsClaim, JsonSerializer.Serialize(Results)),
                    new(WithheldClaim, string.Join(' ', Withheld)),
                ],
                SignInProviders.Scheme
            )
        );

    public static ExternalIdentity? From(ClaimsPrincipal? principal) =>
        principal?.FindFirstValue(ProviderClaim) is { } provider && principal.FindFirstValue(SubjectClaim) is { } subject
            ? new(provider, Convert.FromHexString(subject), principal.FindFirstValue(NameClaim) ?? "")
            {
                Results = JsonSerializer.Deserialize<Dictionary<string, bool>>(principal.FindFirstValue(ResultsClaim) ?? "{}")!,
                Withheld = principal.FindFirstValue(WithheldClaim)?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [],
            }
            : null;

    /// <summary>
    /// The name without invalid characters, or an empty string. An email address is not suggested, because names are public.
    /// </summary>
    private static string Propose(string? name)
    {
        if (string.IsNullOrWhiteSpace(name) || name.Contains('@', StringComparison.Ordinal))
            return "";
        if (AccountName.Fault(name) is null)
            return name;
        var kept = string.Join(
            ' ',
            new string([.. name.Where(c => char.IsLetterOrDigit(c) || c is ' ' or '-' or '_' or '.')]).Split(
                ' ',
                StringSplitOptions.RemoveEmptyEntries
            )
        );
        kept = (kept.Length > AccountName.MaxLength ? kept[..AccountName.MaxLength] : kept).Trim(' ', '-', '_', '.');
        return AccountName.Fault(kept) is null ? kept : "";
    }
}
