using Connect.Node.Settings;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The fields of the form for a sign-in provider.</summary>
public sealed class ProviderForm
{
    public static readonly IReadOnlyList<string> Kinds =
    [
        SignInSettings.GitHub,
        SignInSettings.Discord,
        SignInSettings.Facebook,
        SignInSettings.Oidc,
    ];

    public string? Name { get; set; }

    public string? Kind { get; set; }

    public string? Title { get; set; }

    public string? Authority { get; set; }

    public string? ClientId { get; set; }

    /// <summary>Null keeps the stored one.</summary>
    public string? ClientSecret { get; set; }

    public static string GroupOf(string? name) => $"{RingSettings.SignIn}:{name}";

    /// <summary>The form for a provider, without its secret.</summary>
    public static ProviderForm Of(SignInSettings provider) =>
        new()
        {
            Name = provider.Name,
            Kind = provider.Kind,
            Title = provider.ShownAs,
            Authority = provider.Authority,
            ClientId = provider.ClientId,
        };

    /// <summary>The name of the site of a kind; null for OpenID Connect.</summary>
    public static string? BrandOf(string? kind) =>
        kind switch
        {
            SignInSettings.GitHub => "GitHub",
            SignInSettings.Discord => "Discord",
            SignInSettings.Facebook => "Facebook",
            _ => null,
        };

    /// <summary>Providers often show the address of their description instead of the authority.</summary>
    public void Tidy()
    {
        (Name, Title, ClientId, ClientSecret) = (Name?.Trim().ToLowerInvariant(), Title?.Trim(), ClientId?.Trim(), ClientSecret?.Trim());
        Authority = Authority?.Trim().Split("/.well-known/openid-configuration")[0];
        if (Authority?.Contains("://", StringComparison.Ordinal) == false)
            Authority = $"https://{Authority}";
    }

    public string Site() => SignInSettings.SiteOf(Kind, Authority);

    /// <param name="stored">The provider that the form changes; null for a new one.</param>
    public IEnumerable<string> Faults(SignInSettings? stored)
    {
        if (!NodeSettings.IsName(Name ?? ""))
            yield return T["Provider.NameFault"];
        if (Title?.Length > SignInSettings.MaxTitle)
            yield return T["Provider.TitleFault", SignInSettings.MaxTitle];
        if ((BrandOf(Kind) is null || Authority is not null) && !IsAuthority(Authority ?? ""))
            yield return T["Provider.AuthorityFault"];
        if (ClientId is null)
            yield return T["Provider.ClientIdFault"];
        if (ClientSecret is null && (stored?.Site(), stored?.ClientId) != (Site(), ClientId))
            yield return T["Provider.SecretFault"];
    }

    public Dictionary<string, string> Values()
    {
        var group = GroupOf(Name);
        var values = new Dictionary<string, string>
        {
            [$"{group}:kind"] = Kind ?? "",
            [$"{group}:title"] = Title ?? BrandOf(Kind) ?? "",
            [$"{group}:authority"] = Authority ?? "",
            [$"{group}:clientId"] = ClientId ?? "",
        };
        if (ClientSecret is not null)
            values[$"{group}:clientSecret"] = ClientSecret;
        return values;
    }

    /// <summary>It is logged, so it must have no password, and nothing that hides its host.</summary>
    private static bool IsAuthority(string text) => SignInSettings.IsSecure(text) && new Uri(text) is { UserInfo: "", Fragment: "" };
}
