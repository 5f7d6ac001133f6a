using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Microsoft.AspNetCore.Mvc;

namespace Connect.RingDaemon.Gossip;

/// <summary>Calls other daemons over HTTP. Every call has a deadline. If there is no valid answer, the result is null.</summary>
public sealed class MemberClient(HttpClient http, IClusterKeys keys, NodeSettings settings)
{
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    public async Task<T?> GetAsync<T>(string daemonUrl, string path, TimeSpan deadline, CancellationToken cancel)
        where T : class => (await SendAsync<T>(new(HttpMethod.Get, UrlOf(daemonUrl, path)), deadline, cancel)).Answer;

    public Task<ClockReport?> ClockAsync(string daemonUrl, TimeSpan deadline, CancellationToken cancel) =>
        GetAsync<ClockReport>(daemonUrl, "/v1/clock", deadline, cancel);

    public async Task<T?> PostAsync<T>(string daemonUrl, string path, object body, TimeSpan deadline, CancellationToken cancel)
        where T : class => (await OrderAsync<T>(daemonUrl, path, body, deadline, cancel)).Answer;

    /// <summary>As <see cref="PostAsync"/>, with the reason if the daemon refuses the call in its current state.</summary>
    public Task<(T? Answer, string? Refusal)> OrderAsync<T>(
        string daemonUrl,
        string path,
        object body,
        TimeSpan deadline,
        CancellationToken cancel
    )
        where T : class => SendAsync<T>(Post(daemonUrl, path, body), deadline, cancel);

    private Uri UrlOf(string daemonUrl, string path) => new(new Uri(settings.Reach(daemonUrl)), path);

    private HttpRequestMessage Post(string daemonUrl, string path, object body) =>
        new(HttpMethod.Post, UrlOf(daemonUrl, path)) { Content = JsonContent.Create(body, options: Json) };

    private async Task<(T? Answer, string? Refusal)> SendAsync<T>(HttpRequestMessage request, TimeSpan deadline, CancellationToken cancel)
        where T : class
    {
        using var _ = request;
        // An address with http by mistake must not make this node send the token unencrypted.
        if (request.RequestUri is { Scheme: "http", IsLoopback: false } && !settings.Daemon.AllowPlainHttp)
            return default;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(deadline);
        if (Requester.Current is { } name)
            request.Headers.Add(OperatorName.Header, name);
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", keys.Current.ApiToken);
        try
        {
            using var response = await http.SendAsync(request, timeout.Token);
            if (response.StatusCode == HttpStatusCode.Conflict)
                return (null, (await response.Content.ReadFromJsonAsync<ProblemDetails>(Json, timeout.Token))?.Detail);
            var answer = response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync<T>(Json, timeout.Token) : null;
            return (answer, null);
        }
        catch (Exception e)
            when (e is HttpRequestException or JsonException or IOException
                || (e is OperationCanceledException && !cancel.IsCancellationRequested)
            )
        {
            return default;
        }
    }
}
