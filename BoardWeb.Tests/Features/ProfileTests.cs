using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Features.Profiles;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class ProfileTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_new_name_shows_on_every_node_and_the_old_one_still_leads_to_the_person(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var ben = await SignedUp.OnAsync(stage.B);
        var topic = (await ann.PostAsync("channels/general/topics", new { title = "Names", body = "Mine" }))["id"];
        await ben.PostAsync($"topics/{topic}/posts", new { body = $"Before, @{ann.Name}" });
        Assert.Contains(ann.Name, (await ben.Browser.GoAsync($"/t/{topic}")).QuerySelector("#posts article")!.TextContent);

        var name = $"Änne {PageTests.Unique()}";
        await ann.Browser.GoAsync("/account/profile");
        var profile = await ann.Browser.SendAsync("#profile", ("Name", $" {name} "), ("About", "Keeps <b>bees</b>.\r\nAnd hens."));
        Assert.Equal((name, name), (profile.QuerySelector("h1")!.TextContent, profile.QuerySelector(".me")!.TextContent));
        Assert.Equal("Keeps <b>bees</b>. And hens.", profile.QuerySelector(".profile-text")!.TextContent);

        await ben.PostAsync($"topics/{topic}/posts", new { body = $"Old, @{ann.Name}" });
        await ben.PostAsync($"topics/{topic}/posts", new { body = $"New, @\"{name}\"" });
        var posts = (await ben.Browser.GoAsync($"/t/{topic}")).QuerySelectorAll("#posts article");
        Assert.Contains(name, posts[0].TextContent);
        Assert.DoesNotContain(ann.Name, posts[0].TextContent);
        Assert.All(posts.Skip(1), post => Assert.NotNull(post.QuerySelector($"a[href='/u/{ann.Id}']")));
        Assert.Contains(name, (await ben.Browser.GoAsync($"/people?q={Uri.EscapeDataString(name[..8])}")).Body!.TextContent);
        foreach (var known in new[] { ann.Name, name })
        {
            var page = await ben.Browser.GoAsync($"/u/{Uri.EscapeDataString(known)}");
            Assert.Equal(name, page.QuerySelector("h1")!.TextContent);
            Assert.Null(page.QuerySelector("#earlier-names"));
            await ben.ChangeAsync(new { name = known.ToUpperInvariant() }, 409);
            using var other = new PlainBrowser(stage.B.Url);
            await other.GoAsync("/signup");
            await other.SendAsync("main form", ("Name", known), ("Password", PlainBrowser.Password));
            Assert.Equal(HttpStatusCode.Conflict, other.Status);
            Assert.Equal(name, (await other.SignInAsync(known, PlainBrowser.Password)).QuerySelector(".me")!.TextContent);
        }
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Of_two_people_who_took_one_name_during_a_partition_the_later_gets_a_suffix(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var ben = await SignedUp.OnAsync(stage.A);
        var name = $"Both{PageTests.Unique()}";
        await ann.ChangeAsync(new { name });
        var earlier = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddSeconds(-5));
        var row = $"0x{earlier:N}, 4901, 0x{ben.Id:N}, 'account-name', '{NameQueries.ValueOf(name)}', 0x{ben.Id:N}, ''";
        await stage.SqlAsync(c => c.Execute($"INSERT INTO decision VALUES ({row})"));
        await stage.StepAsync();

        Assert.Equal(name, (await ben.Browser.GoAsync($"/u/{name}")).QuerySelector("h1")!.TextContent);
        var shown = $"{name}~{Ids.SuffixOf(ann.Id)}";
        var page = await ann.Browser.GoAsync($"/u/{shown}");
        Assert.Equal((shown, shown), (page.QuerySelector("h1")!.TextContent, page.QuerySelector(".me")!.TextContent));
        Assert.Equal(ann.Name, (string?)(await ann.ChangeAsync(new { name = ann.Name }))["name"]);
    }

    [Fact]
    public async Task Bad_input_is_named_and_stays_in_the_form()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        var about = new string('x', ProfileWriter.MaxAbout + 1);
        await ann.Browser.GoAsync("/account/profile");
        var page = await ann.Browser.SendAsync("#profile", ("Name", "a/b"), ("About", about));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, ann.Browser.Status);
        Assert.NotEmpty(page.QuerySelector("#name-fault")!.TextContent);
        Assert.Contains("401", page.QuerySelector("#about-fault")!.TextContent);
        Assert.Equal(about, page.QuerySelector("#about")!.TextContent);
    }

    [Fact]
    public async Task People_cannot_collect_names_but_a_moderator_can_still_change_theirs_and_sees_the_earlier_ones()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        for (var i = 0; i <= ProfileWriter.MaxRenames; i++)
            await ann.ChangeAsync(new { name = $"{ann.Name}x{i}", about = "Buy pills" }, i < ProfileWriter.MaxRenames ? 200 : 429);
        using var admin = ring.Admin(ring.B);
        var changed = await JsonAsync(admin.PatchAsJsonAsync($"/api/v1/accounts/{ann.Id}", new { name = $"{ann.Name}y", about = "" }));
        Assert.Equal(($"{ann.Name}y", ""), ((string?)changed["name"], (string?)changed["about"]));

        using var browser = new PlainBrowser(ring.A.Url);
        await browser.SignInAsync("administrator", ring.Token);
        Assert.Contains($"{ann.Name}, {ann.Name}x0", (await browser.GoAsync($"/u/{ann.Id}")).QuerySelector("#earlier-names")!.TextContent);
    }

    [Fact]
    public async Task A_ban_hides_the_text_of_the_profile()
    {
        using var ann = await SignedUp.OnAsync(ring.A);
        using var admin = ring.Admin(ring.A);
        await ann.ChangeAsync(new { about = "Buy pills" });
        await JsonAsync(admin.PutAsJsonAsync($"/api/v1/accounts/{ann.Id}/ban", new { until = DateTimeOffset.UtcNow.AddDays(1) }));
        Assert.Equal("", (string?)(await JsonAsync(admin.GetAsync($"/api/v1/accounts/{ann.Id}")))["about"]);
    }
}
