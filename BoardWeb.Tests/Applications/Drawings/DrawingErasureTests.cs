using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Drawings;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.Drawings.TestDrawing;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

/// <summary>These boards have no real daemons, so the rows keep their content.</summary>
[Trait("Run", "slow")]
public sealed class DrawingErasureTests(MariaDbStage ring)
{
    private static readonly object Why = new { reason = "a law" };

    [Fact]
    public async Task An_erased_whiteboard_leaves_streams_calls_and_memory_with_the_pictures_that_only_it_uses()
    {
        using var board = await WhiteboardAsync(ring);
        var (own, shared) = (await PictureAsync(board), await PictureAsync(board));
        await ring.TopicAsync(body: (string)shared["markdown"]!);
        await JsonAsync(board.EditAsync(board.Admin, new DrawingEdit(EditOp.Clear)), 201);
        await board.HashAsync(edits: 3);
        await using var events = board.Listen();
        await events.MoveNextAsync();
        await JsonAsync(board.Member.PostAsJsonAsync(board.Api + "/erase", Why), 403);

        var answer = await JsonAsync(board.Admin.PostAsJsonAsync(board.Api + "/erase", Why));
        Assert.Equal($"{own["id"]}", $"{Assert.Single(answer["files"]!.AsArray())}");
        Assert.Equal($"{shared["id"]}", $"{Assert.Single(answer["filesKept"]!.AsArray())}");
        Assert.True(await events.MoveNextAsync());
        Assert.Equal("replaced", events.Current.Data);
        await ring.StepAsync();
        foreach (var path in new[] { "/state", "/changes", "/picture" })
            await JsonAsync(board.Member.GetAsync(board.Api + path), 404);
        await JsonAsync(board.EditAsync(board.Admin, Line()), 404);
        Assert.Equal(HttpStatusCode.NotFound, (await board.Admin.GetAsync((string)own["address"]!)).StatusCode);
        var inMemory = await ring.B.Service<OpenDrawings>().OpenAsync(board.Topic, new(DrawingFormat.Whiteboard), default);
        Assert.Equal(0, inMemory.Content.Count);
        await JsonAsync(board.Admin.PostAsJsonAsync(board.Api + "/erase", Why)); // a retry
    }

    [Fact]
    public async Task An_administrator_erases_a_canvas_on_its_page()
    {
        using var canvas = await CanvasAsync(ring, waitSeconds: 0);

        using var admin = new PlainBrowser(ring.A.Url);
        await admin.SignInAsync("administrator", ring.Token);
        await admin.GoAsync($"/t/{canvas.Topic}");
        var page = await admin.SendAsync("#erase", ("reason", "a law"));
        Assert.Null(page.QuerySelector("#drawing"));
        Assert.Matches(@"(?s)has erased the drawing.*Draw here\.", page.Body!.TextContent);
        Assert.Contains("erased the drawing in Sketches", (await admin.GoAsync("/moderation/log")).Body!.TextContent);
    }

    private static async Task<JsonNode> PictureAsync(TestDrawing board)
    {
        var file = await JsonAsync(board.Admin.PostAsync("/api/v1/files?name=a.png", new ByteArrayContent(Photo())), 201);
        await JsonAsync(board.EditAsync(board.Admin, Line() with { Op = EditOp.Picture, Text = (string)file["address"]! }), 201);
        return file;
    }
}
