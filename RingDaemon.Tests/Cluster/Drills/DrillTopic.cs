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

    private readonly ConcurrentQueue<DrillPost> _posts = [];
    private int _uploads;

    /// <summary>In the order of the answers.</summary>
    public IReadOnlyCollection<DrillPost> Posts => _posts;

    /// <summary>In whole milliseconds, as in ids.</summary>
    private static DateTimeOffset Now => DateTimeOffset.FromUnixTimeMilliseconds(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());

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
                http.Timeout = PostingClient.Timeout; // a board that has just started is slow on a busy machine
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
    public async Task<DrillPost[]> MissingOnAsync(RingUnderTest ring, params DrillPost[] except)
    {
        using var http = PostingClient.Connect(ring.Nodes[^1].Settings.Web.Url, ring.BoardToken);
        http.Timeout = TimeSpan.FromMinutes(1);
        var shown = (await TopicReading.OfBoardAsync(http, id, CancellationToken.None)).ToDictionary(post => post.Id, post => post.Body);
        List<DrillPost> missing = [.. Posts.Except(except).Where(post => !shown.ContainsKey(post.Id))];
        foreach (var post in Posts.Except(except).Where(post => shown.ContainsKey(post.Id)))
        {
            Assert.Equal(post.Body, shown[post.Id]);
            if (post.File is { } file && await DownloadAsync(http, file.Address) != file.Text)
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

    private async Task<bool> TryPostAsync(HttpClient http, bool withFile)
    {
        var file = withFile ? await TryUploadAsync(http) : null;
        if (withFile && file is null)
            return false;
        var link = file is null ? "" : $" [notes]({file.Address})";
        var (token, ledger, sent) = (LedgerJudge.NewToken(), new Ledger(), Now);
        await new PostingClient(http, id, ledger) { Repeats = false, MoreText = link }.PostAsync(token);
        if (ledger.Acknowledged.SingleOrDefault() is not { } post)
            return false;
        _posts.Enqueue(new(post.Id, PostingClient.BodyStart + token + link, post.BoardNode, post.Status, sent, Now, file));
        return true;
    }

    private async Task<DrillFile?> TryUploadAsync(HttpClient http)
    {
        // Every tenth file needs several rows.
        var text = RandomNumberGenerator.GetHexString(Interlocked.Increment(ref _uploads) % 10 == 1 ? 150_000 : 2_000);
        try
        {
            using var answer = await http.PostAsync("/api/v1/files?name=notes.txt", new StringContent(text));
            var file = answer.IsSuccessStatusCode ? await answer.Content.ReadFromJsonAsync<JsonNode>() : null;
            return file is null ? null : new((Guid)file["id"]!, (string)file["address"]!, text);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return null; // the node has failed
        }
    }
}
