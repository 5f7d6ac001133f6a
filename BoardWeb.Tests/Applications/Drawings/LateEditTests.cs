using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.Drawings.TestDrawing;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

/// <summary>Edits that do not arrive in the order of their ids.</summary>
[Trait("Run", "slow")]
public sealed class LateEditTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task An_edit_with_an_id_ahead_of_the_clock_hides_no_later_one(string engine)
    {
        using var board = await WhiteboardAsync(StageOn.Of(engine, ring, mysql));
        await using var events = board.Listen();
        await NextAsync(events);
        var (stray, later) = (Line(), Line() with { Color = "#123456" });
        await board.InsertAsync(DateTimeOffset.UtcNow.AddSeconds(110), Guid.Empty, stray.ToJson());
        var first = await NextAsync(events);
        Assert.Equal([stray.Key], KeysOf(first));
        Assert.Equal("~0", (string?)first["position"]);
        Assert.DoesNotContain("#123456", await board.Admin.GetStringAsync(board.Api + "/picture"));

        await board.InsertAsync(DateTimeOffset.UtcNow, Guid.Empty, later.ToJson());
        Assert.Equal([later.Key], KeysOf(await NextAsync(events)));
        await board.Stage.A.Service<ChangeFeed>().StepAsync(default);
        Assert.Contains(later.Key, KeysOf(await board.GetAsync(board.Admin, $"/changes?after={first["position"]}")));
        Assert.Contains("#123456", await board.Admin.GetStringAsync(board.Api + "/picture"));
        await board.Stage.SqlAsync(c => c.Execute($"DELETE FROM drawing_edit WHERE topic_id = 0x{board.Topic:N}"));
    }

    [Fact]
    public async Task An_open_page_gets_an_edit_that_a_repair_adds_and_reloads_if_it_removes_one()
    {
        using var board = await WhiteboardAsync(ring);
        await board.EditAsync(board.Member, Line());
        await using var events = board.Listen();
        await NextAsync(events);
        var (id, old) = (Guid.CreateVersion7(DateTimeOffset.UtcNow.AddHours(-1)), Line());
        await ring.SqlAsync(c =>
            c.Execute($"INSERT INTO drawing_edit VALUES (0x{id:N}, 0, 0x{board.Topic:N}, 0x{id:N}, '{old.ToJson()}')")
        );
        await board.ResetAsync();
        Assert.Equal([old.Key], KeysOf(await NextAsync(events)));

        await ring.SqlAsync(c => c.Execute($"DELETE FROM drawing_edit WHERE id = 0x{id:N}"));
        await board.ResetAsync();
        Assert.True(await events.MoveNextAsync());
        Assert.Equal("replaced", events.Current.Data);
        await board.HashAsync(edits: 1);
    }

    private static async Task<JsonNode> NextAsync(IAsyncEnumerator<SseItem<string>> events)
    {
        Assert.True(await events.MoveNextAsync());
        return JsonNode.Parse(events.Current.Data)!;
    }

    private static IEnumerable<string?> KeysOf(JsonNode changes) => changes["edits"]!.AsArray().Select(e => (string?)e!["edit"]!["key"]);
}
