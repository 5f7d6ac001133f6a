using System.Net;
using System.Net.Http.Json;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Publishing;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>Profiles, the list of people, and the pictures that they choose.</summary>
[Trait("Run", "slow")]
public sealed class PeopleTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task A_profile_shows_who_somebody_is_and_what_they_wrote(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        var name = $"Mira {PageTests.Unique()}";
        using var mira = stage.A.Client(await stage.MemberAsync(name));
        var topic = await stage.TopicAsync("About kites", "Who flies one?");
        (await mira.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "I do, on Sundays." })).EnsureSuccessStatusCode();

        using var guest = new PlainBrowser(stage.A.Url);
        await stage.A.Service<SearchIndexer>().CatchUpAsync(default);
        var page = await guest.GoAsync($"/u/{Uri.EscapeDataString(name)}");
        Assert.Equal(name, page.QuerySelector("h1")!.TextContent);
        Assert.Equal("About kites", page.QuerySelector(".hits .title")!.TextContent);
        Assert.Contains("I do, on Sundays.", page.QuerySelector(".hits")!.TextContent, StringComparison.Ordinal);

        var found = await guest.GoAsync($"/people?q={Uri.EscapeDataString(name.ToUpperInvariant()[..^1])}");
        var person = Assert.Single(found.QuerySelectorAll(".people-list .author"), a => a.TextContent == name);
        var card = await guest.GoAsync($"{person.GetAttribute("href")}?handler=card");
        Assert.Contains("About kites", card.QuerySelector(".person-card")!.TextContent, StringComparison.Ordinal);
        using var http = stage.A.Client();
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync("/u/nobody-has-this-name")).StatusCode);
    }

    [Fact]
    public async Task A_chosen_picture_appears_on_all_nodes_and_a_moderator_can_remove_it()
    {
        using var owner = new PlainBrowser(mariaDb.A.Url);
        await owner.SignUpAsync($"Theo {PageTests.Unique()}");
        await owner.GoAsync("/account");
        var refused = await owner.SendFilesAsync("#picture", [("notes.txt", "not a picture"u8.ToArray())]);
        Assert.Contains("not a picture", refused.QuerySelector("#picture .fault")!.TextContent, StringComparison.Ordinal);
        await owner.GoAsync("/account");
        var page = await owner.SendFilesAsync("#picture", [("me.png", FileTests.Png(400, 300))]);
        var picture = (IHtmlImageElement)page.QuerySelector("#picture img.avatar")!;
        var profile = page.QuerySelector(".me")!.GetAttribute("href")!;
        using (var http = mariaDb.B.Client())
        {
            using var file = NetVips.Image.NewFromBuffer(await http.GetByteArrayAsync(picture.GetAttribute("src")));
            Assert.Equal((Avatars.Side, Avatars.Side), (file.Width, file.Height));
        }

        using var moderator = new PlainBrowser(mariaDb.B.Url);
        await moderator.SignInAsync("administrator", mariaDb.Token);
        await ShownAsync(moderator, profile, true);
        await moderator.SendAsync("#picture", ("Reason", "an advertisement"));
        await ShownAsync(owner, profile, false);
        Assert.Contains("an advertisement", (await moderator.GoAsync("/moderation/log")).Body!.TextContent, StringComparison.Ordinal);
    }

    private async Task ShownAsync(PlainBrowser browser, string profile, bool shown)
    {
        await mariaDb.StepAsync();
        Assert.Equal(shown, (await browser.GoAsync(profile)).QuerySelector(".person img.avatar") is not null);
    }
}
