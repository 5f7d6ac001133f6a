using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Posting;

/// <summary>Reads topics through the API of every board behind a load balancer.</summary>
public static class TopicReading
{
    /// <summary>After this many new sessions without a new node, all nodes are known.</summary>
    private const int SessionsWithoutNews = 6;

    private const int PageSize = 100,
        Attempts = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <returns>The posts of each node.</returns>
    /// <exception cref="HttpRequestException">A board did not answer.</exception>
    public static async Task<IReadOnlyDictionary<string, IReadOnlyCollection<StoredPost>>> ReadAsync(
        string url,
        string token,
        Guid topic,
        CancellationToken cancel
    ) => (await ReadAsync(url, token, [topic], cancel)).ToDictionary(n => n.Key, n => (IReadOnlyCollection<StoredPost>)n.Value[topic]);

    /// <param name="topics">At least one.</param>
    /// <returns>The posts of each node and topic. A topic that a node does not show has none.</returns>
    /// <exception cref="HttpRequestException">A board did not answer.</exception>
    public static async Task<Dictionary<string, IReadOnlyDictionary<Guid, StoredPost[]>>> ReadAsync(
        string url,
        string token,
        IReadOnlyCollection<Guid> topics,
        CancellationToken cancel
    )
    {
        var nodes = new Dictionary<string, IReadOnlyDictionary<Guid, StoredPost[]>>();
        var withoutNews = 0;
        while (withoutNews < SessionsWithoutNews)
        {
            // The load balancer's cookie keeps a session on one node.
            using var browser = new Browser(url, PostingClient.Timeout);
            browser.Http.DefaultRequestHeaders.Authorization = new("Bearer", token);
            if (await PostsAsync(browser.Http, topics, nodes.Keys, cancel) is { } read)
                (nodes[read.Node], withoutNews) = (read.Topics, 0);
            else
                withoutNews++;
        }
        return nodes.Count > 0 ? nodes : throw new HttpRequestException("The load balancer keeps no session on one node.");
    }

    /// <param name="http">A client of one node.</param>
    /// <exception cref="HttpRequestException">The board did not answer.</exception>
    public static async Task<StoredPost[]> OfBoardAsync(HttpClient http, Guid topic, CancellationToken cancel) =>
        (await PostsAsync(http, [topic], [], cancel))?.Topics[topic] ?? throw new HttpRequestException("Several nodes have answered.");

    /// <returns>Null if the node is known, or if another one answered in between.</returns>
    private static async Task<(string Node, IReadOnlyDictionary<Guid, StoredPost[]> Topics)?> PostsAsync(
        HttpClient http,
        IReadOnlyCollection<Guid> topics,
        IReadOnlyCollection<string> known,
        CancellationToken cancel
    )
    {
        var read = new Dictionary<Guid, StoredPost[]>();
        string? node = null;
        foreach (var topic in topics)
        {
            var posts = new List<StoredPost>();
            for (var next = ""; next is not null; )
            {
                var after = next.Length > 0 ? "&after=" + Uri.EscapeDataString(next) : "";
                using var answer = await GetAsync(http, $"/api/v1/topics/{topic}/posts?limit={PageSize}{after}", cancel);
                if (answer.StatusCode != HttpStatusCode.NotFound)
                    answer.EnsureSuccessStatusCode();
                var from = NodeHeader.Of(answer) ?? throw new HttpRequestException("The answer of the API names no node.");
                node ??= from;
                if (node != from || known.Contains(node))
                    return null;
                if (answer.StatusCode == HttpStatusCode.NotFound)
                    break;
                var page = (await answer.Content.ReadFromJsonAsync<JsonNode>(cancel))!;
                posts.AddRange(page["items"]!.AsArray().Select(post => PostOf(post!)));
                next = (string?)page["next"];
            }
            read[topic] = [.. posts];
        }
        return (node!, read);
    }

    /// <summary>A node answers with 503 while it waits for a new topic.</summary>
    private static async Task<HttpResponseMessage> GetAsync(HttpClient http, string path, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path);
            request.Headers.AcceptEncoding.ParseAdd("identity");
            var answer = await http.SendAsync(request, cancel);
            if (answer.StatusCode != HttpStatusCode.ServiceUnavailable || attempt == Attempts)
                return answer;
            answer.Dispose();
            await Task.Delay(Pause, cancel);
        }
    }

    private static StoredPost PostOf(JsonNode post) =>
        new(Guid.Parse((string)post["id"]!), (string)post["body"]!, null)
        {
            IsChanged = (post["editedAt"] ?? post["movedTo"]) is not null || (bool?)post["deleted"] == true,
        };
}
