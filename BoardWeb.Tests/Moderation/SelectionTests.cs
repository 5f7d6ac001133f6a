using System.Text.Json.Nodes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Tests.Publishing;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>Acting on several topics, posts or reports at once, and undoing it.</summary>
[Trait("Run", "slow")]
public sealed class SelectionTests(MariaDbStage ring)
{
    [Fact]
    public async Task Forms_delete_several_posts_and_undo_it_at_once_or_from_the_log()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.B);
        var (topic, _) = await mona.TopicAsync("general", "Tea");
        await sam.ReplyAsync(topic, "One");
        await sam.ReplyAsync(topic, "Two");

        await mona.Browser.GoAsync($"/moderation/select?topic={topic}");
        var refused = await mona.Browser.SendAsync("#selection", ("Act", "delete"));
        Assert.Contains("Select 1 to", refused.QuerySelector("[role=alert]")!.TextContent);
        var page = await mona.Browser.FollowAsync("#selection a");
        var fields = page.QuerySelectorAll("[name=Selected]:checked").Select((box, i) => ($"Selected[{i}]", box.GetAttribute("value")!));
        var done = await mona.Browser.SendAsync("#selection", [.. fields, ("Act", "delete")]);
        Assert.Contains("3 changes", done.QuerySelector("#done")!.TextContent);
        Assert.Equal(["", "", ""], await mona.ListAsync($"topics/{topic}/posts", "body"));
        await mona.Browser.SendAsync("#done");
        Assert.Equal(["About Tea", "One", "Two"], await sam.ListAsync($"topics/{topic}/posts", "body"));

        var entry = (await mona.Browser.GoAsync("/moderation/log")).QuerySelector(".log [name=Selected]")!.GetAttribute("value")!;
        await mona.Browser.SendAsync("#undo", ("Selected", entry));
        Assert.Single(await sam.ListAsync($"topics/{topic}/posts", "body"), body => body.Length == 0);
    }

    [Fact]
    public async Task Undoing_a_move_returns_each_topic_to_its_channel_but_overrules_no_later_decision()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var (one, two) = (await RemovalTests.ChannelAsync(mona), await RemovalTests.ChannelAsync(mona, "members"));
        var to = await RemovalTests.ChannelAsync(mona);
        Guid[] ids =
        [
            (await mona.TopicAsync(one, "A")).Topic,
            (await mona.TopicAsync(two, "B")).Topic,
            (await mona.TopicAsync(two, "C")).Topic,
        ];
        Assert.Contains(
            "More people",
            await mona.RefusedAsync(
                422,
                "POST decisions",
                new
                {
                    action = "move",
                    ids,
                    channel = to,
                }
            )
        );
        Assert.Empty(await mona.ListAsync($"channels/{to}/topics", "title"));

        var decisions = Entries(
            await mona.CallAsync(
                "POST decisions",
                new
                {
                    action = "move",
                    ids,
                    channel = to,
                    allowMoreReaders = true,
                }
            )
        );
        Assert.Equal(decisions.Reverse().Select(id => $"{id}"), await mona.ListAsync("decisions?limit=3", "id"));
        await mona.CallAsync($"PATCH topics/{ids[2]}", new { channel = one });
        Assert.Equal(2, Entries(await mona.CallAsync("POST decisions/undo", new { decisions })).Length);
        Assert.Equal(["C", "A"], await mona.ListAsync($"channels/{one}/topics", "title"));
        Assert.Equal(["B"], await mona.ListAsync($"channels/{two}/topics", "title"));
        Assert.Empty(Entries(await mona.CallAsync("POST decisions/undo", new { decisions })));
    }

    [Theory]
    [InlineData("close")]
    [InlineData("delete", Traits = ["Run", "all"])]
    [InlineData("reject", Traits = ["Run", "all"])]
    [InlineData("remove-authors", Traits = ["Run", "all"])]
    public async Task An_action_takes_several_posts_out_of_the_queue_and_undoing_puts_them_back(string action)
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (topic, _) = await mona.TopicAsync("general", "Tea");
        Guid[] ids = [await sam.ReplyAsync(topic, "One"), await sam.ReplyAsync(topic, "Two")];
        foreach (var post in ids)
            if (action == "reject")
                await ApprovalTests.HoldAsync(ring, ring.A.Service<Uuid7>().Next(), post, Approval.OfNewMember);
            else
                await mona.CallAsync($"POST posts/{post}/reports", new { reason = "Spam" });
        Assert.Equal(2, await QueuedAsync());
        var decisions = Entries(await mona.CallAsync("POST decisions", new { action, ids }));
        Assert.Equal(0, await QueuedAsync());
        await mona.CallAsync("POST decisions/undo", new { decisions });
        Assert.Equal(2, await QueuedAsync());
        Assert.Equal(["About Tea", "One", "Two"], await sam.ListAsync($"topics/{topic}/posts", "body"));
        await sam.ReplyAsync(topic, "Not banned");
        await mona.Browser.SendAsync("#selection", ("Act", action), ("Selected[0]", $"{ids[0]}"), ("Selected[1]", $"{ids[1]}"));
        Assert.Equal(0, await QueuedAsync());

        async Task<int> QueuedAsync()
        {
            var page = await mona.Browser.GoAsync("/moderation");
            return ids.Count(id => page.QuerySelector($"[name=Selected][value='{id}']") is not null);
        }
    }

    [Fact]
    public async Task A_selection_with_one_wrong_item_changes_nothing_and_names_the_cause()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var ((topic, post), unknown) = (await mona.TopicAsync("general", "Tea"), Guid.CreateVersion7());
        Assert.Contains($"{unknown}", await RefusedAsync("lock", topic, unknown));
        Assert.Contains($"{post}", await RefusedAsync("lock", topic, post));
        Assert.Contains("unpin", await RefusedAsync("burn", topic));
        Assert.Contains("channel", await RefusedAsync("move", topic));
        Assert.Contains(mona.Name, await RefusedAsync("remove-authors", topic));
        Assert.Contains($"{Selections.MaxIds}", await RefusedAsync("lock", [.. Enumerable.Range(0, 201).Select(_ => Guid.NewGuid())]));
        Assert.Contains($"{unknown}", await mona.RefusedAsync(422, "POST decisions/undo", new { decisions = new[] { unknown } }));
        Assert.False((bool)(await mona.CallAsync($"GET topics/{topic}"))["locked"]!);

        Task<string> RefusedAsync(string action, params Guid[] ids) => mona.RefusedAsync(422, "POST decisions", new { action, ids });
    }

    private static Guid[] Entries(JsonNode done) => [.. done["decisions"]!.AsArray().Select(id => (Guid)id!)];
}
