using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node;

namespace Connect.LoadTests.Posting;

/// <summary>Posts as a careful client does. Every post has an idempotency key, and a failed request is repeated with the same key until the
/// post is acknowledged or <see cref="Timeout"/> is over. The ledger records each failed request.</summary>
public sealed class PostingClient(HttpClient http, Guid topic, Ledger ledger)
{
    /// <summary>The text of a post before its token.</summary>
    public const string BodyStart = "Measured: ";

    /// <summary>The time from the first request of a post until the client gives up. 30 s.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The time-out of one request. It is longer than the board waits for a second copy (2 s). 5 s.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);

    /// <summary>The pause between the requests of a post doubles up to this limit. The default of 500 ms suits short outages.</summary>
    public TimeSpan LongestPause { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>False if a failed request is not repeated. Its result then has the board's reason.</summary>
    public bool Repeats { get; init; } = true;

    /// <summary>The text of each post after its token. It must begin with a space.</summary>
    public string MoreText { get; init; } = "";

    /// <summary>A client without proxy, cookies or redirects. Without the load balancer's cookie, each request may go to any
    /// node.</summary>
    /// <param name="from">An address of this machine; null for any.</param>
    public static HttpClient Connect(string url, string token, IPAddress? from = null)
    {
        var http = new HttpClient(
            new SocketsHttpHandler
            {
                UseProxy = false,
                UseCookies = false,
                AllowAutoRedirect = false,
                MaxConnectionsPerServer = 1000,
                ConnectTimeout = TimeSpan.FromSeconds(2),
            }
                .From(from)
                .WrapSocketErrors()
        )
        {
            BaseAddress = new(url),
            Timeout = RequestTimeout,
        };
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        return http;
    }

    /// <param name="token">A unique word for the post's body.</param>
    public async Task<Response> PostAsync(string token)
    {
        var key = Guid.NewGuid().ToString("N");
        var deadline = Clock.After(Clock.Now, Timeout);
        var pause = FirstPause;
        for (var attempt = 1; ; attempt++)
        {
            var began = Clock.Now;
            var (response, node, reason) = await TryAsync(key, token, attempt);
            response = response with { Node = node };
            if (response.Outcome is Outcome.Ok or Outcome.Pending)
                return response;
            ledger.Add(new FailedAttempt(token, began, Clock.Now, response.Detail, node) { Reason = reason });
            if (!Repeats || response.Outcome == Outcome.Wrong || Clock.Now > deadline)
            {
                ledger.GiveUp(token);
                return Repeats || reason is null ? response : response with { Detail = $"{response.Detail}: {reason}" };
            }
            await Task.Delay(pause);
            pause = pause * 2 > LongestPause ? LongestPause : pause * 2;
        }
    }

    private static async Task<string?> ReasonOfAsync(HttpResponseMessage answer) =>
        answer.Content.Headers.ContentType?.MediaType == "application/problem+json"
            ? (string?)JsonNode.Parse(await answer.Content.ReadAsStringAsync())?["detail"]
            : null;

    private async Task<(Response Response, string? BoardNode, string? Reason)> TryAsync(string key, string token, int attempt)
    {
        string? node = null;
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"/api/v1/topics/{topic}/posts")
            {
                Content = JsonContent.Create(new { body = BodyStart + token + MoreText }),
            };
            request.Headers.Add("Idempotency-Key", key);
            using var answer = await http.SendAsync(request);
            node = NodeHeader.Of(answer);
            var status = (int)answer.StatusCode;
            if (answer.StatusCode is HttpStatusCode.Created or HttpStatusCode.Accepted)
            {
                var body = JsonNode.Parse(await answer.Content.ReadAsStringAsync());
                if (!Guid.TryParse((string?)body?["id"], out var id))
                    return (Response.Wrong("no id"), node, null);
                ledger.Add(
                    new Acknowledged(key, token, id, (string?)body["node"] ?? node ?? "", Clock.Now, status, attempt)
                    {
                        Copies = (int?)body["copies"],
                    }
                );
                return (status == 201 ? Response.Ok() : Response.Pending(), node, null);
            }
            return (Response.Unexpected(status), node, status == 429 ? null : await ReasonOfAsync(answer));
        }
        catch (OperationCanceledException)
        {
            return (Response.Fail("timeout"), node, null);
        }
        catch (HttpRequestException e)
        {
            return (Response.Fail(e.HttpRequestError.ToString()), node, null);
        }
        catch (Exception e) when (e is System.Text.Json.JsonException or InvalidOperationException)
        {
            return (Response.Wrong("body"), node, null);
        }
    }
}
