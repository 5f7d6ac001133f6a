using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>A webhook request that a receiver got.</summary>
public sealed record Delivery(string Path, string Id, string Timestamp, string Signature, string Body, DateTimeOffset At)
{
    public JsonElement Json => JsonSerializer.Deserialize<JsonElement>(Body);

    public string Type => Json.GetProperty("type").GetString()!;

    public JsonElement Data => Json.GetProperty("data");

    /// <summary>True if one of the signatures was made with this secret.</summary>
    public bool IsSignedBy(string secret) =>
        Signature
            .Split(' ')
            .Contains(
                "v1,"
                    + Convert.ToBase64String(
                        HMACSHA256.HashData(
                            Convert.FromBase64String(secret["whsec_".Length..]),
                            Encoding.UTF8.GetBytes($"{Id}.{Timestamp}.{Body}")
                        )
                    )
            );
}

/// <summary>A real webhook receiver on the loopback.</summary>
public sealed class WebhookReceiver : IAsyncDisposable
{
    private readonly WebApplication _app;

    private WebhookReceiver(WebApplication app, string url) => (_app, Url) = (app, url);

    public string Url { get; }

    public ConcurrentQueue<Delivery> Deliveries { get; } = new();

    /// <summary>How it responds. By default with 204.</summary>
    public Func<HttpContext, Delivery, Task> Answer { get; set; } =
        (context, _) =>
        {
            context.Response.StatusCode = 204;
            return Task.CompletedTask;
        };

    public static async Task<WebhookReceiver> StartAsync()
    {
        var (app, url) = LocalApp.Make();
        var receiver = new WebhookReceiver(app, url);
        app.Run(async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            var delivery = new Delivery(
                context.Request.Path,
                context.Request.Headers["webhook-id"].ToString(),
                context.Request.Headers["webhook-timestamp"].ToString(),
                context.Request.Headers["webhook-signature"].ToString(),
                await reader.ReadToEndAsync(),
                DateTimeOffset.UtcNow
            );
            receiver.Deliveries.Enqueue(delivery);
            await receiver.Answer(context, delivery);
        });
        await app.StartAsync();
        return receiver;
    }

    /// <summary>Waits until it has this number of deliveries.</summary>
    public Task WaitAsync(int count) =>
        Wait.UntilAsync(() => Task.FromResult(Deliveries.Count >= count), $"{count} deliveries (there are {Deliveries.Count})");

    public async ValueTask DisposeAsync()
    {
        await LocalApp.EndAsync(_app);
    }
}
