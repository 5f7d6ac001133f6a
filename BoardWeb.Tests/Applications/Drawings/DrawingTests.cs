using System.Net;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Features.Drawings;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Api;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.Drawings.TestDrawing;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

/// <summary>Whiteboards and canvases through the API and their streams.</summary>
[Trait("Run", "slow")]
public sealed class DrawingTests(MariaDbStage ring, MySqlStage mysql)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(90);

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_client_that_was_away_gets_only_the_missing_edits_from_another_node(string engine)
    {
        using var board = await WhiteboardAsync(StageOn.Of(engine, ring, mysql));
        var (first, second) = (Line(), Line());
        await CreatedAsync(board.EditAsync(board.Admin, first));
        var position = (string)(await board.GetAsync(board.Admin, "/changes"))["position"]!;
        await CreatedAsync(board.EditAsync(board.Member, second));
        var missed = (await board.GetAsync(board.Member, $"/changes?after={position}"))["edits"]!.AsArray();
        Assert.Equal(second.Key, (string?)Assert.Single(missed)!["edit"]!["key"]);
        var hash = await board.HashAsync(edits: 2);
        await CreatedAsync(board.EditAsync(board.Member, first, second)); // a retry
        Assert.Equal(hash, await board.HashAsync(edits: 4));
    }

    [Fact]
    public async Task Edits_that_are_not_valid_or_not_allowed_save_nothing()
    {
        using var board = await WhiteboardAsync(ring);
        DrawingEdit[] invalid =
        [
            new("explode"),
            new(EditOp.Pixel, Points: [0, 0, 0]),
            Line() with
            {
                Color = "url(#x)",
            },
            Line() with
            {
                Points = [0, 0, int.MaxValue, 0],
            },
            Line() with
            {
                Points = [0, 0],
            },
            Line() with
            {
                Op = EditOp.Pen,
            },
            Line() with
            {
                Key = "a b c d e",
            },
            Line() with
            {
                Op = EditOp.Text,
                Points = [0, 0],
                Text = "a\ab",
            },
            Line() with
            {
                Op = EditOp.Picture,
                Text = "https://example.com/a.png",
            },
            Line() with
            {
                Op = EditOp.Picture,
                Text = $"/f/{Guid.NewGuid()}/of-somebody-else-10x10.png",
            },
        ];
        foreach (var edit in invalid)
            await ApiContractTests.AssertProblemAsync(await board.EditAsync(board.Member, Line(), edit), 422);
        await ApiContractTests.AssertProblemAsync(await board.EditAsync(board.Member, new DrawingEdit(EditOp.Clear)), 403);
        await ApiContractTests.AssertProblemAsync(await board.PlaceAsync(board.Member, 0, 0, 0), 404);
        (await board.Admin.PatchAsJsonAsync($"/api/v1/topics/{board.Topic}", new { locked = true })).EnsureSuccessStatusCode();
        using var member = ring.A.Client(await ring.MemberAsync("Locked out"));
        await ApiContractTests.AssertProblemAsync(await board.EditAsync(member, Line()), 403);
        await board.HashAsync(edits: 0);
    }

    [Fact]
    public async Task A_word_of_the_word_list_cannot_be_written_on_a_whiteboard()
    {
        using var board = await WhiteboardAsync(ring);
        using var member = ring.A.Client(await ring.MemberAsync("Sign writer"));
        var word = $"w{Guid.NewGuid():N}";
        (await board.Admin.PutAsJsonAsync("/api/v1/words", new { word, effect = "wait" })).EnsureSuccessStatusCode();
        var text = Line() with { Op = EditOp.Text, Points = [0, 0], Text = $"buy {word}" };
        var problem = await ApiContractTests.AssertProblemAsync(await board.EditAsync(member, text), 422);
        Assert.Contains(word, problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
        await ApiContractTests.AssertProblemAsync(await board.EditAsync(member, Line() with { Label = word }), 422);
        await ApiContractTests.AssertProblemAsync(await board.EditAsync(member, text with { Op = EditOp.Change }), 422);
        (await board.Admin.DeleteAsync($"/api/v1/words?word={word}")).EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task People_can_draw_more_often_than_they_can_post_but_not_without_a_limit()
    {
        using var board = await WhiteboardAsync(ring);
        // Edits that are not valid count too, and are fast enough on any machine.
        async Task<HttpStatusCode[]> SendAsync(int count) =>
            [.. (await Task.WhenAll(Enumerable.Range(0, count).Select(_ => board.EditAsync(board.Member)))).Select(a => a.StatusCode)];
        Assert.DoesNotContain(HttpStatusCode.TooManyRequests, await SendAsync(2 * RateLimits.PostBurst));
        await Wait.UntilAsync(async () => (await SendAsync(RateLimits.FrequentBurst)).Contains(HttpStatusCode.TooManyRequests), "429");
    }

    [Fact]
    public async Task A_drawing_has_the_audience_of_its_topic()
    {
        using var board = await WhiteboardAsync(ring, audience: "moderators");
        await CreatedAsync(board.EditAsync(board.Admin, Line()));
        using var guest = ring.A.Client();
        foreach (var path in new[] { "/state", "/changes", "/picture" })
        {
            Assert.Equal(HttpStatusCode.NotFound, (await board.Member.GetAsync(board.Api + path)).StatusCode);
            Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync($"/t/{board.Topic}/drawing{path}")).StatusCode);
        }
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync($"/t/{board.Topic}/drawing/live")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await board.EditAsync(board.Member, Line())).StatusCode);
        Assert.True((await board.Admin.GetAsync(board.Api + "/picture")).Headers.CacheControl!.Private);
    }

    [Fact]
    public async Task Guests_do_not_get_the_cursors_of_people()
    {
        using var board = await WhiteboardAsync(ring);
        await using var events = board.Listen();
        await events.MoveNextAsync();
        var drawing = await ring.B.Service<OpenDrawings>().OpenAsync(board.Topic, new(DrawingFormat.Whiteboard), default);

        drawing.Send(DrawingEvent.OfCursors("Ann"));
        await CreatedAsync(board.EditAsync(board.Member, Line()));

        Assert.True(await events.MoveNextAsync());
        Assert.Equal("changes", events.Current.EventType);
    }

    [Fact]
    public async Task A_stream_has_no_gaps_and_ends_when_its_topic_is_hidden()
    {
        using var board = await WhiteboardAsync(ring);
        using var guest = ring.B.Client();
        using var limit = new CancellationTokenSource(Deadline);
        await using var stream = await guest.GetStreamAsync($"/t/{board.Topic}/drawing/live", limit.Token);
        var (position, edits, isHidden, last) = ("~0", new HashSet<string>(), false, "");
        await foreach (var each in SseParser.Create(stream).EnumerateAsync(limit.Token))
        {
            if ((last = each.EventType) != "changes")
                continue;
            var changes = JsonNode.Parse(each.Data)!;
            Assert.Equal(position, (string?)changes["from"]);
            position = (string)changes["position"]!;
            edits.UnionWith(changes["edits"]!.AsArray().Select(edit => (string)edit!["id"]!));
            if (edits.Count == 3 && !isHidden)
                isHidden = (await board.Admin.PatchAsJsonAsync($"/api/v1/topics/{board.Topic}", new { hidden = true })).IsSuccessStatusCode;
            await CreatedAsync(board.EditAsync(board.Admin, Line()));
        }
        Assert.Equal((true, "reload"), (isHidden, last));
    }

    [Fact]
    public async Task Old_rows_of_a_repair_appear_and_rows_that_are_not_valid_are_named()
    {
        using var board = await WhiteboardAsync(ring);
        var now = DateTimeOffset.UtcNow;
        string[] invalid = ["", "null", "[", """{"op":"pen"}""", """{"op":"text","text":"\ud800"}""", new('x', 100_000)];
        foreach (var body in invalid)
            await board.InsertAsync(now, Guid.Empty, body);
        await board.InsertAsync(Uuid7.LatestTime.AddYears(1), Guid.Empty, Line().ToJson());
        var empty = await board.HashAsync(invalid.Length);
        await board.InsertAsync(now.AddHours(-1), Guid.Empty, Line().ToJson());
        await board.ResetAsync();
        Assert.NotEqual(empty, await board.HashAsync(invalid.Length + 1));
        await Wait.UntilAsync(
            () =>
                Task.FromResult(
                    ring.A.Service<SkippedRows>().Report.Rows!.Any(row => row.Reason.Contains("valid edit", StringComparison.Ordinal))
                ),
            "the rows are named"
        );
        await ring.SqlAsync(c => c.Execute($"DELETE FROM drawing_edit WHERE node = {OtherOrigin}"));
    }

    [Fact]
    public async Task One_of_many_simultaneous_pixels_is_placed_and_the_others_are_told_to_wait()
    {
        using var canvas = await CanvasAsync(ring, waitSeconds: 3600);
        var answers = await Task.WhenAll(Enumerable.Range(0, 10).Select(x => canvas.PlaceAsync(canvas.Member, x, 1, 5)));
        var placed = Array.FindIndex(answers, answer => answer.StatusCode == HttpStatusCode.Created);
        Assert.Equal(9, answers.Count(answer => answer.Headers.RetryAfter?.Delta > TimeSpan.FromMinutes(50)));
        await canvas.HashAsync(edits: 1);
        var last = await canvas.GetAsync(canvas.Member, "/pixel");
        Assert.Equal((placed, false), ((int)last["pixel"]!["x"]!, (bool)last["pixel"]!["dropped"]!));
        Assert.InRange((int)last["waitMilliseconds"]!, 3_000_000, 3_601_000);
        Assert.StartsWith(
            "Painter",
            (string?)(await canvas.GetAsync(canvas.Admin, $"/pixel?x={placed}&y=1"))["pixel"]!["author"],
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_pixel_is_dropped_on_every_node_when_an_earlier_one_of_its_author_arrives()
    {
        using var canvas = await CanvasAsync(ring, waitSeconds: 3600);
        await CreatedAsync(canvas.PlaceAsync(canvas.Member, 1, 0, 5));
        var author = (Guid)(await canvas.GetAsync(canvas.Member, "/pixel"))["pixel"]!["authorId"]!;
        var position = (string)(await canvas.GetAsync(canvas.Member, "/state"))["position"]!;
        await canvas.InsertAsync(DateTimeOffset.UtcNow.AddMinutes(-5), author, new DrawingEdit(EditOp.Pixel, Points: [0, 0, 3]).ToJson());
        await canvas.ResetAsync();
        await canvas.HashAsync(edits: 2);
        Assert.True((bool)(await canvas.GetAsync(canvas.Member, "/pixel"))["pixel"]!["dropped"]!);
        Assert.Equal(author, (Guid)(await canvas.GetAsync(canvas.Admin, $"/changes?after={position}"))["dropped"]![0]!);
        Assert.Equal(0x30, (await canvas.Admin.GetByteArrayAsync(canvas.Api + "/pixels"))[0]);
    }

    [Fact]
    public async Task Moderators_protect_and_restore_areas()
    {
        using var canvas = await CanvasAsync(ring, waitSeconds: 0);
        int[] area = [0, 0, 3, 3];
        await CreatedAsync(canvas.PlaceAsync(canvas.Member, 0, 0, 2));
        var good = (DateTimeOffset)(await canvas.GetAsync(canvas.Member, "/pixel"))["pixel"]!["at"]!;
        await CreatedAsync(canvas.PlaceAsync(canvas.Member, 0, 0, 9));
        await CreatedAsync(canvas.PlaceAsync(canvas.Member, 4, 0, 9));
        await CreatedAsync(canvas.EditAsync(canvas.Admin, new(EditOp.Restore, Points: area, At: good), new(EditOp.Protect, Points: area)));
        await canvas.HashAsync(edits: 5);
        Assert.Equal([0x20, 0, 0x90], (await canvas.Member.GetByteArrayAsync(canvas.Api + "/pixels")).Take(3));
        Assert.Equal([0x20, 0, 0x10], (await canvas.Member.GetByteArrayAsync(canvas.Api + "/pixels?heat=true")).Take(3));
        Assert.Equal([0x20, 0, 0], (await canvas.Member.GetByteArrayAsync($"{canvas.Api}/pixels?at={good.UtcDateTime:O}")).Take(3));
        await ApiContractTests.AssertProblemAsync(await canvas.PlaceAsync(canvas.Member, 3, 3, 1), 403);
        await ApiContractTests.AssertProblemAsync(await canvas.PlaceAsync(canvas.Member, 16, 3, 1), 422);
        await CreatedAsync(canvas.EditAsync(canvas.Admin, new DrawingEdit(EditOp.Unprotect, Points: [3, 3, 3, 3])));
        await canvas.HashAsync(edits: 6);
        await CreatedAsync(canvas.PlaceAsync(canvas.Member, 3, 3, 1));
    }

    [Fact]
    public async Task Guests_get_the_current_picture_which_a_post_can_show()
    {
        using var board = await WhiteboardAsync(ring);
        using var canvas = await CanvasAsync(ring, waitSeconds: 0);
        using var guest = ring.A.Client();
        await CreatedAsync(board.EditAsync(board.Admin, Line(), Line() with { Op = EditOp.Text, Points = [5, 5], Text = "<script>&" }));
        await CreatedAsync(canvas.PlaceAsync(canvas.Admin, 3, 2, 5));
        var svg = XElement.Parse(await guest.GetStringAsync($"/t/{board.Topic}/drawing/picture"));
        Assert.Equal(["rect", "defs", "g", "path", "text"], svg.Descendants().Select(element => element.Name.LocalName));
        Assert.Equal("<script>&", svg.Value);
        var answer = await guest.GetAsync($"/t/{canvas.Topic}/drawing/picture");
        using var png = NetVips.Image.NewFromBuffer(await answer.Content.ReadAsByteArrayAsync());
        Assert.Equal([0xd7, 0x26, 0x3d], png[3, 2]);
        Assert.Equal([255, 255, 255], png[2, 3]);
        Assert.True(answer.Headers.CacheControl!.Public);
        Assert.Contains(
            $"<img src=\"/t/{board.Topic}/drawing/picture\"",
            MarkdownText.ToHtml($"![plan](/t/{board.Topic}/drawing/picture)"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_distant_dot_does_not_shrink_the_picture()
    {
        var none = new Dictionary<string, string>();
        List<Shape> shapes = [new(Line(), 0, 0), new(Line(), 50, 50)];
        string? FrameOf(List<Shape> all) => XElement.Parse(WhiteboardSvg.Of(all, none)).Attribute("viewBox")?.Value;
        Assert.Equal(FrameOf(shapes), FrameOf([.. shapes, new(Line(), 900_000, 0), new(Line(), -900_000, -900_000)]));
    }

    private static async Task CreatedAsync(Task<HttpResponseMessage> request)
    {
        using var answer = await request;
        Assert.True(answer.StatusCode == HttpStatusCode.Created, await answer.Content.ReadAsStringAsync());
    }
}
