using System.Net;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Channels for ideas and for support, and templates.</summary>
[Trait("Run", "slow")]
public sealed class IdeaTests(MariaDbStage ring)
{
    [Fact]
    public async Task Ideas_are_listed_by_votes_and_each_reader_sees_only_their_own_vote()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        using var tom = await TestAccount.NewAsync(ring, ring.A);
        var slug = await ChannelAsync(ada);
        var (lights, _) = await ada.TopicAsync(slug, "Lights <b>");
        var (crane, _) = await ada.TopicAsync(slug, "Crane");
        var (secret, _) = await ada.TopicAsync(slug, "Secret");
        await ada.CallAsync($"PATCH topics/{secret}", new { audience = "moderators" });
        await sam.RefusedAsync(404, $"PUT topics/{secret}/vote");

        await sam.Browser.GoAsync($"/c/{slug}");
        var page = await sam.Browser.SendAsync($"#vote-{lights}");
        await sam.CallAsync($"PUT topics/{lights}/vote");
        Assert.Equal("2 open ideas", page.QuerySelector(".ideas h2")!.TextContent);
        Assert.Equal(["Lights <b>", "Crane"], page.QuerySelectorAll(".ideas .title").Select(title => title.TextContent));
        var first = await sam.CallAsync($"GET channels/{slug}/ideas?limit=1");
        Assert.Equal(["Crane"], await sam.ListAsync($"channels/{slug}/ideas?after={first["next"]}", "title"));

        // Members share rendered pages from the second request on.
        foreach (var reader in new[] { sam, tom, sam, tom, sam, tom })
        {
            var button = (await reader.Browser.GoAsync($"/t/{lights}")).QuerySelector(".idea-votes")!;
            Assert.Equal(("1", reader == sam ? "true" : "false"), (button.TextContent, button.GetAttribute("aria-pressed")));
        }
        await tom.Browser.SendAsync($"#vote-{lights}");
        await ada.CallAsync($"PATCH topics/{lights}/idea", new { status = "done" });
        await ada.CallAsync($"PATCH topics/{crane}", new { locked = true });
        await ada.RefusedAsync(403, $"PUT topics/{lights}/vote");
        await sam.RefusedAsync(403, $"PUT topics/{crane}/vote");
        await sam.CallAsync($"DELETE topics/{lights}/vote");
        Assert.Equal(["Crane"], await sam.ListAsync($"channels/{slug}/ideas", "title"));
        Assert.Equal(["1"], await sam.ListAsync($"channels/{slug}/ideas?view=done", "votes"));
        await sam.RefusedAsync(422, $"GET channels/{slug}/ideas?view=soon");
    }

    [Fact]
    public async Task Merged_topics_and_merged_accounts_count_each_voter_once()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        using var tom = await TestAccount.NewAsync(ring, ring.A);
        var slug = await ChannelAsync(ada);
        var (lights, _) = await ada.TopicAsync(slug, "Lights");
        var (lamps, _) = await ada.TopicAsync(slug, "Lamps");
        foreach (var (voter, topic) in new[] { (sam, lights), (sam, lamps), (tom, lamps), (ada, lamps) })
            await voter.CallAsync($"PUT topics/{topic}/vote");

        await mona.CallAsync($"POST topics/{lamps}/move", new { to = lights });
        Assert.Equal(["3"], await VotesAsync());
        await ada.CallAsync($"DELETE topics/{lights}/vote");
        Assert.Equal(["2"], await VotesAsync());
        await RewindAsync(ada, mona);
        Assert.Equal(["2", "1"], await VotesAsync());
        await ada.CallAsync($"PUT accounts/{tom.Id}/merge", new { into = sam.Name });
        Assert.Equal(["1", "1"], await VotesAsync());
        await sam.CallAsync($"DELETE topics/{lamps}/vote");
        Assert.Equal(["1", "0"], await VotesAsync());
        await ada.CallAsync($"PUT accounts/{sam.Id}/removal", new { reason = "spam" });
        Assert.Equal(0, (int)(await ada.CallAsync($"GET topics/{lights}/idea"))["votes"]!);

        Task<List<string>> VotesAsync() => ada.ListAsync($"channels/{slug}/ideas", "votes");
    }

    [Fact]
    public async Task An_assignee_gets_a_list_and_a_notification_but_no_access()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var slug = await ChannelAsync(ada, "support");
        foreach (var restriction in new object[] { new { audience = "moderators" }, new { hidden = true } })
        {
            var (secret, _) = await ada.TopicAsync(slug, "Secret");
            await ada.CallAsync($"PATCH topics/{secret}", restriction);
            await ada.CallAsync($"PATCH topics/{secret}/idea", new { assignee = sam.Name });
            await sam.RefusedAsync(404, $"GET topics/{secret}/idea");
        }
        Assert.Empty(await sam.ListAsync("notifications", "title"));
        Assert.Null((await sam.Browser.GoAsync("/")).QuerySelector("a[href='/assigned']"));

        var (topic, _) = await sam.TopicAsync(slug, "Leak");
        await ada.CallAsync($"PATCH topics/{topic}/idea", new { assignee = sam.Name });
        var page = await sam.Browser.GoAsync($"/t/{topic}");
        Assert.Contains($"{sam.Name} takes care of it", page.QuerySelector(".idea-bar")!.TextContent);
        Assert.NotNull((await sam.Browser.GoAsync("/")).QuerySelector("a[href='/assigned']"));
        Assert.Equal(["Leak"], await sam.ListAsync("assigned", "title"));
        await sam.RefusedAsync(403, $"PATCH topics/{topic}/idea", new { assignee = "" });
        await sam.RefusedAsync(409, $"PUT topics/{topic}/vote");
        await ada.RefusedAsync(422, $"PATCH topics/{topic}/idea", new { status = "soon" });

        await ada.CallAsync($"PATCH topics/{topic}/idea", new { status = "done" });
        Assert.Empty(await sam.ListAsync("assigned", "title"));
        await ada.ReplyAsync(topic, "It has a new seal");
        Assert.Empty(await sam.ListAsync("assigned", "title"));
        await sam.ReplyAsync(topic, "It still leaks");
        await ada.ReplyAsync(topic, "Mine too");
        Assert.Equal("Open", (await sam.Browser.GoAsync($"/t/{topic}")).QuerySelector(".chip bdi")!.TextContent);
        Assert.Equal(["open"], await sam.ListAsync($"channels/{slug}/ideas?view=open", "status"));
        Assert.Empty(await sam.ListAsync($"channels/{slug}/ideas?view=done", "title"));
        Assert.Equal(["Leak"], await sam.ListAsync("assigned", "title"));
        await ada.CallAsync($"PATCH topics/{topic}/idea", new { status = "done" });
        Assert.Empty(await sam.ListAsync($"channels/{slug}/ideas", "title"));
        var told = (await sam.Browser.GoAsync("/notifications")).Body!.TextContent;
        Assert.Contains("assigned this topic to you", told);
        Assert.Contains("set the status of the topic to “Done”", told);
        await ada.CallAsync($"POST accounts/{sam.Id}/close", new { name = sam.Name, posts = "anonymous" });
        Assert.Null((await ada.CallAsync($"GET topics/{topic}/idea"))["assignee"]);
    }

    [Fact]
    public async Task The_assignee_sets_the_status_until_the_topic_is_locked_or_given_to_somebody_else()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        using var tom = await TestAccount.NewAsync(ring, ring.A);
        var (topic, _) = await tom.TopicAsync(await ChannelAsync(ada, "support"), "Leak");
        var (call, link) = ($"PATCH topics/{topic}/idea", "[data-menu=status]");
        await sam.RefusedAsync(403, call, new { status = "done" });
        await ada.CallAsync(call, new { assignee = sam.Name });

        foreach (var reader in new[] { sam, tom, sam, tom, sam, tom })
            Assert.Equal(reader == sam, (await reader.Browser.GoAsync($"/t/{topic}")).QuerySelector(link) is not null);
        Assert.Null((await sam.Browser.GoAsync($"/t/{topic}")).QuerySelector("[data-menu=assignee]"));
        await sam.Browser.FollowAsync(link);
        Assert.Equal("Done", (await sam.Browser.SendAsync("#choices", ("give", "done"))).QuerySelector(".chip bdi")!.TextContent);
        Assert.Contains("decision", await tom.ListAsync("notifications", "kind"));
        var made = await sam.CallAsync("POST tokens", new { label = "own", scopes = (string[])["read", "write"] });
        using var program = sam with { Api = ring.A.Client($"{made["token"]}"), Browser = new(ring.A.Url) };
        await program.CallAsync(call, new { status = "waiting", assignee = sam.Name });
        await sam.RefusedAsync(403, call, new { status = "done", assignee = tom.Name });
        await tom.RefusedAsync(403, call, new { status = "done" });

        await ada.CallAsync($"PATCH topics/{topic}", new { locked = true });
        await sam.RefusedAsync(403, call, new { status = "done" });
        await ada.CallAsync($"PATCH topics/{topic}", new { locked = false });
        await ada.CallAsync(call, new { assignee = tom.Name });
        await sam.RefusedAsync(403, call, new { status = "done" });
        await ada.CallAsync($"PUT accounts/{tom.Id}/merge", new { into = sam.Name });
        await sam.CallAsync(call, new { status = "done" });
    }

    [Fact]
    public async Task A_new_topic_begins_with_the_template_which_must_be_filled_in()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var slug = await ChannelAsync(ada, kind: null);
        await ada.Browser.GoAsync($"/c/{slug}/settings");
        var page = await ada.Browser.SendAsync("#template", ("Body", new string('x', 4001)));
        Assert.Equal(4001, page.QuerySelector("#template textarea")!.TextContent.Length);
        await ada.Browser.SendAsync("#template", ("Body", "Boat:\r\n\r\n</textarea>"));

        page = await ada.Browser.GoAsync($"/c/{slug}/new");
        Assert.Equal("Boat:\n\n</textarea>", page.QuerySelector("#body")!.TextContent);
        page = await ada.Browser.SendAsync("main form", ("Title", "Help"), ("Body", "Boat:\r\n\r\n</textarea>"));
        Assert.Contains("Fill in the template", page.Body!.TextContent);
        await ada.Browser.SendAsync("main form", ("Title", "Help"), ("Body", "Boat: Tern"));
        Assert.Equal(["Help"], await ada.ListAsync($"channels/{slug}/topics", "title"));
        await ada.CallAsync($"PUT channels/{slug}/template", new { body = "" });
        Assert.Equal("", (await ada.Browser.GoAsync($"/c/{slug}/new")).QuerySelector("#body")!.TextContent);
    }

    [Fact]
    public async Task A_rewind_restores_kind_status_and_assignee_and_asks_before_a_template_gets_more_readers()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var eve = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var slug = await ChannelAsync(ada);
        var (topic, _) = await ada.TopicAsync(slug, "Lights");
        await ada.CallAsync($"PUT topics/{topic}/vote");
        await ada.CallAsync($"PATCH channels/{slug}", new { audience = "moderators" });
        await ada.CallAsync($"PUT channels/{slug}/template", new { body = "For staff" });
        var before = $"{await ada.CallAsync($"GET topics/{topic}/idea")}";

        await eve.CallAsync($"PATCH topics/{topic}/idea", new { status = "declined", assignee = eve.Name });
        await eve.CallAsync($"PUT channels/{slug}/template", new { body = "For all" });
        await eve.RefusedAsync(422, $"PUT channels/{slug}/kind", new { kind = "gallery" });
        await eve.CallAsync($"PUT channels/{slug}/kind", new { kind = "" });
        Assert.Null((await ada.Browser.GoAsync($"/t/{topic}")).QuerySelector(".idea-bar"));
        await ada.CallAsync($"PATCH channels/{slug}", new { audience = "members", allowMoreReaders = true });

        await RewindAsync(ada, eve);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, ada.Browser.Status);
        await ada.Browser.SendAsync("#more-readers", ("AllowMoreReaders", "true"));
        Assert.Equal(before, $"{await ada.CallAsync($"GET topics/{topic}/idea")}");
        Assert.Equal("For staff", $"{(await ada.CallAsync($"GET channels/{slug}/template"))["body"]}");
    }

    internal static async Task<string> ChannelAsync(TestAccount by, string? kind = "ideas")
    {
        var slug = $"i{Guid.NewGuid():N}"[..16];
        await by.CallAsync(
            "POST channels",
            new JsonObject
            {
                ["slug"] = slug,
                ["title"] = "Ideas",
                ["kind"] = kind,
            }
        );
        return slug;
    }

    internal static async Task RewindAsync(TestAccount by, TestAccount person)
    {
        await by.Browser.GoAsync($"/admin/rewind?person={person.Id}&since=2020-01-01T00:00");
        await by.Browser.SendAsync("#rewind");
    }
}
