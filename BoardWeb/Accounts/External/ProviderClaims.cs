using System.Buffers.Text;
using System.Security.Claims;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.Node.Decisions;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;

namespace Connect.BoardWeb.Accounts.External;

/// <summary>Asks an OpenID Connect provider for the claims that the <see cref="ProviderRules"/> need, and keeps only the results.</summary>
internal static class ProviderClaims
{
    /// <summary>Keys in the state of a sign-in: the rule that an administrator tries, the claims that did not meet it, and the name of
    /// the one that it reads, if they lack it.</summary>
    public const string Trial = "trial",
        Received = "received",
        Lacking = "lacking";

    /// <summary>In characters, so that the cookie stays small.</summary>
    private const int MaxReceived = 1000,
        MaxReceivedValue = 200;

    /// <summary>They describe the token, not the person.</summary>
    private static readonly string[] OfToken = ["iss", "aud", "exp", "iat", "nbf", "nonce", "at_hash", "auth_time", "jti", "sid", "azp"];

    private static readonly string[] OfName = ["preferred_username", "nickname", "name"];

    /// <summary>Many providers send a claim only with the scope of the same name, and Google sends <c>hd</c> only with <c>email</c>.
    /// Scopes from the settings are not changed.</summary>
    public static async Task AskAsync(RedirectContext context, SignInSettings entry)
    {
        if (entry.Scopes.Length > 0 || RulesOf(context.HttpContext, context.Properties, entry) is not [_, ..] rules)
            return;
        var site = await context.Options.ConfigurationManager!.GetConfigurationAsync(context.HttpContext.RequestAborted);
        var more = rules.Select(rule => rule.Source).Where(site.ScopesSupported.Contains);
        if (rules.Exists(rule => rule.Source is "email" or "hd"))
            more = more.Append("email");
        context.ProtocolMessage.Scope = string.Join(' ', context.Options.Scope.Union(more));
    }

    /// <summary>Adds to an identity whether the person meets each rule of this provider.</summary>
    /// <exception cref="HttpRequestException">The provider did not give its claims. That says nothing about the person.</exception>
    public static async Task<ExternalIdentity> JudgeAsync(
        ExternalIdentity who,
        TokenValidatedContext context,
        SignInSettings entry,
        Lazy<Task<JsonElement?>> userInfo
    )
    {
        if (RulesOf(context.HttpContext, context.Properties!, entry) is not [_, ..] rules)
            return who;
        List<JsonElement> sources = [PayloadOf(context.TokenEndpointResponse!.IdToken)];
        // Google can be behind any site. A new rule for a domain would admit its private accounts.
        if (TrialOf(context.Properties) is { Claim: "" } domain && sources[0].TryGetProperty("hd", out _))
        {
            context.Properties!.Items[Trial] = (domain with { Claim = "hd" }).Value;
            rules = RulesOf(context.HttpContext, context.Properties, entry);
        }
        if (rules.Exists(rule => rule.IsMetBy(sources[0]) is null) && await userInfo.Value is { } more)
            sources.Add(more);
        var withheld = rules.FindAll(rule => IsMet(rule) is null && sources.Exists(rule.IsWithheldIn));
        var results = rules.Except(withheld).ToDictionary(rule => rule.Key, rule => IsMet(rule) ?? false);
        if (TrialOf(context.Properties) is { } tried && !results.GetValueOrDefault(tried.Key))
        {
            context.Properties!.Items[Received] = Described(sources);
            if (!sources.Exists(tried.CanReadIn))
                context.Properties.Items[Lacking] = tried.Source;
        }
        return who with { Results = results, Withheld = withheld.ConvertAll(rule => rule.Key) };

        bool? IsMet(ClaimRule rule) => rule.IsMetBy(sources[0]) ?? rule.IsMetBy(sources[^1]);
    }

    /// <summary>The person's names, the preferred one first. They are only suggestions, so a failure stops no sign-in.</summary>
    public static async Task<IEnumerable<string?>> NamesAsync(ClaimsPrincipal token, Lazy<Task<JsonElement?>> userInfo)
    {
        if (Array.Exists(OfName, name => token.FindFirstValue(name) is { Length: > 0 }))
            return OfName.Select(token.FindFirstValue);
        try
        {
            return await userInfo.Value is { } claims ? OfName.Select(name => claims.GetString(name)) : [];
        }
        catch (Exception e) when (SignInErrors.IsUnavailable(e))
        {
            return [];
        }
    }

    public static ClaimRule? TrialOf(AuthenticationProperties? state) => ClaimRule.Parse(state?.GetString(Trial));

    private static List<ClaimRule> RulesOf(HttpContext http, AuthenticationProperties state, SignInSettings entry)
    {
        var stored = http.RequestServices.GetRequiredService<BoardSettingsReader>().Current.Providers.All;
        return [.. stored.Append(TrialOf(state)).OfType<ClaimRule>().Where(rule => rule.IsFor(entry)).DistinctBy(rule => rule.Key)];
    }

    /// <summary>Null if the provider has no such endpoint (OpenID Connect Core, 5.3).</summary>
    public static async Task<JsonElement?> UserInfoAsync(TokenValidatedContext context, string subject)
    {
        var cancel = context.HttpContext.RequestAborted;
        var site = await context.Options.ConfigurationManager!.GetConfigurationAsync(cancel);
        if (!SignInSettings.IsSecure(site.UserInfoEndpoint ?? ""))
            return null;
        using var request = new HttpRequestMessage(HttpMethod.Get, site.UserInfoEndpoint);
        request.Headers.Authorization = new("Bearer", context.TokenEndpointResponse!.AccessToken);
        using var answer = await context.Options.Backchannel.SendAsync(request, cancel);
        var text = await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancel);
        try
        {
            var claims = answer.Content.Headers.ContentType?.MediaType == "application/jwt" ? PayloadOf(text) : JsonElement.Parse(text);
            return claims.ValueKind == JsonValueKind.Object && claims.GetString("sub") == subject
                ? claims
                : throw new HttpRequestException("Its UserInfo is not about the person who signed in.");
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new HttpRequestException("Its UserInfo cannot be read.", e);
        }
    }

    private static JsonElement PayloadOf(string token) =>
        JsonElement.Parse(Base64Url.DecodeFromChars(token.Split('.').ElementAtOrDefault(1)));

    private static string Described(List<JsonElement> sources)
    {
        var claims = sources.SelectMany(source => source.EnumerateObject()).ExceptBy(OfToken, claim => claim.Name);
        var lines = claims.Select(claim => $"{claim.Name} = {UserText.Cut(claim.Value.GetRawText(), MaxReceivedValue)}");
        return UserText.Cut(string.Join("; ", lines), MaxReceived);
    }
}
