using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Connect.Node.Settings;
using MailKit.Security;

namespace Connect.Node.Mail;

/// <summary>The OAuth provider gives no access token. The message has its reason, and no secret.</summary>
public sealed class TokenRefusedException(string message) : AuthenticationException(message);

/// <summary>Gets the access tokens of one OAuth client (RFC 6749, 4.4 and 6), and keeps each while it is valid.</summary>
internal sealed class AccessTokens(string url, string clientId, string clientSecret, string refreshToken, string scope)
{
    /// <summary>A process has two accounts. Further ones are from trials of settings.</summary>
    private const int MaxClients = 32;

    /// <summary>In bytes, and in characters.</summary>
    private const int MaxAnswer = 64 << 10,
        MaxReason = 300;

    /// <summary>Microsoft requires a scope with client credentials, and Exchange Online has only this one.</summary>
    private const string MicrosoftHost = "login.microsoftonline.com",
        MicrosoftScope = "https://outlook.office365.com/.default";

    /// <summary>The lifetime in seconds if the provider names none, and the longest that is believed.</summary>
    private const int UsualSeconds = 300,
        MaxSeconds = 24 * 3600;

    /// <summary>The part of its lifetime for which a token is used.</summary>
    private const double UsedShare = 0.8;

    private static readonly ConcurrentDictionary<(string, string, string, string, string), AccessTokens> Clients = new();

    private static readonly HttpClient Http = new(
        new SocketsHttpHandler
        {
            AllowAutoRedirect = false, // the secrets must not go anywhere else
            UseCookies = false,
            UseProxy = false,
            PooledConnectionLifetime = TimeSpan.FromMinutes(1),
        }.WrapSocketErrors()
    )
    {
        Timeout = TimeSpan.FromSeconds(15),
        MaxResponseContentBufferSize = MaxAnswer,
    };

    private readonly Lock _gate = new();
    private Task<Token>? _token;

    /// <summary>A refresh token that the provider has sent to replace the one in the settings.</summary>
    private string? _rotated;

    /// <summary>The rest of the refresh token's lifetime; null if the provider named no end, or replaced the token.</summary>
    public TimeSpan? RefreshTokenLasts { get; private set; }

    private string Host => new Uri(url).Host;

    public static AccessTokens Of(IMailAccount a)
    {
        if (Clients.Count > MaxClients)
            Clients.Clear();
        return Clients.GetOrAdd((a.TokenUrl, a.ClientId, a.ClientSecret, a.RefreshToken, a.Scope), key =>
            new(key.Item1, key.Item2, key.Item3, key.Item4, key.Item5)
        );
    }

    /// <summary>Callers share one request, because a provider can accept a refresh token only once.</summary>
    public async Task<string> GetAsync(CancellationToken cancel)
    {
        Task<Token> token;
        lock (_gate)
        {
            if (_token is null || (_token.IsCompleted && !(_token.IsCompletedSuccessfully && _token.Result.IsValid)))
                _token = RenewAsync();
            token = _token;
        }
        return (await token.WaitAsync(cancel)).Value;
    }

    public void Expire()
    {
        lock (_gate)
            if (_token is { IsCompleted: true })
                _token = null;
    }

    private async Task<Token> RenewAsync()
    {
        try
        {
            return await RequestAsync(_rotated ?? refreshToken);
        }
        catch (TokenRefusedException) when (_rotated is not null)
        {
            _rotated = null;
            return await RequestAsync(refreshToken);
        }
    }

    private async Task<Token> RequestAsync(string refresh)
    {
        var began = Stopwatch.GetTimestamp();
        var fields = new Dictionary<string, string>
        {
            ["grant_type"] = refresh.Length > 0 ? "refresh_token" : "client_credentials",
            ["client_id"] = clientId,
            ["client_secret"] = clientSecret,
            ["refresh_token"] = refresh,
            ["scope"] = scope.Length == 0 && refresh.Length == 0 && Host == MicrosoftHost ? MicrosoftScope : scope,
        };
        var (status, answer) = await PostAsync(fields.Where(field => field.Value.Length > 0));
        if (status is >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests)
            throw new IOException($"{Host} gives no access token at the moment: status {(int)status}");
        if (status != HttpStatusCode.OK || TextIn(answer, "access_token") is not { Length: > 0 } value)
        {
            var reason = $"status {(int)status} {TextIn(answer, "error")} {TextIn(answer, "error_description")}";
            foreach (var secret in new[] { clientSecret, refresh }.Where(text => text.Length > 0))
                reason = reason.Replace(secret, "…", StringComparison.Ordinal);
            reason = string.Concat(reason.TakeWhile(c => !char.IsControl(c)).Take(MaxReason));
            throw new TokenRefusedException($"{Host} gives no access token: {reason.Trim()}");
        }
        if (refresh.Length > 0 && TextIn(answer, "refresh_token") is { Length: > 0 } next && next != refresh)
            _rotated = next;
        if (refresh.Length > 0 && _rotated is null && int.TryParse(TextIn(answer, "refresh_token_expires_in"), out var left) && left > 0)
            RefreshTokenLasts = TimeSpan.FromSeconds(left);
        var seconds = int.TryParse(TextIn(answer, "expires_in"), out var given) ? Math.Min(given, MaxSeconds) : UsualSeconds;
        return new(value, began, TimeSpan.FromSeconds(seconds * UsedShare));
    }

    private async Task<(HttpStatusCode Status, JsonElement Answer)> PostAsync(IEnumerable<KeyValuePair<string, string>> fields)
    {
        try
        {
            using var form = new FormUrlEncodedContent(fields);
            using var response = await Http.PostAsync(url, form);
            return (response.StatusCode, Parse(await response.Content.ReadAsByteArrayAsync()));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            throw new IOException($"{Host} cannot be reached for an access token: {e.Message}", e);
        }
    }

    private static JsonElement Parse(byte[] json)
    {
        try
        {
            return JsonSerializer.Deserialize<JsonElement>(json);
        }
        catch (JsonException)
        {
            return default;
        }
    }

    /// <summary>Some providers write numbers as strings.</summary>
    private static string TextIn(JsonElement answer, string name) =>
        answer.ValueKind == JsonValueKind.Object && answer.TryGetProperty(name, out var value) ? value.ToString() : "";

    private sealed record Token(string Value, long Began, TimeSpan Lifetime)
    {
        public bool IsValid => Stopwatch.GetElapsedTime(Began) < Lifetime;
    }
}
