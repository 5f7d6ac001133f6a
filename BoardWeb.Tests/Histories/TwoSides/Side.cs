using System.Net.Http.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing.Moves;
using Connect.BoardWeb.Tests.Histories.Model;
using Xunit;

namespace Connect.BoardWeb.Tests.Histories.TwoSides;

/// <summary>One side of a partition: a board with its own schema.</summary>
internal sealed class Side(string name, HistoryBoard board, Replica replica, Sides sides)
{
    public HistoryBoard Board => board;

    public Replica Replica => replica;

    /// <summary>The posts in a result of <see cref="ReadAsync"/>. A page also names other topics.</summary>
    public static string PostsIn(string answer) =>
        answer.Contains("<html", StringComparison.Ordinal) ? string.Concat(Regex.Matches(answer, "(?s)<article.*?</article>")) : answer;

    /// <param name="call">A method, and an address below <c>/api/v1/</c>.</param>
    /// <param name="who">Null for the administrator.</param>
    public async Task<Answer> TryAsync(string call, object? body = null, Login? who = null)
    {
        sides.AgreeOnTime();
        var request = new HttpRequestMessage(new(call.Split(' ')[0]), $"/api/v1/{call.Split(' ')[1]}");
        request.Content = body is null ? null : JsonContent.Create(body);
        var answer = await board.SendAsync(who ?? sides.Administrator, request);
        Assert.True(answer.Status < 500, $"{call}: {answer.Body}");
        return answer;
    }

    /// <inheritdoc cref="TryAsync"/>
    public async Task<JsonNode> CallAsync(string call, object? body = null, Login? who = null)
    {
        var answer = await TryAsync(call, body, who);
        Assert.False(answer.IsRefusal, $"{call}: {answer.Status} {answer.Body}");
        return JsonNode.Parse(answer.Body)!;
    }

    /// <summary>Saves rows that no request of this release writes.</summary>
    public async Task WriteAsync(Func<Func<Guid>, IReadOnlyList<NewRow>> rows)
    {
        sides.AgreeOnTime();
        await board.Node.Service<WriteBatcher>().WriteAsync(new(rows));
        await board.StepAsync();
    }

    /// <summary>Its slug.</summary>
    public async Task<string> ChannelAsync(string? parent = null, string? reader = null)
    {
        var slug = $"c{Guid.NewGuid():N}"[..20];
        string[]? people = reader is null ? null : [reader];
        await CallAsync(
            "POST channels",
            new
            {
                slug,
                title = slug,
                parent,
                people,
                audience = reader is null ? null : "people",
            }
        );
        return slug;
    }

    public async Task<Guid> TopicAsync(string body = "First", string channel = "general") =>
        (Guid)(await CallAsync($"POST channels/{channel}/topics", new { title = "A topic", body }))["id"]!;

    /// <summary>A reply of <see cref="Sides.Author"/>.</summary>
    public async Task<Guid> ReplyAsync(Guid topic, string body) =>
        (Guid)(await CallAsync($"POST topics/{topic}/posts", new { body }, sides.Author))["id"]!;

    /// <summary>Without posts, it merges the topics.</summary>
    public Task MoveAsync(Guid from, Guid to, params Guid[] posts) =>
        CallAsync(
            $"POST topics/{from}/move",
            new
            {
                to,
                posts = posts.Length > 0 ? posts : null,
                allowMoreReaders = true,
            }
        );

    public async Task<Guid> SplitAsync(Guid from, params Guid[] posts) =>
        (Guid)
            (
                await CallAsync(
                    $"POST topics/{from}/move",
                    new
                    {
                        posts,
                        title = "Split",
                        channel = "general",
                    }
                )
            )["topic"]!;

    /// <summary>The post at the end of the links from this one.</summary>
    public async Task<JsonNode> FollowAsync(Guid post)
    {
        for (var seen = new HashSet<Guid>(); seen.Add(post); )
        {
            var found = await CallAsync($"GET posts/{post}");
            if ((Guid?)found["movedTo"] is not { } next)
                return found;
            post = next;
        }
        throw new InvalidOperationException($"The links of {post} form a circle.");
    }

    public async Task<Guid> IdAsync(Guid post) => (Guid)(await FollowAsync(post))["id"]!;

    /// <summary>The page of a topic for guests, and its posts from the API for others. Empty unless the status is 200.</summary>
    public async Task<string> ReadAsync(Guid topic, Login who)
    {
        var answer = await board.GetAsync(who, who.Token is null ? $"/t/{topic}" : $"/api/v1/topics/{topic}/posts?limit=200");
        Assert.True(answer.Status < 500, $"{topic} fails for {who}: {answer.Body}");
        return answer.Status == 200 ? answer.Comparable : "";
    }

    /// <summary>Those of these topics in which somebody finds a word.</summary>
    public async Task<List<Guid>> FindAsync(string word, Login who, params Guid[] topics)
    {
        var found = new List<Guid>();
        foreach (var topic in topics)
            if (PostsIn(await ReadAsync(topic, who)).Contains(word, StringComparison.Ordinal))
                found.Add(topic);
        return found;
    }

    /// <summary>What a board does by itself a moment after rows have arrived.</summary>
    public async Task SettleAsync()
    {
        await board.StepAsync();
        await board.Node.Service<MoveSettlement>().SettleAsync(default);
        await board.StepAsync();
    }

    public override string ToString() => name;
}
