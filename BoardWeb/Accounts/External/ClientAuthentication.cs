using System.Net;
using System.Text;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Accounts.External;

/// <summary>
/// Sends the client secret in the way that an issuer accepts: in the form, as the framework does, or as HTTP Basic (RFC 6749, 2.3.1). The
/// issuer's configuration decides the first attempt. It cannot say how this client is registered, so the other way follows a refusal.
/// </summary>
internal sealed class ClientAuthentication(OpenIdConnectOptions options) : DelegatingHandler
{
    private const string SecretField = "client_secret";

    /// <summary>Errors of status 400 that issuers use if they do not find the secret. The standard one is 401.</summary>
    private static readonly string[] Refusals = ["invalid_client", "unauthorized_client", "invalid_request"];

    /// <summary>The way of the last accepted request.</summary>
    private volatile Way _accepted;

    private enum Way
    {
        Unknown,
        Form,
        Basic,
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.Content is not FormUrlEncodedContent content)
            return await base.SendAsync(request, cancellationToken);
        var form = QueryHelpers.ParseQuery(await content.ReadAsStringAsync(cancellationToken)).ToDictionary(f => f.Key, f => $"{f.Value}");
        var first = _accepted == Way.Unknown ? await AnnouncedAsync(cancellationToken) : _accepted;
        var answer = await SendAsync(request, form, first, cancellationToken);
        if (!await RefusesClientAsync(answer, cancellationToken))
            return answer;
        var second = await SendAsync(request, form, first == Way.Form ? Way.Basic : Way.Form, cancellationToken);
        // If both fail, the first answer has the better reason.
        var (kept, dropped) = await RefusesClientAsync(second, cancellationToken) ? (answer, second) : (second, answer);
        dropped.Dispose();
        return kept;
    }

    private static async Task<bool> RefusesClientAsync(HttpResponseMessage answer, CancellationToken cancel)
    {
        if (answer.StatusCode != HttpStatusCode.BadRequest)
            return answer.StatusCode == HttpStatusCode.Unauthorized;
        await answer.Content.LoadIntoBufferAsync(SignInProviders.MaxAnswer, cancel);
        var text = await answer.Content.ReadAsStringAsync(cancel);
        return Array.Exists(Refusals, error => text.Contains($"\"{error}\"", StringComparison.Ordinal));
    }

    private async Task<Way> AnnouncedAsync(CancellationToken cancel)
    {
        var ways = (await options.ConfigurationManager!.GetConfigurationAsync(cancel)).TokenEndpointAuthMethodsSupported;
        return ways.Contains("client_secret_basic") && !ways.Contains("client_secret_post") ? Way.Basic : Way.Form;
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage original,
        Dictionary<string, string> form,
        Way way,
        CancellationToken cancel
    )
    {
        using var request = new HttpRequestMessage(original.Method, original.RequestUri);
        foreach (var (name, values) in original.Headers)
            request.Headers.TryAddWithoutValidation(name, values);
        request.Content = new FormUrlEncodedContent(form.Where(field => way == Way.Form || field.Key != SecretField));
        if (way == Way.Basic)
        {
            var credentials = $"{Uri.EscapeDataString(options.ClientId!)}:{Uri.EscapeDataString(options.ClientSecret!)}";
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.ASCII.GetBytes(credentials)));
        }
        var answer = await base.SendAsync(request, cancel);
        if (answer.IsSuccessStatusCode)
            _accepted = way;
        return answer;
    }
}
