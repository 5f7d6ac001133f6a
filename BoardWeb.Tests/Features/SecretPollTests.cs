using System.Text.Json;
using Connect.BoardWeb.Features.Polls;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.Importers.Transfer;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Nothing tells the totals of a secret poll before it closes, and no vote can follow them.</summary>
[Trait("Run", "slow")]
public sealed class SecretPollTests(MariaDbStage ring)
{
    private const string NoResult = ": Tea , Coffee , Water ";

    private static readonly PollBody Wording = new(TestPoll.Question, TestPoll.Choices);

    [Fact]
    public async Task The_totals_appear_in_the_API_on_pages_and_in_the_export_only_when_the_poll_has_closed()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var bob = await SignedUp.OnAsync(ring.A);
        using var admin = ring.Admin(ring.A);
        var poll = await TestPoll.NewAsync(ring, ann, secret: true);
        var before = await ShownAsync();

        Assert.Equal(NoResult, TestPoll.ResultIn((await poll.VoteAsync(bob.Api, [1]))["poll"]!));
        await ring.StepAsync();
        Assert.Equal(before, await ShownAsync());
        Assert.Equal(NoResult, await poll.ResultAsync());
        Assert.Equal("Coffee", (await bob.Browser.GoAsync($"/t/{poll.Topic}")).QuerySelector(".poll .own .text")!.TextContent);
        Assert.Equal((false, true), await ExportedAsync());

        await JsonAsync(ann.Api.PostAsync($"{poll.Address}/close", null));
        Assert.Equal("1: Tea 0, Coffee 1, Water 0", await poll.ResultAsync());
        Assert.Contains("1 person voted", await ShownAsync());
        Assert.Equal((true, false), await ExportedAsync());

        async Task<string> ShownAsync()
        {
            var shown = $"{(await JsonAsync(admin.GetAsync($"/api/v1/topics/{poll.Topic}/posts")))["items"]![0]!["poll"]}";
            shown += (await ann.Browser.GoAsync($"/t/{poll.Topic}")).QuerySelector(".poll")!.OuterHtml;
            foreach (var page in new[] { "poll", "poll/edit" })
                shown += (await ann.Browser.GoAsync($"/p/{poll.Post}/{page}")).QuerySelector("main")!.TextContent;
            return shown;
        }

        async Task<(bool HasTotals, bool IsNamedAsOpen)> ExportedAsync()
        {
            var lines = (await admin.GetStringAsync("/api/v1/export")).TrimEnd().Split('\n');
            return (
                lines.Any(line => line.Contains($"{poll.Post}") && line.Contains("totals")),
                ExportCheck.Lacks(JsonElement.Parse(lines[^1])).Any(note => note.Contains($"{poll.Post}"))
            );
        }
    }

    [Fact]
    public async Task An_open_page_gets_no_event_for_a_vote()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var guest = ring.B.Client();
        var poll = await TestPoll.NewAsync(ring, ann, secret: true);
        await ring.StepAsync();
        using var stream = new StreamReader(await guest.GetStreamAsync($"/t/{poll.Topic}/live"));
        await ReadUntilReplyAsync("Before the vote");

        await poll.VoteAsync(ann.Api, [1]);
        await ring.StepAsync();

        Assert.DoesNotContain(TestPoll.Question, await ReadUntilReplyAsync("After the vote"));

        async Task<string> ReadUntilReplyAsync(string body)
        {
            await ann.PostAsync($"topics/{poll.Topic}/posts", new { body });
            using var end = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            var text = "";
            while (!text.Contains(body))
                text += await stream.ReadLineAsync(end.Token) ?? throw new EndOfStreamException();
            return text;
        }
    }

    [Fact]
    public async Task An_edit_does_not_tell_whether_a_choice_has_votes()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        var poll = await TestPoll.NewAsync(ring, ann, secret: true);
        await poll.VoteAsync(ann.Api, [1]);

        var withVote = await poll.SaveAsync(ann.Api, Wording with { Choices = ["Tea", "Water"] }, 409);
        var without = await poll.SaveAsync(ann.Api, Wording with { Choices = ["Tea", "Coffee"] }, 409);

        Assert.Equal($"{withVote["errors"]}", $"{without["errors"]}");
        await poll.SaveAsync(ann.Api, Wording with { Choices = [.. TestPoll.Choices, "Gin"] });
    }

    [Fact]
    public async Task The_page_asks_before_it_closes_one()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        var form = $"/p/{(await TestPoll.NewAsync(ring, ann, secret: true)).Post}/poll/edit";
        await ann.Browser.GoAsync(form);
        Assert.Contains("cannot be reopened", (await ann.Browser.SendAsync("#close")).QuerySelector("#confirm")!.TextContent);
        Assert.NotNull((await ann.Browser.GoAsync(form)).QuerySelector("#close"));

        await ann.Browser.SendAsync("#close");
        await ann.Browser.SendAsync("#confirm", ("Confirmed", "true"));
        Assert.Null((await ann.Browser.GoAsync(form)).QuerySelector("#close"));
    }

    [Fact]
    public async Task Neither_reopening_nor_a_new_time_nor_an_import_nor_a_rewind_opens_a_closed_poll()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var poll = await TestPoll.NewAsync(ring, ann, secret: true);
        await poll.VoteAsync(ann.Api, [1]);
        await JsonAsync(mona.Api.PostAsync($"{poll.Address}/close", null));

        await JsonAsync(ann.Api.PostAsync($"{poll.Address}/reopen", null), 409);
        await poll.SaveAsync(ann.Api, Wording with { ClosesAt = DateTimeOffset.UtcNow.AddDays(1) }, 409);
        Assert.Null((await ann.Browser.GoAsync($"/p/{poll.Post}/poll/edit")).QuerySelector("#close"));
        var closing = new
        {
            type = "poll",
            id = Guid.CreateVersion7(),
            post = poll.Post,
            author = ann.Id,
            kind = "closing",
            multiple = false,
            maxChoices = 0,
            closesAt = 0,
            voters = 0,
        };
        using var content = new StringContent(JsonSerializer.Serialize(closing), null, "application/jsonl");
        Assert.Contains("closed secret poll", await (await ada.Api.PostAsync("/api/v1/import", content)).Content.ReadAsStringAsync());
        await mona.CallAsync($"PATCH topics/{poll.Topic}", new { pinned = true });
        await IdeaTests.RewindAsync(ada, mona);
        await poll.VoteAsync(ann.Api, [0], 409);
        Assert.Equal("1: Tea 0, Coffee 1, Water 0", await poll.ResultAsync());

        // A new poll has none of the votes, and a rewind does not bring them into it.
        await JsonAsync(mona.Api.DeleteAsync(poll.Address));
        await poll.SaveAsync(mona.Api, Wording with { Choices = [.. TestPoll.Choices, "Gin"] });
        await mona.CallAsync($"PATCH topics/{poll.Topic}", new { pinned = true });
        await IdeaTests.RewindAsync(ada, mona);
        Assert.StartsWith("0: ", await poll.CountedAsync());
    }
}
