namespace Connect.Node.Settings;

/// <summary>The addresses of a sign-in provider that has its own version of OAuth, and so publishes no description.</summary>
public sealed record OAuthEndpoints(string Authorization, string Token, string Profile)
{
    private const string FacebookVersion = "v23.0";

    /// <summary>All are below the authority, if the provider has one.</summary>
    public static OAuthEndpoints Of(SignInSettings provider)
    {
        var (site, isUsual) = (provider.Site(), provider.Authority.Length == 0);
        return provider.Kind switch
        {
            SignInSettings.GitHub => new(
                $"{site}/login/oauth/authorize",
                $"{site}/login/oauth/access_token",
                site == "https://github.com" ? "https://api.github.com/user" : $"{site}/api/v3/user"
            ),
            SignInSettings.Discord => new($"{site}/api/oauth2/authorize", $"{site}/api/oauth2/token", $"{site}/api/users/@me"),
            _ when isUsual => OfFacebook($"{site}/{FacebookVersion}", $"https://graph.facebook.com/{FacebookVersion}"),
            _ => OfFacebook(site, site),
        };
    }

    private static OAuthEndpoints OfFacebook(string site, string graph) =>
        new($"{site}/dialog/oauth", $"{graph}/oauth/access_token", $"{graph}/me");
}
