using System.Net;
using Connect.BoardWeb.Features.SavedReplies;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Texts that the staff share.</summary>
[Trait("Run", "slow")]
public sealed class SavedReplyTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_moderator_adds_changes_and_deletes_a_reply_without_scripts_and_the_log_brings_it_back()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var title = $"<b>Logs {PageTests.Unique()}";
        await mona.Browser.GoAsync(SavedRepliesModel.Address);
        for (var i = 0; i < 2; i++)
            await mona.Browser.SendAsync("#saved-reply", ("Title", title), ("Body", "Attach the **log**."));
        var refused = await mona.Browser.SendAsync("#saved-reply", ("Title", title.ToUpperInvariant()), ("Body", "Another text"));
        Assert.Contains("has this title", refused.QuerySelector("#title + .fault")!.TextContent);
        Assert.Equal("Another text", refused.QuerySelector("#saved-reply textarea")!.TextContent);

        var id = (await mona.ListAsync("saved-replies", "id"))[(await mona.ListAsync("saved-replies", "title")).IndexOf(title)];
        var form = await mona.Browser.FollowAsync($"#replies a[href$='{id}']");
        Assert.Equal("Attach the **log**.", form.QuerySelector("#saved-reply textarea")!.TextContent);
        await mona.Browser.SendAsync("#saved-reply", ("Body", "First\r\n\r\n\"Second\""));
        Assert.Equal("First\n\n\"Second\"", Assert.Single(await OfferedAsync()));

        await mona.Browser.GoAsync(SavedRepliesModel.Address);
        await mona.Browser.SendAsync($"#replies form:has([value='{id}'])");
        Assert.Empty(await OfferedAsync());
        var lines = (await mona.Browser.GoAsync("/moderation/log")).QuerySelectorAll(".log li");
        var line = lines.First(each => each.TextContent.Contains($"{mona.Name}: deleted a saved reply", StringComparison.Ordinal));
        await mona.CallAsync("POST decisions/undo", new { decisions = new[] { line.QuerySelector("input")!.GetAttribute("value") } });
        Assert.Equal("First\n\n\"Second\"", Assert.Single(await OfferedAsync()));

        async Task<IEnumerable<string?>> OfferedAsync() =>
            from button in (await mona.Browser.GoAsync($"{SavedRepliesModel.Address}?handler=menu")).QuerySelectorAll("button")
            where button.TextContent == title
            select button.GetAttribute("value");
    }

    [Fact]
    public async Task Only_staff_get_the_replies_and_their_button()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var reply = new { title = $"Version {PageTests.Unique()}", body = "Which version?" };
        var id = (Guid)(await mona.CallAsync("POST saved-replies", reply))["id"]!;
        var (topic, _) = await sam.TopicAsync("general", "It fails");
        Assert.NotNull((await mona.Browser.GoAsync($"/t/{topic}")).QuerySelector(".bar [data-tool=SavedReply]"));
        Assert.DoesNotContain("Saved repl", (await sam.Browser.GoAsync($"/t/{topic}")).Body!.InnerHtml);
        await sam.Browser.GoAsync($"{SavedRepliesModel.Address}?handler=menu");
        Assert.Equal(HttpStatusCode.Forbidden, sam.Browser.Status);
        await sam.RefusedAsync(403, "GET saved-replies");
        await sam.RefusedAsync(403, "POST saved-replies", reply);
        await sam.RefusedAsync(403, $"DELETE saved-replies/{id}");

        await mona.RefusedAsync(404, $"PUT saved-replies/{topic}", reply);
        await mona.RefusedAsync(422, $"PUT saved-replies/{id}", reply with { title = " " });
        await mona.RefusedAsync(422, $"PUT saved-replies/{id}", reply with { body = new string('x', SavedReplyStore.MaxBody + 1) });
        await mona.CallAsync($"DELETE saved-replies/{id}");
        Assert.DoesNotContain(reply.title, await mona.ListAsync("saved-replies", "title"));
    }
}
