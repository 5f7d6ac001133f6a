using System.Net;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>Banning somebody and removing all that they wrote, and what deleting leaves behind.</summary>
[Trait("Run", "slow")]
public sealed class RemovalTests(MariaDbStage ring, MySqlStage mysql)
{
    private static int _lastOrigin = 4950;

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_wave_of_three_spammers_is_gone_from_both_boards_after_three_forms(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        using var ann = await TestAccount.NewAsync(stage, stage.B);
        var (slug, spam) = (await ChannelAsync(mona), $"casino{PageTests.Unique()}");
        var old = new[] { await ann.TopicAsync(slug, "Oldest"), await ann.TopicAsync(slug, "Older"), await ann.TopicAsync(slug, "Old") };
        var before = await ListsAsync();
        var spammers = new List<TestAccount>();
        for (var i = 0; i < 3; i++)
        {
            using var spammer = await TestAccount.NewAsync(stage, stage.B);
            spammers.Add(spammer);
            for (var number = 0; number < 4; number++)
                await spammer.TopicAsync(slug, $"{spam} {number}");
            foreach (var (topic, post) in old[..2])
            {
                await ann.CallAsync($"POST posts/{await spammer.ReplyAsync(topic, $"@{ann.Name} {spam}")}/reports", new { reason = spam });
                await spammer.CallAsync($"PUT posts/{post}/reactions/like");
            }
            await spammer.CallAsync(
                "POST conversations",
                new
                {
                    to = new[] { ann.Name, mona.Name },
                    title = spam,
                    body = spam,
                }
            );
            await spammer.CallAsync($"POST posts/{old[2].Post}/reports", new { reason = spam });
        }
        string[] pages =
        [
            "/",
            $"/c/{slug}",
            "/channels",
            "/unread",
            "/messages",
            "/notifications",
            "/moderation",
            $"/t/{old[0].Topic}",
            "/feed",
            $"/t/{old[1].Topic}/feed",
            $"/sitemap/{DateTime.UtcNow:yyyy-MM}.xml",
            $"/search?q=in:{slug}",
        ];
        Assert.NotEqual(before, await ListsAsync());
        Assert.Contains("/feed", await ShowingSpamAsync());

        foreach (var spammer in spammers)
        {
            await mona.Browser.GoAsync($"/u/{spammer.Id}");
            await mona.Browser.FollowAsync("#removal");
            Assert.NotNull((await mona.Browser.SendAsync("#remove")).QuerySelector("#restore"));
        }
        Assert.Equal(before, await ListsAsync());
        Assert.Empty(await ShowingSpamAsync());
        Assert.Empty(await ann.ListAsync("notifications", "id"));
        Assert.DoesNotContain(spammers[2].Name, (await ann.Browser.GoAsync("/people")).Body!.TextContent);
        Assert.Null((await ann.CallAsync($"GET posts/{old[0].Post}"))["reactions"]?["like"]);
        Assert.DoesNotContain(spam, await mona.ListAsync("reports", "reason"));
        Assert.Equal(6, (await mona.Browser.GoAsync($"/u/{spammers[2].Id}/removal")).QuerySelectorAll(".hits .badge").Length);

        // The rows of the channel for a guest, with their order, faces and numbers, and the member's unread posts.
        async Task<string> ListsAsync()
        {
            await stage.StepAsync();
            var found = $"{await ann.CallAsync($"GET channels/{slug}/unread")}";
            foreach (var node in new[] { stage.A, stage.B })
            {
                using var guest = new PlainBrowser(node.Url);
                var rows = (await guest.GoAsync($"/c/{slug}")).QuerySelectorAll(".topics :is(.about, .faces, .replies)");
                found += string.Concat(rows.Select(part => part.OuterHtml));
            }
            return found;
        }

        async Task<List<string>> ShowingSpamAsync()
        {
            var showing = new List<string>();
            foreach (var (node, reader) in new[] { (stage.A, null), (stage.B, null), (stage.B, ann), (stage.A, mona) })
            {
                await node.Service<SearchIndexer>().CatchUpAsync(default);
                using var http = node.Client();
                if (reader is not null)
                    http.DefaultRequestHeaders.Add("Cookie", $"connect={reader.Browser.Cookie("connect")}");
                foreach (var page in pages)
                    if ((await (await http.GetAsync(page)).Content.ReadAsStringAsync()).Contains(spam, StringComparison.Ordinal))
                        showing.Add(page);
            }
            return showing;
        }
    }

    [Fact]
    public async Task Posts_that_arrive_later_are_removed_too_and_undoing_brings_all_back()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.B);
        var slug = await ChannelAsync(mona);
        var (first, second) = (await mona.TopicAsync(slug, "First"), await mona.TopicAsync(slug, "Second"));
        var own = await sam.TopicAsync(slug, "Spam");
        await mona.CallAsync($"PUT accounts/{sam.Id}/removal", new { });
        Assert.Empty((await mona.CallAsync($"PUT accounts/{sam.Id}/removal", new { }))["decided"]!.AsArray());

        var late = ring.A.Service<Uuid7>().Next();
        var row = $"0x{late:N}, {Interlocked.Increment(ref _lastOrigin)}, 0x{first.Topic:N}, 0x{sam.Id:N}, NULL, 'Late', NULL";
        await ring.SqlAsync(c => c.Execute($"INSERT INTO post VALUES ({row})"));
        await ring.StepAsync();
        Assert.Equal(["Second", "First"], await sam.ListAsync($"channels/{slug}/topics", "title"));
        Assert.Equal([$"{first.Post}"], await mona.ListAsync($"topics/{first.Topic}/posts", "id"));
        await sam.RefusedAsync(404, $"GET posts/{late}");
        await sam.RefusedAsync(404, $"GET topics/{own.Topic}");
        await sam.RefusedAsync(403, $"POST topics/{second.Topic}/posts", new { body = "More" });
        Assert.Equal("removed", (string?)(await mona.CallAsync($"GET posts/{late}"))["held"]!["state"]);

        await mona.Browser.GoAsync($"/u/{sam.Id}/removal");
        await mona.Browser.SendAsync("#restore");
        await ring.StepAsync();
        Assert.Equal(["First", "Spam", "Second"], await sam.ListAsync($"channels/{slug}/topics", "title"));
        await sam.ReplyAsync(second.Topic, "I am back");
    }

    [Fact]
    public async Task Lifting_the_ban_keeps_old_posts_removed_and_shows_new_ones()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var slug = await ChannelAsync(mona);
        await sam.TopicAsync(slug, "Before");
        await mona.CallAsync($"PUT accounts/{sam.Id}/removal", new { });
        await mona.CallAsync($"PUT accounts/{sam.Id}/ban", new { });
        await sam.TopicAsync(slug, "After");
        Assert.Equal(["After"], await sam.ListAsync($"channels/{slug}/topics", "title"));
        await mona.CallAsync($"PUT accounts/{sam.Id}/removal", new { });
        Assert.Empty(await mona.ListAsync($"channels/{slug}/topics", "title"));
        await mona.CallAsync($"DELETE accounts/{sam.Id}/removal?keepBan=true&allowMoreReaders=true");
        Assert.Equal(["After", "Before"], await sam.ListAsync($"channels/{slug}/topics", "title"));
        Assert.Equal("banned", (string?)(await mona.CallAsync($"GET accounts/{sam.Id}"))["standing"]);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_restore_keeps_the_ban_from_before_the_removal_unless_a_later_one_has_followed(bool isChanged)
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var until = new DateTimeOffset(DateTime.UtcNow.Date.AddDays(30));
        await mona.CallAsync($"PUT accounts/{sam.Id}/ban", new { until, reason = "Rude" });
        await mona.CallAsync($"PUT accounts/{sam.Id}/removal", new { });
        if (isChanged)
            await mona.CallAsync($"PUT accounts/{sam.Id}/ban", new { until = until = until.AddDays(5), reason = "Rude" });
        var form = await mona.Browser.GoAsync($"/u/{sam.Id}/removal");
        Assert.StartsWith($"{until:yyyy-MM-dd}", form.QuerySelector("#restore time")!.GetAttribute("datetime"));
        await mona.Browser.SendAsync("#restore", ("KeepBan", "true"), ("Reason", "For moderators"));
        var account = (await ring.A.Service<AccountReader>().FindAsync(sam.Id, default))!;
        Assert.Equal((until, "Rude", null), (account.BannedUntil, account.Ban!.Reason, account.State.Text(Removal.Property)));
    }

    [Fact]
    public async Task A_removal_covers_only_what_was_written_before_its_ban_ended()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var slug = await ChannelAsync(mona);
        await sam.TopicAsync(slug, "Before");
        var (after, _) = await sam.TopicAsync(slug, "After");
        var values = $"0x{sam.Id:N}, '{Removal.Property}', '{after:N}', 0x{mona.Id:N}, ''";
        var id = ring.A.Service<Uuid7>().Next();
        await ring.SqlAsync(c => c.Execute($"INSERT INTO decision VALUES (0x{id:N}, {Interlocked.Increment(ref _lastOrigin)}, {values})"));
        await ring.StepAsync();
        Assert.Equal(["After"], await sam.ListAsync($"channels/{slug}/topics", "title"));
    }

    [Fact]
    public async Task Moderators_can_move_replies_of_others_out_of_a_removed_topic()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var slug = await ChannelAsync(mona);
        var (topic, _) = await sam.TopicAsync(slug, "Spam");
        var reply = await mona.ReplyAsync(topic, "Worth keeping");
        await mona.CallAsync($"PUT accounts/{sam.Id}/removal", new { });
        await sam.RefusedAsync(404, $"GET posts/{reply}");
        await ring.A.Service<SearchIndexer>().CatchUpAsync(default);
        await mona.Browser.GoAsync($"/u/{sam.Id}/removal");
        Assert.Equal(2, (await mona.Browser.FollowAsync("#with-replies a")).QuerySelectorAll("article.post").Length);
        var moved = await mona.CallAsync(
            $"POST topics/{topic}/move",
            new
            {
                title = "Kept",
                channel = slug,
                allowMoreReaders = true,
            }
        );
        Assert.Equal(["Worth keeping"], await sam.ListAsync($"topics/{moved["topic"]}/posts", "body"));
    }

    [Fact]
    public async Task Drawings_files_and_rides_lose_what_was_removed_and_get_it_back()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.B);
        using var rides = await TestChannel.CreateAsync(ring, "rides");
        using var gallery = await TestChannel.CreateAsync(ring, "gallery");
        var board = (
            await mona.CallAsync(
                "POST channels/general/topics",
                new
                {
                    title = "Board",
                    body = "Draw",
                    drawing = new { kind = "whiteboard" },
                }
            )
        )["id"];
        var edit = JsonNode.Parse("""{"edits":[{"op":"arrow","key":"k3x9q2mz","points":[0,0,300,100],"color":"#d7263d","width":6}]}""");
        await sam.CallAsync($"POST topics/{board}/drawing/edits", edit);
        var departure = $"{DateTime.UtcNow.AddDays(2):yyyy-MM-dd}T08:00";
        await sam.CallAsync(
            $"POST channels/{rides.Slug}/rides",
            new
            {
                from = "Bonn",
                to = "Kiel",
                departure,
                seats = 3,
            }
        );
        await TestChannel.JsonAsync(gallery.UploadAsync(sam.Api, "spam", TestChannel.Photo()));
        var file = (await TestChannel.JsonAsync(sam.Api.PostAsync("/api/v1/files?name=a.txt", new StringContent("Spam")), 201))["id"];
        await sam.ReplyAsync((Guid)board!, $"[a.txt](/f/{file}/a.txt)");
        using var guest = ring.B.Client();
        Assert.Equal((1, 1, true, true), await ShownAsync());
        await mona.CallAsync($"PUT accounts/{sam.Id}/removal", new { });
        Assert.Equal((0, 0, false, false), await ShownAsync());
        await mona.CallAsync($"DELETE accounts/{sam.Id}/removal");
        Assert.Equal((1, 1, true, true), await ShownAsync());

        async Task<(int, int, bool, bool)> ShownAsync()
        {
            await ring.StepAsync();
            return (
                (await sam.CallAsync($"GET topics/{board}/drawing/changes"))["edits"]!.AsArray().Count,
                (await sam.ListAsync($"channels/{rides.Slug}/rides", "id")).Count,
                (await gallery.CallAsync(gallery.Member, "key/spam")).IsSuccessStatusCode,
                (await guest.GetAsync($"/f/{file}/a.txt")).StatusCode == HttpStatusCode.OK
            );
        }
    }

    [Fact]
    public async Task A_removal_needs_the_right_to_ban_and_a_valid_end()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var max = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        Assert.Contains(max.Name, await mona.RefusedAsync(403, $"PUT accounts/{max.Id}/removal", new { }));
        Assert.Contains("future", await mona.RefusedAsync(422, $"PUT accounts/{sam.Id}/removal", new { until = DateTimeOffset.UnixEpoch }));
        await mona.Browser.GoAsync($"/u/{sam.Id}/removal");
        var page = await mona.Browser.SendAsync("#remove", ("Days", "0"), ("Reason", "Typed"));
        Assert.Contains("Enter 1 to", page.QuerySelector("#remove .fault")!.TextContent);
        Assert.Equal("Typed", page.QuerySelector("#reason")!.GetAttribute("value"));
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Deleted_posts_leave_no_trace_in_lists_and_come_back_when_they_are_restored(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        using var sam = await TestAccount.NewAsync(stage, stage.B);
        using var guest = new PlainBrowser(stage.B.Url);
        var slug = await ChannelAsync(mona);
        var (old, _) = (await mona.TopicAsync(slug, "Old"), await mona.TopicAsync(slug, "New"));
        var (reply, own) = (await sam.ReplyAsync(old.Topic, "Spam"), await sam.TopicAsync(slug, "Spam"));
        Assert.Equal(["Spam 0 1", "Old 1 2", "New 0 1"], await RowsAsync());
        await mona.CallAsync($"DELETE posts/{reply}");
        await sam.CallAsync($"DELETE posts/{own.Post}");
        Assert.Equal(["New 0 1", "Old 0 1"], await RowsAsync());
        Assert.Empty(await mona.ListAsync($"channels/{slug}/unread", "id"));
        await mona.CallAsync($"POST posts/{reply}/restore");
        await sam.CallAsync($"POST posts/{own.Post}/restore");
        await mona.CallAsync($"DELETE posts/{old.Post}");
        Assert.Equal(["Spam 0 1", "Old 1 1", "New 0 1"], await RowsAsync());

        // Title, replies and faces.
        async Task<IEnumerable<string>> RowsAsync()
        {
            await stage.StepAsync();
            return from row in (await guest.GoAsync($"/c/{slug}")).QuerySelectorAll(".topics .topic")
                let replies = row.QuerySelector(".replies")!.TextContent.Trim()[0]
                select $"{row.QuerySelector(".title")!.TextContent} {replies} {row.QuerySelector(".faces")!.ChildElementCount}";
        }
    }

    internal static async Task<string> ChannelAsync(TestAccount moderator, string? audience = null)
    {
        var slug = $"c{Guid.NewGuid():N}";
        await moderator.CallAsync(
            "POST channels",
            new
            {
                slug,
                title = "Harbour",
                audience,
            }
        );
        return slug;
    }
}
