using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Polls;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class PollTests(MariaDbStage ring, MySqlStage mysql)
{
    private static DateTimeOffset Now => DateTimeOffset.UtcNow;

    [Fact]
    public async Task Forms_create_a_poll_and_cast_change_and_withdraw_a_vote_without_scripts()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        var browser = ann.Browser;
        (string, string)[] topic = [("Title", "Our trip"), ("Body", "Vote"), ("PollQuestion", "Which <b>day</b>?")];
        await browser.GoAsync("/c/general/new");
        var refused = await browser.SendAsync("main form", [.. topic, ("PollChoices", "Friday\r\nFriday")]);
        Assert.Contains("“Friday” twice", refused.QuerySelector("#new-poll[open] .fault")!.TextContent);
        Assert.Equal("Friday\r\nFriday", refused.QuerySelector("#poll-choices")!.TextContent);

        var choices = ("PollChoices", " Friday \r\n\r\n<i>Saturday</i>\r\n");
        var page = await browser.SendAsync("main form", topic[1], choices, ("PollClosesAt", "2099-07-01T18:00"), ("PollOffset", "120"));
        Assert.Equal("Which <b>day</b>?", page.QuerySelector(".poll .question")!.TextContent);
        Assert.Equal(["Friday", "<i>Saturday</i>"], page.QuerySelectorAll(".poll .text").Select(text => text.TextContent));
        Assert.Equal("2099-07-01T16:00:00.000Z", page.QuerySelector(".poll time")!.GetAttribute("datetime"));

        var ids = page.QuerySelectorAll(".poll li a").Select(link => link.GetAttribute("data-give")!).ToList();
        foreach (var (id, text) in ids.Zip(["Friday", "<i>Saturday</i>"]))
        {
            await browser.FollowAsync(".poll .meta a");
            page = await browser.SendAsync("#vote", ("choice", id));
            Assert.Equal(text, Assert.Single(page.QuerySelectorAll(".poll .own .text")).TextContent);
            browser.MoveTo(ring.B.Url);
        }
        Assert.Equal(ann.Name, (await browser.FollowAsync(".poll .meta a")).QuerySelector(".name-list a")!.TextContent);
        var form = browser.Path;
        Assert.Contains("0 people voted", (await browser.SendAsync("#withdraw")).QuerySelector(".poll")!.TextContent);

        await browser.GoAsync($"{form}/edit");
        page = await browser.SendAsync("#close");
        Assert.Contains("closed", page.QuerySelector(".poll .meta")!.TextContent);
        Assert.Empty(page.QuerySelectorAll(".poll li a"));
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_person_has_one_vote_and_after_a_partition_the_latest_before_the_closing_counts(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var elsewhere = stage.B.Client(ann.Api.DefaultRequestHeaders.Authorization!.Parameter);
        foreach (var table in new[] { "vote", "secret_vote" })
        {
            var poll = await TestPoll.NewAsync(stage, ann, secret: table != "vote");
            await Task.WhenAll(poll.VoteAsync(ann.Api, [0]), poll.VoteAsync(elsewhere, [1]), poll.VoteAsync(ann.Api, [2]));
            Assert.StartsWith("1: ", await poll.CountedAsync());
            await poll.VoteAsync(ann.Api, [0]);
            await poll.VoteAsync(ann.Api, [0, 1], 422);
            await poll.ArriveAsync(table, ann.Id, Now.AddMinutes(-1), $"'{poll.Ids[1]}'");
            Assert.Equal("1: Tea 1, Coffee 0, Water 0", await poll.CountedAsync());

            var end = (DateTimeOffset)(await ann.PostAsync($"posts/{poll.Post}/poll/close", new { }, 200))["poll"]!["closesAt"]!;
            await poll.VoteAsync(ann.Api, [1], 409);
            await poll.ArriveAsync(table, ann.Id, end.AddMilliseconds(1), $"'{poll.Ids[1]}'");
            await poll.ArriveAsync(table, Guid.CreateVersion7(), end.AddMilliseconds(1), $"'{poll.Ids[1]}'");
            await poll.ArriveAsync(table, Guid.CreateVersion7(), end.AddMilliseconds(-1), $"'{poll.Ids[2]}'");
            await poll.ArriveAsync(
                "poll",
                ann.Id,
                end.AddMilliseconds(1),
                $"'open', '{TestPoll.Question}', 'Water\nTea\nCoffee', 0, 0, 0, 0"
            );
            var after = await poll.ReadAsync();
            Assert.Equal(
                ("2: Water 1, Tea 1, Coffee 0", true, table != "vote"),
                (TestPoll.ResultIn(after), (bool)after["closed"]!, (bool)after["secret"]!)
            );
            Assert.Equal("Tea", (await ann.Browser.GoAsync($"/t/{poll.Topic}")).QuerySelector(".poll .own .text")!.TextContent);
        }
    }

    [Fact]
    public async Task A_poll_closes_at_its_time_and_stays_closed_until_it_is_reopened()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        var poll = await TestPoll.NewAsync(ring, ann);
        await poll.SaveAsync(ann.Api, new PollBody(TestPoll.Question, TestPoll.Choices, ClosesAt: Now.AddMinutes(-1)), 422);
        await poll.ArriveAsync(
            "poll",
            ann.Id,
            Now.AddHours(-1),
            $"'closing', NULL, NULL, 0, 0, {Now.AddSeconds(-1).ToUnixTimeMilliseconds()}, 0"
        );
        await poll.VoteAsync(ann.Api, [0], 409);
        Assert.Empty((await ann.Browser.GoAsync($"/t/{poll.Topic}")).QuerySelectorAll(".poll li a"));
        Assert.True((bool)(await poll.SaveAsync(ann.Api, new PollBody(TestPoll.Question, ["Tea", "Milk"])))["poll"]!["closed"]!);
        await ann.PostAsync($"posts/{poll.Post}/poll/reopen", new { }, 200);
        await poll.VoteAsync(ann.Api, [0]);
    }

    [Fact]
    public async Task An_edit_never_moves_a_vote_to_other_words_also_if_both_race()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var bob = await SignedUp.OnAsync(ring.A);
        var poll = await TestPoll.NewAsync(ring, ann, maxChoices: 2);
        await poll.VoteAsync(bob.Api, [0, 1, 2], 422);
        await poll.VoteAsync(bob.Api, [0, 1]);
        var edit = new PollBody(TestPoll.Question, ["Juice", "Coffee", "Tea"], Multiple: true);
        await poll.SaveAsync(bob.Api, edit, 403);
        await poll.SaveAsync(ann.Api, edit);
        await poll.VoteAsync(ann.Api, [2], 409); // she had read the poll before the edit
        await poll.ArriveAsync("vote", ann.Id, Now, $"'{poll.Ids[2]}'");
        Assert.Equal("1: Juice 0, Coffee 1, Tea 1", await poll.ResultAsync());
        Assert.Equal(1, (int)(await poll.ReadAsync())["outdated"]!);

        PollBody[] others =
        [
            edit with
            {
                Choices = ["Juice", "Beer", "Gin"],
            },
            edit with
            {
                Question = "What do we ban?",
            },
            edit with
            {
                Multiple = false,
            },
        ];
        foreach (var other in others)
        {
            await poll.SaveAsync(ann.Api, other, 409);
            Assert.Equal(0, (int)(await poll.SaveAsync(ann.Api, other with { DiscardVotes = true }))["poll"]!["voters"]!);
            Assert.Equal("1: Juice 0, Coffee 1, Tea 1", TestPoll.ResultIn((await poll.SaveAsync(ann.Api, edit))["poll"]!));
        }
    }

    [Fact]
    public async Task A_vote_appears_on_an_open_page_of_another_node_without_its_voter()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var bob = await SignedUp.OnAsync(ring.A);
        using var guest = ring.B.Client();
        var poll = await TestPoll.NewAsync(ring, ann);
        using var stream = new StreamReader(await guest.GetStreamAsync($"/t/{poll.Topic}/live"));
        await poll.VoteAsync(bob.Api, [1]);
        using var end = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var text = "";
        while (!text.Contains("1 person voted"))
            text += await stream.ReadLineAsync(end.Token) ?? throw new EndOfStreamException();
        Assert.DoesNotContain(bob.Name, text);
        Assert.DoesNotContain("data-take", text);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = ["Run", "all"])]
    public async Task A_poll_moves_with_its_post_and_is_gone_with_it(bool secret)
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var admin = ring.Admin(ring.A);
        var poll = await TestPoll.NewAsync(ring, ann, secret);
        await poll.VoteAsync(ann.Api, [0]);
        await poll.VoteAsync(ann.Api, [1]);
        var other = await ring.TopicAsync();
        await JsonAsync(admin.PostAsJsonAsync($"/api/v1/topics/{poll.Topic}/move", new { posts = new[] { poll.Post }, to = other }));
        await poll.VoteAsync(ann.Api, [2], 404);
        poll = poll with { Topic = other, Post = (Guid)(await JsonAsync(admin.GetAsync($"/api/v1/posts/{poll.Post}")))["movedTo"]! };
        Assert.Equal("1: Tea 0, Coffee 1, Water 0", await poll.CountedAsync());
        await poll.VoteAsync(ann.Api, [2]);
        Assert.Equal("1: Tea 0, Coffee 0, Water 1", await poll.CountedAsync());
        Assert.Equal(secret, (bool)(await poll.ReadAsync())["secret"]!);

        await JsonAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{other}", new { locked = true }));
        await poll.VoteAsync(ann.Api, [0], 403);
        await JsonAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{other}", new { hidden = true }));
        await JsonAsync(ann.Api.GetAsync(poll.Address), 404);
        await JsonAsync(admin.PostAsJsonAsync($"/api/v1/posts/{poll.Post}/erase", new { reason = "Spam" }));
        await JsonAsync(admin.GetAsync(poll.Address), 404);
        Assert.DoesNotContain("Coffee", await admin.GetStringAsync($"/api/v1/topics/{other}/posts"));
        Assert.DoesNotContain("Coffee", await ann.Api.GetStringAsync("/api/v1/account/export"));
    }

    [Fact]
    public async Task Nothing_that_an_administrator_does_reveals_a_secret_vote()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var bob = await SignedUp.OnAsync(ring.A);
        using var admin = ring.Admin(ring.A);
        var (secret, open) = (await TestPoll.NewAsync(ring, ann, secret: true), await TestPoll.NewAsync(ring, ann));
        await secret.VoteAsync(bob.Api, [1]);
        await open.VoteAsync(bob.Api, [1]);
        Assert.Contains(secret.Ids[1], await bob.Api.GetStringAsync($"{secret.Address}/vote"));
        Assert.Contains(bob.Name, await admin.GetStringAsync($"{open.Address}/votes"));
        await JsonAsync(admin.GetAsync($"{secret.Address}/votes"), 403);
        Assert.DoesNotContain(bob.Name, (await ann.Browser.GoAsync($"/p/{secret.Post}/poll")).Body!.InnerHtml);

        using var given = ring.A.Client(
            (string)(await JsonAsync(admin.PostAsJsonAsync("/api/v1/tokens", new { account = bob.Name }), 201))["token"]!
        );
        await JsonAsync(given.GetAsync($"{secret.Address}/vote"), 403);
        await JsonAsync(given.DeleteAsync($"{secret.Address}/vote"), 403);
        await secret.VoteAsync(given, [0], 403);
        await open.VoteAsync(given, [0]);
        Assert.DoesNotContain($"{secret.Post}", await given.GetStringAsync("/api/v1/account/export"));

        var wording = new PollBody(TestPoll.Question, TestPoll.Choices);
        await secret.SaveAsync(admin, wording with { Secret = false, DiscardVotes = true }, 422);

        await JsonAsync(admin.PutAsJsonAsync($"/api/v1/accounts/{bob.Id}/removal", new { reason = "Spam" }));
        Assert.Equal("0: Tea 0, Coffee 0, Water 0", await open.ResultAsync());
        await JsonAsync(admin.PostAsJsonAsync($"/api/v1/accounts/{bob.Id}/close", new { name = bob.Name, posts = "erased" }));
        await JsonAsync(admin.PostAsync($"{secret.Address}/close", null));
        Assert.Equal("1: Tea 0, Coffee 1, Water 0", await secret.ResultAsync());

        await JsonAsync(admin.DeleteAsync(secret.Address));
        Assert.True((bool)(await secret.SaveAsync(admin, wording))["poll"]!["secret"]!);
    }

    [Fact]
    public async Task An_export_keeps_open_votes_and_only_the_totals_of_secret_ones()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var bob = await SignedUp.OnAsync(ring.A);
        using var admin = ring.Admin(ring.A);
        foreach (var secret in new[] { false, true })
        {
            var poll = await TestPoll.NewAsync(ring, ann, secret, maxChoices: 3);
            await poll.VoteAsync(bob.Api, [0, 2]);
            if (secret)
                await JsonAsync(ann.Api.PostAsync($"{poll.Address}/close", null));
            var lines = (await admin.GetStringAsync("/api/v1/export"))
                .Split('\n')
                .Where(line => line.Contains($"\"post\":\"{poll.Post}"))
                .ToList();
            Assert.Equal(!secret, lines.Exists(line => line.Contains($"{bob.Id}")));

            // Another post stands for the post on another board.
            var copy = poll with { Post = (Guid)(await ann.PostAsync($"topics/{poll.Topic}/posts", new { body = "Again" }))["id"]! };
            var objects = lines.ConvertAll(line => JsonNode.Parse(line)!);
            objects.ForEach(item => (item["post"], item["id"]) = (copy.Post, Node.Database.Uuid7.WithTimeOf((Guid)item["id"]!)));
            using var content = new StringContent(
                string.Join('\n', objects.Select(item => item.ToJsonString())),
                null,
                "application/jsonl"
            );
            await JsonAsync(admin.PostAsync("/api/v1/import", content));
            Assert.Equal("1: Tea 1, Coffee 0, Water 1", await copy.ResultAsync());
            await copy.VoteAsync(bob.Api, [1], secret ? 409 : 200);
            Assert.Equal(1, (int)(await copy.ReadAsync())["voters"]!);
        }
    }

    [Fact]
    public async Task Invalid_polls_are_refused_with_the_cause_and_the_largest_one_works()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        var poll = await TestPoll.NewAsync(ring, ann);
        string[] most = [.. Enumerable.Range(0, 50).Select(i => $"{i}".PadRight(255, 'x'))];
        var valid = new PollBody("Which?", most, Multiple: true);
        (PollBody Body, string Field)[] invalid =
        [
            (valid with { Question = "\u200B" }, "question"),
            (valid with { Choices = null }, "choices"),
            (valid with { Choices = ["One"] }, "choices"),
            (valid with { Choices = ["One", null] }, "choices"),
            (valid with { Choices = ["One", "Two\nThree"] }, "choices"),
            (valid with { Choices = ["One", most[0] + "x"] }, "choices"),
            (valid with { Choices = [.. most, "More"] }, "choices"),
            (valid with { MaxChoices = 0 }, "maxChoices"),
            (valid with { Multiple = false, MaxChoices = 2 }, "maxChoices"),
            (valid with { ClosesAt = DateTimeOffset.MaxValue }, "closesAt"),
        ];
        foreach (var (body, field) in invalid)
            Assert.Equal(field, Assert.Single((await poll.SaveAsync(ann.Api, body, 422))["errors"]!.AsObject()).Key);
        var choices = (await poll.SaveAsync(ann.Api, valid))["poll"]!["choices"]!.AsArray();
        poll = poll with { Ids = [.. choices.Select(choice => (string)choice!["id"]!)] };
        var result = await poll.VoteAsync(ann.Api, [.. Enumerable.Range(0, most.Length)]);
        Assert.All(result["poll"]!["choices"]!.AsArray(), choice => Assert.Equal(1, (int)choice!["votes"]!));
    }
}
