using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Features.Drawings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.Drawings.TestDrawing;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

/// <summary>Who gets the earlier states of a drawing.</summary>
[Trait("Run", "slow")]
public sealed class DrawingHistoryTests(MariaDbStage ring)
{
    [Fact]
    public async Task New_readers_get_no_replaced_or_removed_words_of_a_whiteboard()
    {
        using var board = await WhiteboardAsync(ring, audience: "moderators");
        var (kept, gone) = (Line() with { Label = "alpha" }, Line() with { Op = EditOp.Rectangle, Label = "charlie" });
        await DrawAsync(board, kept, gone, Line() with { Op = EditOp.Arrow, To = gone.Key });
        await DrawAsync(board, new(EditOp.Change, kept.Key) { Label = "bravo" }, new(EditOp.Remove, gone.Key));
        await ChooseAsync(board, "everybody");

        using var guest = ring.A.Client();
        var changes = await guest.GetStringAsync($"/t/{board.Topic}/drawing/changes");
        Assert.Equal("bravo", WordsIn(changes));
        Assert.Equal(
            await board.HashAsync(edits: 5),
            HashOf(JsonSerializer.Deserialize<DrawingChanges>(changes, JsonSerializerOptions.Web)!.Edits)
        );
        Assert.Equal("alpha bravo charlie", WordsIn(await board.Admin.GetStringAsync($"{board.Api}/changes")));
        await using var events = board.Listen();
        await events.MoveNextAsync();
        Assert.Equal("behind", events.Current.EventType);

        Assert.Equal(HttpStatusCode.Created, (await board.EditAsync(board.Member, new DrawingEdit(EditOp.Remove, gone.Key))).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await board.EditAsync(board.Member, new DrawingEdit(EditOp.Show, gone.Key))).StatusCode);
        await DrawAsync(board, new(EditOp.Change, kept.Key) { Label = "delta" }, new(EditOp.Change, kept.Key) { Label = "echo" });
        Assert.Equal("delta echo", await WordsOfMemberAsync(board));
    }

    [Fact]
    public async Task A_time_without_edits_in_which_the_topic_was_closed_hides_nothing()
    {
        using var board = await WhiteboardAsync(ring);
        var line = Line() with { Label = "alpha" };
        await DrawAsync(board, line, new(EditOp.Change, line.Key) { Label = "bravo" });
        await ChooseAsync(board, "moderators");
        await ChooseAsync(board, "everybody");
        Assert.Equal("alpha bravo", await WordsOfMemberAsync(board));
    }

    [Fact]
    public async Task Those_who_cannot_draw_get_only_the_present_words_from_any_position()
    {
        using var board = await WhiteboardAsync(ring);
        await DrawAsync(board, Line());
        var early = $"?after={(await board.GetAsync(board.Admin, "/changes"))["position"]}";
        var (kept, gone) = (Line() with { Label = "alpha" }, Line() with { Label = "charlie" });
        await DrawAsync(board, kept, gone, new(EditOp.Change, kept.Key) { Label = "bravo" }, new(EditOp.Remove, gone.Key));
        await board.HashAsync(edits: 5);

        using var guest = ring.A.Client();
        foreach (var after in new[] { "", early })
            Assert.Equal("bravo", WordsIn(await guest.GetStringAsync($"/t/{board.Topic}/drawing/changes{after}")));
        Assert.Equal("alpha bravo charlie", await WordsOfMemberAsync(board));
        (await board.Admin.PatchAsJsonAsync($"/api/v1/topics/{board.Topic}", new { locked = true })).EnsureSuccessStatusCode();
        Assert.Equal("bravo", await WordsOfMemberAsync(board));
    }

    [Fact]
    public async Task A_stream_of_a_guest_has_no_earlier_words_but_all_edits_that_follow()
    {
        using var board = await WhiteboardAsync(ring);
        var line = Line() with { Label = "alpha" };
        await DrawAsync(board, line, new(EditOp.Change, line.Key) { Label = "bravo" });
        await board.HashAsync(edits: 2);

        await using var events = board.Listen();
        await events.MoveNextAsync();
        Assert.Equal("behind", events.Current.EventType);
        await DrawAsync(board, new(EditOp.Change, line.Key) { Label = "delta" }, new(EditOp.Change, line.Key) { Label = "echo" });
        await events.MoveNextAsync();
        Assert.Equal("delta echo", WordsIn(events.Current.Data));
    }

    [Theory]
    [InlineData(EditOp.Clear)]
    [InlineData(EditOp.Restore)]
    public async Task Only_moderators_get_what_a_moderator_has_taken_out(string op)
    {
        using var board = await WhiteboardAsync(ring);
        var before = DateTimeOffset.UtcNow.AddHours(-1);
        await DrawAsync(board, Line() with { Label = "alpha" });
        await DrawAsync(board, new DrawingEdit(op, At: op == EditOp.Restore ? before : null));
        var line = Line() with { Label = "bravo" };
        await DrawAsync(board, line, new(EditOp.Remove, line.Key));

        Assert.Equal("bravo", await WordsOfMemberAsync(board));
        Assert.Equal("alpha bravo", WordsIn(await board.Admin.GetStringAsync($"{board.Api}/changes")));
    }

    [Fact]
    public async Task New_readers_find_no_trace_of_a_pixel_that_was_painted_over()
    {
        using var canvas = await CanvasAsync(ring, waitSeconds: 0);
        await ChooseAsync(canvas, "moderators");
        (await canvas.PlaceAsync(canvas.Admin, 0, 0, 5)).EnsureSuccessStatusCode();
        var then = (DateTimeOffset)(await canvas.GetAsync(canvas.Admin, "/pixel"))["pixel"]!["at"]!;
        (await canvas.PlaceAsync(canvas.Admin, 0, 0, 0)).EnsureSuccessStatusCode();
        (await canvas.PlaceAsync(canvas.Admin, 1, 0, 2)).EnsureSuccessStatusCode();
        await ChooseAsync(canvas, "everybody");

        using var member = ring.A.Client(await ring.MemberAsync("Late visitor"));
        var past = $"{canvas.Api}/pixels?at={then.UtcDateTime:O}";
        Assert.Equal(0x02, (await member.GetByteArrayAsync(past))[0]);
        Assert.Equal(0, (await member.GetByteArrayAsync($"{canvas.Api}/pixels?heat=true"))[0]);
        Assert.Null((await canvas.GetAsync(member, "/pixel?x=0&y=0"))["pixel"]);
        Assert.Equal([0, 0, 0x12], Convert.FromBase64String((string)(await canvas.GetAsync(member, "/changes"))["pixels"]!));
        var ofStaff = await canvas.Admin.GetAsync(past);
        Assert.Equal((0x50, true), ((await ofStaff.Content.ReadAsByteArrayAsync())[0], ofStaff.Headers.CacheControl!.Private));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_client_without_the_history_always_has_the_present_whiteboard(bool onlyWatches)
    {
        var began = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var alwaysOpen = new PastAccess([(Guid.Empty, true)], null, ring.A.Service<RowDates>());
        for (var seed = 0; seed < 300; seed++)
        {
            var (random, board, client) = (
                new Random(seed),
                new Whiteboard(new(DrawingFormat.Whiteboard)),
                new Dictionary<Guid, SavedEdit>()
            );
            var (start, position) = (Guid.CreateVersion7(began.AddSeconds(19.5)), DrawingPosition.Start);
            List<string> keys = ["unknownshape"];
            for (var second = 0; second < 40; second++)
            {
                board.Add(
                    1,
                    Guid.CreateVersion7(began.AddSeconds(second)),
                    Guid.Empty,
                    AnyEdit(random, keys, began.AddSeconds(random.Next(second + 1) - 0.5))
                );
                if (second < 19)
                    continue;
                if (onlyWatches && random.Next(3) == 0)
                    continue;
                if (onlyWatches)
                    start = board.HistoryStart(new(alwaysOpen, Draws: false));
                foreach (var saved in board.Since(position, start: start).Edits)
                    client[saved.Id] = saved;
                position = board.Position;
                Assert.True(board.Hash() == HashOf(client.Values), $"seed {seed}, second {second}");
            }
        }
    }

    private static DrawingEdit AnyEdit(Random random, List<string> keys, DateTimeOffset earlier)
    {
        string Key() => keys[random.Next(keys.Count)];
        string NewKey()
        {
            keys.Add($"shapeshape{keys.Count}");
            return keys[^1];
        }
        int[] Points(int count) => [.. Enumerable.Range(0, count).Select(_ => random.Next(100))];
        return random.Next(22) switch
        {
            < 3 => new(EditOp.Rectangle, NewKey(), Points(4), "#000000", 3) { Label = $"{random.Next()}" },
            < 5 => new(EditOp.Arrow, NewKey(), Points(4), "#000000", 3) { From = Key(), To = Key() },
            < 7 => new(EditOp.Pen, NewKey(), Points(9), "#000000", 3),
            < 9 => new(EditOp.Change, Key(), Points(4)),
            < 12 => new(EditOp.Change, Key(), Width: random.Next(1, 9)) { Label = $"{random.Next()}" },
            < 14 => new(EditOp.Move, Key(), Points(2)),
            < 17 => new(EditOp.Remove, Key()),
            < 19 => new(EditOp.Show, Key()),
            < 20 => new(EditOp.Clear),
            _ => new(EditOp.Restore, At: earlier),
        };
    }

    private static string HashOf(IEnumerable<SavedEdit> edits)
    {
        var board = new Whiteboard(new(DrawingFormat.Whiteboard));
        foreach (var saved in edits)
            board.Add(1, saved.Id, saved.Author, saved.Edit);
        return board.Hash();
    }

    private static string WordsIn(string text) => string.Join(' ', "alpha bravo charlie delta echo".Split(' ').Where(text.Contains));

    private static async Task<string> WordsOfMemberAsync(TestDrawing board)
    {
        await board.Stage.StepAsync();
        return WordsIn(await board.Member.GetStringAsync($"{board.Api}/changes"));
    }

    private static async Task DrawAsync(TestDrawing board, params DrawingEdit[] edits) =>
        (await board.EditAsync(board.Admin, edits)).EnsureSuccessStatusCode();

    private static async Task ChooseAsync(TestDrawing drawing, string audience) =>
        (
            await drawing.Admin.PatchAsJsonAsync($"/api/v1/topics/{drawing.Topic}", new { audience, allowMoreReaders = true })
        ).EnsureSuccessStatusCode();
}
