using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Polls;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>A topic whose first post has a poll with the choices Tea, Coffee and Water.</summary>
/// <param name="Ids">The ids of these choices.</param>
internal sealed record TestPoll(StageOn Stage, Guid Topic, Guid Post, string[] Ids)
{
    public const string Question = "What do we drink?";

    public static readonly string[] Choices = ["Tea", "Coffee", "Water"];

    private static int _lastOrigin = 5100;

    public string Address => $"/api/v1/posts/{Post}/poll";

    public static async Task<TestPoll> NewAsync(StageOn stage, SignedUp author, bool secret = false, int? maxChoices = null)
    {
        var poll = new
        {
            question = Question,
            choices = Choices,
            secret,
            multiple = maxChoices > 1,
            maxChoices,
        };
        var created = await author.PostAsync(
            "channels/general/topics",
            new
            {
                title = "Drinks",
                body = "Please vote",
                poll,
            }
        );
        var read = await TestChannel.JsonAsync(author.Api.GetAsync($"/api/v1/posts/{created["postId"]}/poll"));
        return new(stage, (Guid)created["id"]!, (Guid)created["postId"]!, [.. read["choices"]!.AsArray().Select(c => (string)c!["id"]!)]);
    }

    /// <summary>The voters and the votes, such as "2: Tea 1, Coffee 1, Water 0".</summary>
    public static string ResultIn(JsonNode poll) =>
        $"{poll["voters"]}: {string.Join(", ", poll["choices"]!.AsArray().Select(choice => $"{choice!["text"]} {choice["votes"]}"))}";

    public Task<JsonNode> VoteAsync(HttpClient voter, int[] choices, int status = 200) =>
        TestChannel.JsonAsync(voter.PutAsJsonAsync($"{Address}/vote", new { choices = choices.Select(i => Ids[i]) }), status);

    public Task<JsonNode> SaveAsync(HttpClient editor, object poll, int status = 200) =>
        TestChannel.JsonAsync(editor.PutAsJsonAsync(Address, poll), status);

    /// <summary>The poll as the other node has it.</summary>
    public async Task<JsonNode> ReadAsync()
    {
        using var http = Stage.Admin(Stage.B);
        return await TestChannel.JsonAsync(http.GetAsync(Address));
    }

    public async Task<string> ResultAsync() => ResultIn(await ReadAsync());

    /// <summary>The result that the poll would show if it closed now. A secret one has none before.</summary>
    public async Task<string> CountedAsync()
    {
        await Stage.StepAsync();
        var post = await Stage.B.Service<PostReader>().FindAsync(Post, Viewer.Staff, TestContext.Current.CancellationToken);
        var poll = Poll.Of(post!)!;
        return $"{poll.Voters}: {string.Join(", ", poll.Choices.Select(choice => $"{choice.Text} {choice.Votes}"))}";
    }

    /// <summary>A row arrives from the other side of a partition.</summary>
    /// <param name="values">SQL for the columns after the post and the author.</param>
    public async Task ArriveAsync(string table, Guid by, DateTimeOffset at, string values)
    {
        var row = $"0x{Guid.CreateVersion7(at):N}, {Interlocked.Increment(ref _lastOrigin)}, 0x{Post:N}, 0x{by:N}, {values}";
        await Stage.SqlAsync(c => c.Execute($"INSERT INTO {table} VALUES ({row})"));
        await Stage.StepAsync();
    }
}
