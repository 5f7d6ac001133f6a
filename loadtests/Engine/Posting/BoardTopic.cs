using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace Connect.LoadTests.Posting;

/// <summary>A topic created for a measurement.</summary>
/// <param name="Id">The topic's id.</param>
/// <param name="FirstPost">The id of its first post.</param>
public sealed record BoardTopic(Guid Id, Guid FirstPost)
{
    /// <summary>Creates a topic in the channel <c>measurements</c>, and the channel if it is missing. Retries for a few seconds, because
    /// the ring may have just started.</summary>
    /// <exception cref="HttpRequestException">The board refused the request.</exception>
    public static async Task<BoardTopic> CreateAsync(HttpClient http, string title, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await TryAsync(http, title, cancel);
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
            {
                // A timeout would end the program without a message, like Ctrl-C.
                if (attempt == 10)
                    throw new HttpRequestException($"No topic after {attempt} attempts. {e.Message}", e);
                await Task.Delay(500, cancel);
            }
        }
    }

    private static async Task<BoardTopic> TryAsync(HttpClient http, string title, CancellationToken cancel)
    {
        using var channel = await http.PostAsJsonAsync("/api/v1/channels", new { slug = "measurements", title = "Measurements" }, cancel);
        if (channel.StatusCode == HttpStatusCode.Unauthorized)
            throw new HttpRequestException("The board does not accept the token. It must be a valid token of an administrator.");
        if (
            !channel.IsSuccessStatusCode
            && channel.StatusCode is not (HttpStatusCode.Conflict or HttpStatusCode.UnprocessableEntity or HttpStatusCode.BadRequest)
        )
            throw new HttpRequestException(
                $"The channel could not be created: {(int)channel.StatusCode} {await channel.Content.ReadAsStringAsync(cancel)}"
            );
        using var answer = await http.PostAsJsonAsync(
            "/api/v1/channels/measurements/topics",
            new { title, body = "Created by loadtests." },
            cancel
        );
        var text = await answer.Content.ReadAsStringAsync(cancel);
        if (!answer.IsSuccessStatusCode)
            throw new HttpRequestException($"The topic could not be created: {(int)answer.StatusCode} {text}");
        var body = JsonNode.Parse(text);
        return new(Guid.Parse((string)body!["id"]!), Guid.Parse((string)body["postId"]!));
    }
}
