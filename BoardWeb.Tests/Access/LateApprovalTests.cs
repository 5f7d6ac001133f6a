using System.Net;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Access;

/// <summary>Approving what was rejected brings words back, so it asks like a restoration.</summary>
[Trait("Run", "slow")]
public sealed class LateApprovalTests(MariaDbStage ring)
{
    [Theory]
    [InlineData("reply", "call")]
    [InlineData("topic", "call")]
    [InlineData("reply", "selection")]
    [InlineData("reply", "page")]
    [InlineData("topic", "page")]
    public async Task Approving_a_rejected_post_asks_if_its_channel_was_opened_since(string what, string way)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var (channel, post) = await RejectedAsync(ada, what);
        await ada.CallAsync($"PATCH channels/{channel}", new { audience = "everybody", allowMoreReaders = true });
        using var guest = ring.A.Client();

        if (way == "page")
        {
            await ada.Browser.GoAsync($"/p/{post}");
            await ada.Browser.SendAsync("form.approve", ("act", "approve"));
        }
        else if (way == "selection")
            await ada.RefusedAsync(422, "POST decisions", new { action = "approve", ids = new[] { post } });
        else
            await ada.RefusedAsync(422, $"POST waiting/{post}/approve", new { });
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync($"/p/{post}")).StatusCode);

        if (way == "page")
            await ada.Browser.SendAsync("#more-readers", ("AllowMoreReaders", "true"));
        else
            await ada.CallAsync($"POST waiting/{post}/approve?allowMoreReaders=true", new { });
        Assert.Equal(HttpStatusCode.OK, (await guest.GetAsync($"/p/{post}")).StatusCode);
    }

    [Theory]
    [InlineData("reply")]
    [InlineData("topic")]
    public async Task Approving_a_rejected_post_for_the_same_readers_does_not_ask(string what)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var (_, post) = await RejectedAsync(ada, what);

        Assert.Single((await ada.CallAsync($"POST waiting/{post}/approve", new { }))["decided"]!.AsArray());
    }

    private async Task<(string Channel, Guid Post)> RejectedAsync(TestAccount admin, string what)
    {
        using var bob = await TestAccount.NewAsync(ring, ring.A);
        var word = $"w{PageTests.Unique().ToLowerInvariant()}";
        var channel = $"c{Guid.NewGuid():N}";
        await admin.CallAsync(
            "POST channels",
            new
            {
                slug = channel,
                title = "Among us",
                audience = "members",
            }
        );
        await admin.CallAsync("PUT words", new { word, effect = "wait" });
        await ring.StepAsync();
        var post =
            what == "topic"
                ? (await bob.TopicAsync(channel, word)).Post
                : await bob.ReplyAsync((await admin.TopicAsync(channel, "Plans")).Topic, word);
        await admin.CallAsync($"DELETE words?word={word}");
        await admin.CallAsync($"POST waiting/{post}/reject", new { });
        return (channel, post);
    }
}
