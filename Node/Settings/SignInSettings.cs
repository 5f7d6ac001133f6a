namespace Connect.Node.Settings;

/// <summary>Another site with which people can sign in.</summary>
public sealed class SignInSettings
{
    /// <summary>The protocols: OpenID Connect, and the versions of OAuth that these sites have.</summary>
    public const string Oidc = "oidc",
        Facebook = "facebook",
        GitHub = "github",
        Discord = "discord";

    /// <summary>In characters. More do not fit on a button.</summary>
    public const int MaxTitle = 40;

    /// <summary>1 to 32 of a-z, 0-9 and '-'. It is part of the address to which the site returns people:
    /// <c>/signin/callback/NAME</c>.</summary>
    public string Name { get; set; } = "";

    /// <summary>The text on the button, at most 40 characters; the name by default.</summary>
    public string Title { get; set; } = "";

    /// <summary>The protocol: <see cref="Oidc"/>, the default, <see cref="Facebook"/>, <see cref="GitHub"/> or
    /// <see cref="Discord"/>.</summary>
    public string Kind { get; set; } = Oidc;

    /// <summary>The issuer for OpenID Connect: an https address, or http on this machine. Usually empty for other kinds; otherwise the
    /// beginning of their <see cref="OAuthEndpoints"/>, for GitHub Enterprise, a proxy or a test.</summary>
    public string Authority { get; set; } = "";

    public string ClientId { get; set; } = "";

    /// <summary>A file with the client's secret. Only its owner may read it.</summary>
    public string ClientSecretFile { get; set; } = "";

    /// <summary>The client's secret, also if it comes from <see cref="ClientSecretFile"/>. It is not accepted from a settings
    /// file.</summary>
    public string ClientSecret { get; set; } = "";

    /// <summary>The requested scopes. By default <c>openid</c> and <c>profile</c>; for other kinds only the public profile.</summary>
    public string[] Scopes { get; set; } = [];

    /// <summary>If the authority names another issuer than itself, it does not get the linked accounts of that issuer. With null, it keeps
    /// those that were linked under its own name, and those of <see cref="EarlierProviders"/>, because earlier releases stored links by
    /// issuer. Each new authority in the settings of the ring gets true.</summary>
    public bool? SeparateLinks { get; set; }

    /// <summary>See <see cref="FormerSites"/>. Empty for a node's own provider.</summary>
    internal (long Until, string Site)[] Former { get; set; } = [];

    public string ShownAs => Title.Length > 0 ? Title : Name;

    public bool IsSameAs(SignInSettings other) =>
        (Name, Title, Kind, Authority) == (other.Name, other.Title, other.Kind, other.Authority)
        && (ClientId, ClientSecret, SeparateLinks) == (other.ClientId, other.ClientSecret, other.SeparateLinks)
        && Scopes.SequenceEqual(other.Scopes)
        && Former.SequenceEqual(other.Former);

    /// <summary>False if the provider had another site at that time, so that the link signs nobody in.</summary>
    public bool KeepsLinkFrom(DateTimeOffset linked) =>
        SeparateLinks != true
        || Array.Find(Former, site => linked.ToUnixTimeMilliseconds() < site.Until).Site is not { } then
        || then == Site();

    /// <summary>Who identifies people: the authority, or the usual site of this kind. It has no slash at the end.</summary>
    public string Site() => SiteOf(Kind, Authority);

    /// <inheritdoc cref="Site"/>
    public static string SiteOf(string? kind, string? authority) =>
        kind switch
        {
            _ when Uri.TryCreate(authority, UriKind.Absolute, out var url) => url.AbsoluteUri.TrimEnd('/'),
            Facebook => "https://www.facebook.com",
            GitHub => "https://github.com",
            Discord => "https://discord.com",
            _ => "",
        };

    /// <summary>The text under which links to people of an issuer are stored. Any authority can claim any issuer.</summary>
    public string LinksOf(string issuer) => SeparateLinks != false && issuer.TrimEnd('/') != Site() ? OwnLinksOf(issuer) : issuer;

    /// <summary>The same text, if no other authority may share these links.</summary>
    public string OwnLinksOf(string issuer) => $"{Site()}\n{issuer}";

    /// <summary>Describes invalid values, for an operator.</summary>
    /// <param name="where">The path of these settings, like <c>web:signIn:0</c>.</param>
    public IEnumerable<string> Faults(string where)
    {
        if (!NodeSettings.IsName(Name))
            yield return $"{where}:name must be 1 to 32 characters: a-z, 0-9 and '-'";
        if (Title.Length > MaxTitle)
            yield return $"{where}:title can have at most {MaxTitle} characters";
        if (Kind is not (Oidc or Facebook or GitHub or Discord))
            yield return $"{where}:kind must be oidc, facebook, github or discord";
        if (ClientId.Length == 0)
            yield return $"{where}:clientId is missing";
        if (ClientSecret.Length == 0 && ClientSecretFile.Length == 0)
            yield return $"{where} has no secret. Name a file in {where}:clientSecretFile";
        if ((Kind == Oidc || Authority.Length > 0) && !IsSecure(Authority))
            yield return $"{where}:authority must be an https address (http is allowed only on this machine), because it identifies users";
    }

    /// <summary>Whether a text is an https address, or an http address on this machine.</summary>
    public static bool IsSecure(string address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var url)
        && (url.Scheme == Uri.UriSchemeHttps || (url.Scheme == Uri.UriSchemeHttp && url.IsLoopback));
}
