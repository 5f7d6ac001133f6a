using System.Net;
using Connect.BoardWeb.Tests.Groups;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>A rewind takes held and reported posts back to a channel that has its own moderators.</summary>
[Trait("Run", "slow")]
public sealed class RewoundMoveTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_reported_post_returns_with_the_reports_that_it_had_and_later_ones_stay_with_the_board()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var carl = await TestAccount.NewAsync(ring, ring.A);
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (home, open) = await TopicsAsync(carl);
        var post = await sam.ReplyAsync(home, "Secret");
        await ada.CallAsync($"POST posts/{post}/reports", new { reason = "Early" });
        await mona.CallAsync($"POST topics/{home}/move", new { to = open, allowMoreReaders = true });
        var copy = (await ada.ListAsync($"topics/{open}/posts", "id"))[^1];
        var later = (await ring.AdminAsync($"POST posts/{copy}/reports", "{'reason':'Late'}"))["id"];
        await PlaceAsync(open);

        Assert.Equal(HttpStatusCode.OK, await RewindAsync(ada, mona));

        Assert.DoesNotContain("Secret", await BodiesAsync(ada, open));
        Assert.Contains("Secret", await BodiesAsync(sam, home));
        Assert.Equal("Early", Assert.Single(await carl.ListAsync("reports", "reason")));
        Assert.Contains($"{later}", await ada.ListAsync("reports", "id"));
        await ada.CallAsync($"DELETE posts/{post}");
    }

    [Theory, InlineData(""), InlineData("text"), InlineData("poll")]
    public async Task An_approved_post_is_held_again_and_keeps_no_other_post_public(string change)
    {
        var isEdited = change.Length > 0;
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var carl = await TestAccount.NewAsync(ring, ring.A);
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (home, open) = await TopicsAsync(carl);
        var word = $"w{PageTests.Unique().ToLowerInvariant()}";
        await ada.ReplyAsync(home, "Secret");
        await ada.CallAsync("PUT words", new { word, effect = "wait" });
        var post = await sam.ReplyAsync(home, word);
        await ring.AdminAsync($"DELETE words?word={word}");
        await mona.CallAsync("POST decisions", new { action = "approve", ids = new[] { post } });
        await mona.CallAsync($"POST topics/{home}/move", new { to = open, allowMoreReaders = true });
        var copy = (await ada.ListAsync($"topics/{open}/posts", "id"))[^1];
        if (change == "poll")
            await ada.CallAsync($"PUT posts/{copy}/poll", new { question = "Ban?", choices = (string[])["Yes", "No"] });
        if (change == "text")
            await ada.CallAsync($"PUT posts/{copy}", new { body = $"{word} and more" });
        await PlaceAsync(open);

        Assert.Equal(isEdited ? HttpStatusCode.Conflict : HttpStatusCode.OK, await RewindAsync(ada, mona));

        Assert.Equal("Public", Assert.Single(await BodiesAsync(carl, open), body => body.Length > 0));
        Assert.Contains("Secret", await BodiesAsync(sam, home));
        if (isEdited)
            Assert.DoesNotContain(await BodiesAsync(carl, home), body => body.Contains(word, StringComparison.Ordinal));
        else
            Assert.Equal($"{post}", Assert.Single(await carl.ListAsync("waiting", "id")));
        await ada.CallAsync(isEdited ? $"DELETE posts/{copy}" : $"DELETE posts/{post}");
    }

    [Fact]
    public async Task A_removed_post_leaves_the_rewind_unfinished_until_it_is_restored()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var ((home, _), (other, _)) = (await ada.TopicAsync("general", "Tea"), await ada.TopicAsync("general", "Coffee"));
        Guid[] posts = [await ada.ReplyAsync(home, "Fine"), await sam.ReplyAsync(home, "Removed")];
        await mona.CallAsync($"POST topics/{home}/move", new { to = other, posts });
        await ada.CallAsync($"PUT accounts/{sam.Id}/removal", new { });

        Assert.Equal(HttpStatusCode.Conflict, await RewindAsync(ada, mona));
        Assert.Contains("Fine", await BodiesAsync(ada, home));

        await ada.CallAsync($"DELETE accounts/{sam.Id}/removal");
        Assert.Equal(HttpStatusCode.OK, await RewindAsync(ada, mona));
        Assert.Contains("Removed", await BodiesAsync(ada, home));
    }

    private static Task<List<string>> BodiesAsync(TestAccount reader, Guid topic) => reader.ListAsync($"topics/{topic}/posts", "body");

    /// <summary>A topic for members with this moderator, and a public one.</summary>
    private async Task<(Guid Home, Guid Open)> TopicsAsync(TestAccount moderator)
    {
        var club = await ring.ChannelWithAsync("'audience':'members'");
        await ring.AdminAsync($"PATCH channels/{club}", $"{{'moderators':{{'people':['{moderator.Name}']}},'allowMoreReaders':true}}");
        await ring.A.StepAsync();
        return (await ring.TopicInAsync(club), await ring.TopicInAsync(await ring.ChannelWithAsync(), "Public"));
    }

    /// <summary>From now on, only moderators of the board get what was held or reported in the topic.</summary>
    private async Task PlaceAsync(Guid topic)
    {
        var channel = await ring.ChannelWithAsync();
        await ring.AdminAsync($"PATCH topics/{topic}", $"{{'channel':'{channel}','allowMoreReaders':true}}");
    }

    private async Task<HttpStatusCode> RewindAsync(TestAccount user, TestAccount person)
    {
        await user.Browser.GoAsync($"/admin/rewind?person={person.Id}&since=2020-01-01T00:00");
        await user.Browser.SendAsync("#rewind", ("AllowMoreReaders", "true"));
        await ring.A.StepAsync();
        return user.Browser.Status;
    }
}
