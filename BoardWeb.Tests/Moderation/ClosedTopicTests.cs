using System.Net;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>What follows from locking, hiding or emptying a topic.</summary>
[Trait("Run", "slow")]
public sealed class ClosedTopicTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_lock_ends_the_changes_of_the_author_except_deleting_and_hiding_closes_the_reports()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.B);
        var (topic, post) = await sam.TopicAsync("general", "Tea");
        await mona.CallAsync($"POST posts/{post}/reports", new { reason = "Rude" });
        await sam.Browser.GoAsync($"/p/{post}");
        await mona.CallAsync($"PATCH topics/{topic}", new { locked = true });
        await mona.CallAsync($"PUT posts/{post}", new { body = "Polite" });
        await ring.StepAsync();

        Assert.Equal("Too late", (await sam.Browser.SendAsync("#edit", ("Body", "Too late"))).QuerySelector("#unsaved")!.TextContent);
        Assert.Equal(HttpStatusCode.Forbidden, sam.Browser.Status);
        Assert.Contains("locked", await sam.RefusedAsync(403, $"PUT posts/{post}", new { body = "Rude again" }));
        await sam.RefusedAsync(403, $"PUT posts/{post}/poll", new { question = "Rude?", choices = (string[])["Yes", "No"] });
        await sam.RefusedAsync(403, $"PUT topics/{topic}/tags", new { tags = (string[])["rude"] });
        await sam.RefusedAsync(403, $"PATCH topics/{topic}", new { title = "Rude" });
        var page = await sam.Browser.GoAsync($"/p/{post}");
        Assert.Equal(["locked", "delete"], page.QuerySelectorAll("#edit, #edit-poll, #locked, #delete").Select(found => found.Id!));
        await sam.CallAsync($"DELETE posts/{post}");
        await sam.RefusedAsync(403, $"POST posts/{post}/restore");

        Assert.Contains($"{post}", await mona.ListAsync("reports", "post"));
        await mona.CallAsync($"PATCH topics/{topic}", new { hidden = true });
        Assert.DoesNotContain($"{post}", await mona.ListAsync("reports", "post"));
    }

    [Fact]
    public async Task In_an_archived_channel_members_get_no_link_to_reply_and_can_only_take_a_reaction_back()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        const string Offers = "a[href$='#reply'], .choose, #react [name=give]";
        var slug = await RemovalTests.ChannelAsync(ada);
        var (_, post) = await ada.TopicAsync(slug, "Tea");
        await sam.CallAsync($"PUT posts/{post}/reactions/thanks");
        await ada.CallAsync($"PATCH channels/{slug}", new { archived = true });

        Assert.NotEmpty((await ada.Browser.GoAsync($"/p/{post}")).QuerySelectorAll(Offers));
        Assert.Empty((await sam.Browser.GoAsync($"/p/{post}")).QuerySelectorAll(Offers));
        Assert.Contains("archived", await sam.RefusedAsync(403, $"PUT posts/{post}/reactions/like"));
        await sam.Browser.SendAsync("#react", ("take", "thanks"));
        await ada.CallAsync($"PUT posts/{post}/reactions/like");

        Assert.Equal([ada.Name], await sam.ListAsync($"posts/{post}/reactions", "name"));
    }

    [Fact]
    public async Task A_topic_without_posts_is_gone_for_others_until_one_is_restored()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var guest = new PlainBrowser(ring.B.Url);
        var title = PageTests.Unique();
        var (topic, post) = await mona.TopicAsync("general", title);
        await mona.CallAsync($"DELETE posts/{post}");
        await ring.StepAsync();
        foreach (var address in new[] { $"/t/{topic}", $"/p/{post}", $"/t/{topic}/feed", "/", "/feed" })
            Assert.DoesNotContain(title, (await guest.GoAsync(address)).DocumentElement.OuterHtml);

        await mona.CallAsync($"POST posts/{post}/restore");
        await ring.StepAsync();
        Assert.Contains(title, (await guest.GoAsync($"/t/{topic}")).Title);
        Assert.Equal(HttpStatusCode.OK, guest.Status);
    }
}
