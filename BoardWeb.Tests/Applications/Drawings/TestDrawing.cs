using System.Net;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Drawings;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

/// <summary>A topic with a drawing. The administrator uses one board, and a new member the other.</summary>
internal sealed record TestDrawing(StageOn Stage, Guid Topic, HttpClient Admin, HttpClient Member) : IDisposable
{
    /// <summary>The server id of a node that the stage does not have.</summary>
    public const int OtherOrigin = 4711;

    public string Api => $"/api/v1/topics/{Topic}/drawing";

    public static Task<TestDrawing> WhiteboardAsync(StageOn stage, string? audience = null) =>
        CreateAsync(stage, new { kind = "whiteboard" }, audience);

    public static Task<TestDrawing> CanvasAsync(StageOn stage, int waitSeconds, int side = 16) =>
        CreateAsync(
            stage,
            new
            {
                kind = "canvas",
                width = side,
                height = side,
                waitSeconds,
            },
            null
        );

    public static DrawingEdit Line() => new(EditOp.Line, Guid.NewGuid().ToString("N"), [0, 0, 100, 50], "#d7263d", 6);

    public Task<HttpResponseMessage> EditAsync(HttpClient who, params DrawingEdit[] edits) =>
        who.PostAsJsonAsync($"{Api}/edits", new { edits });

    public Task<HttpResponseMessage> PlaceAsync(HttpClient who, int x, int y, int color) =>
        who.PostAsJsonAsync(
            $"{Api}/pixels",
            new
            {
                x,
                y,
                color,
            }
        );

    public async Task<JsonNode> GetAsync(HttpClient who, string path) => (await who.GetFromJsonAsync<JsonNode>(Api + path))!;

    /// <summary>Adds a row as if replication or a repair had brought it.</summary>
    public Task InsertAsync(DateTimeOffset time, Guid author, string body) =>
        Stage.SqlAsync(c =>
            c.Execute(
                $"INSERT INTO drawing_edit VALUES (@id, {OtherOrigin}, @topic, @author, @body)",
                new
                {
                    id = Uuid7.ToBytes(Guid.CreateVersion7(time)),
                    topic = Uuid7.ToBytes(Topic),
                    author = Uuid7.ToBytes(author),
                    body,
                }
            )
        );

    /// <summary>Tells the drawings of both boards what the feed tells them after a repair.</summary>
    public Task ResetAsync() => Task.WhenAll(new[] { Stage.A, Stage.B }.Select(node => node.Service<OpenDrawings>().ResetAsync(default)));

    /// <summary>The events of a guest's page on the member's board, without pings.</summary>
    public async IAsyncEnumerator<SseItem<string>> Listen()
    {
        using var guest = Stage.B.Client();
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(90));
        await using var stream = await guest.GetStreamAsync($"/t/{Topic}/drawing/live", limit.Token);
        await foreach (var each in SseParser.Create(stream).EnumerateAsync(limit.Token).Where(each => each.EventType != "ping"))
            yield return each;
    }

    /// <summary>Waits until both boards have this many edits, and returns their hash.</summary>
    public async Task<string> HashAsync(int edits)
    {
        var hashes = new HashSet<string>();
        foreach (var node in new[] { Stage.A, Stage.B })
        {
            using var http = Stage.Admin(node);
            await Wait.UntilAsync(async () => (int)(await GetAsync(http, "/state"))["edits"]! == edits, $"{edits} edits");
            hashes.Add((string)(await GetAsync(http, "/state"))["hash"]!);
        }
        return Assert.Single(hashes);
    }

    public void Dispose()
    {
        Admin.Dispose();
        Member.Dispose();
    }

    private static async Task<TestDrawing> CreateAsync(StageOn stage, object drawing, string? audience)
    {
        var admin = stage.Admin(stage.A);
        var answer = await admin.PostAsJsonAsync(
            "/api/v1/channels/general/topics",
            new
            {
                title = "Sketches",
                body = "Draw here.",
                audience,
                drawing,
            }
        );
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        var topic = (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
        return new(stage, topic, admin, stage.B.Client(await stage.MemberAsync($"Painter {PageTests.Unique()}")));
    }
}
