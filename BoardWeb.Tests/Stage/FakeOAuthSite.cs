using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>A fake of the endpoints that a sign-in needs at GitHub (with the paths of its Enterprise Server) and at Discord.</summary>
public sealed class FakeOAuthSite : IAsyncDisposable
{
    public const string Client = "332211009988776655",
        Secret = "a-secret-of-an-oauth-app";

    private readonly WebApplication _app;
    private readonly ConcurrentDictionary<string, (string Redirect, long Id, string Name)> _codes = new();
    private readonly ConcurrentDictionary<string, (long Id, string Name)> _tokens = new();

    private FakeOAuthSite(WebApplication app, string url) => (_app, Url) = (app, url);

    public string Url { get; }

    public (long Id, string Name) Person { get; set; } = (1, "nobody");

    /// <summary>The secret that it expects.</summary>
    public string ClientSecret { get; set; } = Secret;

    /// <summary>All secrets that it was sent.</summary>
    public ConcurrentQueue<string> Secrets { get; } = new();

    public static async Task<FakeOAuthSite> StartAsync()
    {
        var (app, url) = LocalApp.Make();
        var site = new FakeOAuthSite(app, url);
        app.MapGet("/login/oauth/authorize", (HttpRequest request) => site.Authorize(request, scope: ""));
        app.MapPost("/login/oauth/access_token", site.GitHubTokenAsync);
        app.MapGet("/api/v3/user", site.GitHubUser);
        app.MapGet("/api/oauth2/authorize", (HttpRequest request) => site.Authorize(request, scope: "identify"));
        app.MapPost("/api/oauth2/token", site.DiscordTokenAsync);
        app.MapGet("/api/users/@me", site.DiscordUser);
        await app.StartAsync();
        return site;
    }

    public ValueTask DisposeAsync() => LocalApp.EndAsync(_app);

    private IResult Authorize(HttpRequest request, string scope)
    {
        if (request.Query["client_id"] != Client || request.Query["response_type"] != "code" || $"{request.Query["scope"]}" != scope)
            return Results.BadRequest();
        var (code, redirect) = (Guid.NewGuid().ToString("N"), $"{request.Query["redirect_uri"]}");
        _codes[code] = (redirect, Person.Id, Person.Name);
        var back = new Dictionary<string, string?> { ["code"] = code, ["state"] = request.Query["state"] };
        return Results.Redirect(QueryHelpers.AddQueryString(redirect, back));
    }

    /// <summary>GitHub sends errors with status 200, and JSON only on request.</summary>
    private async Task<IResult> GitHubTokenAsync(HttpRequest request)
    {
        var (isClient, token) = Redeem(await request.ReadFormAsync());
        var answer = token is null
            ? new Dictionary<string, string?> { ["error"] = isClient ? "bad_verification_code" : "incorrect_client_credentials" }
            : new()
            {
                ["access_token"] = token,
                ["token_type"] = "bearer",
                ["scope"] = "",
            };
        return $"{request.Headers.Accept}".Contains("application/json", StringComparison.Ordinal)
            ? Results.Json(answer)
            : Results.Text(QueryString.Create(answer).ToString()[1..], "application/x-www-form-urlencoded");
    }

    private async Task<IResult> DiscordTokenAsync(HttpRequest request)
    {
        var form = await request.ReadFormAsync();
        var (isClient, token) = Redeem(form);
        if (!isClient)
            return Results.Json(new { error = "invalid_client" }, statusCode: 401);
        if (token is null || form["grant_type"] != "authorization_code")
            return Results.Json(new { error = "invalid_grant" }, statusCode: 400);
        return Results.Json(
            new
            {
                access_token = token,
                token_type = "Bearer",
                expires_in = 604800,
                scope = "identify",
            }
        );
    }

    /// <summary>GitHub's ids are numbers. It refuses requests that name no program.</summary>
    private IResult GitHubUser(HttpRequest request) =>
        request.Headers.UserAgent.Count > 0 && PersonOf(request) is var (id, login)
            ? Results.Json(new { id, login })
            : Results.StatusCode(403);

    private IResult DiscordUser(HttpRequest request) =>
        PersonOf(request) is var (id, username) ? Results.Json(new { id = $"{id}", username }) : Results.StatusCode(401);

    private (long Id, string Name)? PersonOf(HttpRequest request) =>
        _tokens.TryGetValue($"{request.Headers.Authorization}".Split(' ')[^1], out var person) ? person : null;

    private (bool IsClient, string? Token) Redeem(IFormCollection form)
    {
        Secrets.Enqueue($"{form["client_secret"]}");
        if (form["client_id"] != Client || form["client_secret"] != ClientSecret)
            return (false, null);
        if (!_codes.TryRemove($"{form["code"]}", out var code) || code.Redirect != form["redirect_uri"])
            return (true, null);
        var token = Guid.NewGuid().ToString("N");
        _tokens[token] = (code.Id, code.Name);
        return (true, token);
    }
}
