using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>The posts of one ring's life, with their files, and the ledger of what the boards have answered.</summary>
internal sealed class DrillTopic(Guid id)
{
    /// <summary>For each node.</summary>
    private const int PostsPerSecond = 2,
        PostsPerFile = 5;

    private readonly Ledger _ledger = new();
    private readonly ConcurrentDictionary<string, (string Address, string Text)> _filesByToken = new();

    /// <summary>With status 201 or 202, in the order of the answers.</summary>
    public IReadOnlyCollection<Acknowledged> Posts => _ledger.Acknowledged;

    public int Files => Posts.Count(post => _filesByToken.ContainsKey(post.Token));

    public static async Task<DrillTopic> CreateAsync(TestRing ring)
    {
        var topic = new { title = "A drill", body = LedgerJudge.NewToken() };
        return new((Guid)(await ring.AcknowledgedAsync(ring.Balancer, "/api/v1/channels/general/topics", topic))["id"]!);
    }

    /// <summary>Posts directly on each node, so that both sides of a partition get posts.</summary>
    public Task PostAsync(RingUnderTest ring, CancellationToken stop) =>
        Task.WhenAll(
            ring.Nodes.Select(async node =>
            {
                using var http = PostingClient.Connect(node.Settings.Web.Url, ring.BoardToken);
                using var ending = stop.Register(http.CancelPendingRequests);
                using var pace = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / PostsPerSecond));
                for (var sent = 0; await pace.WaitForNextTickAsync(CancellationToken.None) && !stop.IsCancellationRequested; sent++)
                    await TryPostAsync(http, withFile: sent % PostsPerFile == 0);
            })
        );

    /// <summary>Adds one post with a file.</summary>
    public async Task PostOneAsync(RingUnderTest ring)
    {
        using var http = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        http.Timeout = TimeSpan.FromMinutes(1);
        await Eventually.IsTrueAsync(() => TryPostAsync(http, withFile: true), () => "No post is saved.", TimeSpan.FromMilliseconds(500));
    }

    /// <summary>The posts of the ledger that a board does not show, or shows without their file.</summary>
    public async Task<Acknowledged[]> MissingOnAsync(RingUnderTest ring)
    {
        using var http = PostingClient.Connect(ring.Nodes[^1].Settings.Web.Url, ring.BoardToken);
        http.Timeout = TimeSpan.FromMinutes(1);
        var shown = (await TopicReading.OfBoardAsync(http, id, CancellationToken.None)).ToDictionary(post => post.Id, post => post.Body);
        List<Acknowledged> missing = [.. Posts.Where(post => !shown.ContainsKey(post.Id))];
        foreach (var post in Posts.Where(post => shown.ContainsKey(post.Id)))
        {
            Assert.Equal(PostingClient.BodyStart + post.Token + LinkOf(post.Token), shown[post.Id]);
            if (_filesByToken.TryGetValue(post.Token, out var file) && await DownloadAsync(http, file.Address) != file.Text)
                missing.Add(post);
        }
        return [.. missing];
    }

    private static async Task<string> DownloadAsync(HttpClient http, string address)
    {
        var text = "";
        await Poll.WithinAsync(PostingClient.Timeout, TimeSpan.FromMilliseconds(500), IsAnsweredAsync, CancellationToken.None);
        return text;

        async Task<bool> IsAnsweredAsync()
        {
            using var answer = await http.GetAsync(address);
            text = await answer.Content.ReadAsStringAsync();
            return answer.StatusCode != HttpStatusCode.ServiceUnavailable;
        }
    }

    private string LinkOf(string token) => _filesByToken.TryGetValue(token, out var file) ? $" [notes]({file.Address})" : "";

    private async Task<bool> TryPostAsync(HttpClient http, bool withFile)
    {
        var token = LedgerJudge.NewToken();
        if (withFile && !await TryUploadAsync(http, token))
            return false;
        await new PostingClient(http, id, _ledger) { Repeats = false, MoreText = LinkOf(token) }.PostAsync(token);
        return !_ledger.GivenUp.Contains(token);
    }

    private async Task<bool> TryUploadAsync(HttpClient http, string token)
    {
        // Every tenth file needs several rows.
        var text = RandomNumberGenerator.GetHexString(_filesByToken.Count % 10 == 0 ? 150_000 : 2_000);
        try
        {
            using var answer = await http.PostAsync("/api/v1/files?name=notes.txt", new StringContent(text));
            if (answer.IsSuccessStatusCode)
                _filesByToken[token] = ((string)(await answer.Content.ReadFromJsonAsync<JsonNode>())!["address"]!, text);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return false; // the node has failed
        }
    }
}
