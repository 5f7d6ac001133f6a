using System.Net;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Files;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>The texts of the board name only files that their readers can see.</summary>
[Trait("Run", "slow")]
public sealed class BoardTextFileTests(MariaDbStage ring)
{
    [Theory]
    [InlineData("moderators", "Members", false)]
    [InlineData("members", "Members", true)]
    [InlineData("members", "Board", false)]
    [InlineData("everybody", "Everybody", true)]
    public async Task A_page_is_saved_only_if_its_readers_can_see_its_file(string audience, string readers, bool isSaved)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var (link, slug) = (await FileForAsync(ada, audience), $"p{Guid.NewGuid():N}");
        await ada.Browser.GoAsync("/admin/pages/edit");

        var page = await ada.Browser.SendAsync("#page", ("Title", "Plans"), ("Slug", slug), ("Body", link), ("Readers", readers));

        Assert.Equal(isSaved ? HttpStatusCode.OK : HttpStatusCode.UnprocessableEntity, ada.Browser.Status);
        if (!isSaved)
        {
            Assert.Contains("Not all readers", page.QuerySelector("#page")!.TextContent, StringComparison.Ordinal);
            Assert.Contains(link, page.QuerySelector("#page textarea")!.TextContent, StringComparison.Ordinal);
            return;
        }
        await ada.Browser.GoAsync("/admin/pages");
        await ada.Browser.SendAsync($"#delete-{slug}");
        await ada.Browser.SendAsync("#confirm", ("Confirmed", "true"));
    }

    [Theory]
    [InlineData("/admin/newcomers", "#message", "Body")]
    [InlineData("/settings", "main form", "Rules")]
    [InlineData("/settings", "main form", "Welcome")]
    public async Task Other_texts_refuse_a_file_that_somebody_has_posted_for_the_staff(string path, string form, string field)
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var link = await FileForAsync(mona, "moderators");
        await ada.Browser.GoAsync(path);

        var page = await ada.Browser.SendAsync(form, (field, link));

        Assert.Equal(HttpStatusCode.UnprocessableEntity, ada.Browser.Status);
        Assert.Contains("Not all readers", page.QuerySelector("main")!.TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deleted_file_in_the_saved_rules_does_not_block_the_settings()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var link = await FileForAsync(ada, "everybody");
        var rules = (await ada.Browser.GoAsync("/settings")).QuerySelector("[name=Rules]")!.TextContent;
        using var mona = await TestAccount.NewAsync(ring, ring.A, "administrator");
        await ada.Browser.SendAsync("main form", ("Rules", link));
        await ada.CallAsync($"DELETE files/{FileAddress.In(link, 1).Single()}");

        await mona.Browser.GoAsync("/settings");
        await mona.Browser.SendAsync("main form");
        var status = mona.Browser.Status;
        await mona.Browser.GoAsync("/settings");
        await mona.Browser.SendAsync("main form", ("Rules", rules));

        Assert.Equal(HttpStatusCode.OK, status);
    }

    /// <summary>The Markdown of a new file, which is in a topic with this audience.</summary>
    private static async Task<string> FileForAsync(TestAccount owner, string audience)
    {
        using var content = new StringContent($"{Guid.NewGuid()}");
        var body = (string)(await TestChannel.JsonAsync(owner.Api.PostAsync("/api/v1/files?name=plan.txt", content), 201))["markdown"]!;
        await owner.CallAsync(
            "POST channels/general/topics",
            new
            {
                title = "A plan",
                body,
                audience,
            }
        );
        return body;
    }
}
