using AspNet.Security.OAuth.Discord;
using AspNet.Security.OAuth.GitHub;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OAuth;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.Extensions.Options;

namespace Connect.BoardWeb.Accounts.External;

/// <summary>Gives the framework an authentication scheme for each provider, and replaces them when the settings change.</summary>
internal sealed class SignInSchemes(
    RequestDelegate next,
    NodeSettings settings,
    IAuthenticationSchemeProvider schemes,
    IOptionsMonitorCache<OpenIdConnectOptions> oidcOptions,
    IOptionsMonitorCache<OAuthOptions> oauthOptions,
    IOptionsMonitorCache<GitHubAuthenticationOptions> gitHubOptions,
    IOptionsMonitorCache<DiscordAuthenticationOptions> discordOptions
)
{
    private readonly Lock _gate = new();
    private volatile SignInSettings[] _registered = [];

    public Task InvokeAsync(HttpContext context)
    {
        if (_registered != settings.Web.SignIn)
            Register();
        return next(context);
    }

    private void Register()
    {
        lock (_gate)
        {
            var wanted = settings.Web.SignIn;
            if (_registered == wanted)
                return;
            foreach (var entry in _registered)
                schemes.RemoveScheme(SignInProvider.Of(entry).Scheme);
            oidcOptions.Clear();
            oauthOptions.Clear();
            gitHubOptions.Clear();
            discordOptions.Clear();
            foreach (var provider in wanted.Select(SignInProvider.Of))
            {
                var handler = provider.Kind switch
                {
                    SignInSettings.Oidc => typeof(OpenIdConnectHandler),
                    SignInSettings.GitHub => typeof(GitHubAuthenticationHandler),
                    SignInSettings.Discord => typeof(DiscordAuthenticationHandler),
                    _ => typeof(OAuthHandler<OAuthOptions>),
                };
                schemes.AddScheme(new(provider.Scheme, provider.Title, handler));
            }
            _registered = wanted;
        }
    }
}
