using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>Tries the settings of a sign-in provider from this node. Only a real sign-in proves that they are right.</summary>
public static class ProviderTrial
{
    /// <summary>A provider's description has a few thousand bytes.</summary>
    private const int MaxAnswer = 1 << 20;

    /// <summary>For each of up to three requests.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Reads the description of an OpenID Connect provider.</summary>
    /// <param name="callback">If set, it also redeems a code that does not exist. The error shows whether the client is known.</param>
    public static async Task<Trial> RunAsync(SignInSettings provider, string? callback, CancellationToken cancel)
    {
        var isOidc = provider.Kind == SignInSettings.Oidc;
        var url = isOidc ? $"{provider.Site()}/.well-known/openid-configuration" : OAuthEndpoints.Of(provider).Token;
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }.WrapSocketErrors())
        {
            Timeout = Timeout,
            MaxResponseContentBufferSize = MaxAnswer,
        };
        http.DefaultRequestHeaders.UserAgent.ParseAdd("Connect");
        http.DefaultRequestHeaders.Accept.ParseAdd("application/json");
        try
        {
            if (isOidc)
            {
                using var answer = await http.GetAsync(url, cancel);
                var description = await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonObject>(cancel);
                if (description?["authorization_endpoint"] is null)
                    return new($"{url} does not describe an OpenID Connect provider", TrialCause.NoProvider);
                url = $"{description["token_endpoint"]}";
            }
            if (callback is null || !SignInSettings.IsSecure(url))
                return Trial.Passed;
            // An issuer can take the secret only as HTTP Basic, whatever it announces.
            var isRefused =
                await RefusesAsync(http, url, provider, callback, asBasic: false, cancel)
                && (!isOidc || await RefusesAsync(http, url, provider, callback, asBasic: true, cancel));
            return isRefused
                ? new($"{url} does not accept the client {provider.ClientId} with this secret", TrialCause.Client)
                : Trial.Passed;
        }
        catch (Exception e)
            when (e is HttpRequestException or JsonException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            var hasAnswered = e is JsonException or HttpRequestException { StatusCode: not null };
            return new(
                $"{url} cannot be read: {e.Message.TrimEnd('.')}. Check the authority of {provider.Name}",
                hasAnswered ? TrialCause.NoProvider : TrialCause.Unreachable
            );
        }
    }

    private static async Task<bool> RefusesAsync(
        HttpClient http,
        string url,
        SignInSettings provider,
        string callback,
        bool asBasic,
        CancellationToken cancel
    )
    {
        var form = new Dictionary<string, string>
        {
            ["grant_type"] = "authorization_code",
            ["code"] = "test",
            ["redirect_uri"] = callback,
            ["client_id"] = provider.ClientId,
        };
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        var credentials = $"{Uri.EscapeDataString(provider.ClientId)}:{Uri.EscapeDataString(provider.ClientSecret)}";
        if (asBasic)
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.ASCII.GetBytes(credentials)));
        else
            form["client_secret"] = provider.ClientSecret;
        request.Content = new FormUrlEncodedContent(form);
        using var answer = await http.SendAsync(request, cancel);
        if (answer.StatusCode is HttpStatusCode.NotFound or >= HttpStatusCode.InternalServerError)
            answer.EnsureSuccessStatusCode();
        // GitHub has its own word, and sends errors with status 200.
        var text = await answer.Content.ReadAsStringAsync(cancel);
        return text.Contains("\"invalid_client\"", StringComparison.Ordinal)
            || text.Contains("\"incorrect_client_credentials\"", StringComparison.Ordinal);
    }
}
