using AngleSharp.Dom;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Publishing.Erasing;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Mentions and the headings of quotes follow the name of their person.</summary>
[Trait("Run", "slow")]
public sealed class CurrentNameTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Mentions_and_quotes_show_the_new_name_and_then_that_of_the_closed_account(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var ben = await SignedUp.OnAsync(stage.A);
        using var guest = new PlainBrowser(stage.B.Url);
        var topic = (await ben.PostAsync("channels/general/topics", new { title = "Bees", body = $"Hello @{ann.Name}!" }))["id"];
        var post = (await ann.PostAsync($"topics/{topic}/posts", new { body = "They swarm in May" }))["id"];
        await ben.PostAsync($"topics/{topic}/posts", new { body = $"{PostRules.Quote(ann.Name, "In short")}Yes", inReplyTo = post });
        var several = PostRules.Quote(ann.Name, "They swarm") + PostRules.Quote(ben.Name, "Hello") + PostRules.Quote("Note", "Not hers");
        await ben.PostAsync($"topics/{topic}/posts", new { body = $"{several}@{ben.Name} and @{ann.Name}" });
        await AssertShownAsync(ann.Name);

        var name = $"Änne {PageTests.Unique()}";
        await ann.ChangeAsync(new { name });
        await AssertShownAsync(name);

        await ann.PostAsync($"accounts/{ann.Id}/close", new { name, posts = "anonymous" }, 200);
        var anonymous = $"anon~{$"{ann.Id}"[^4..]}";
        await AssertShownAsync(anonymous);

        // Her names have left the rows, and somebody else takes one.
        await new StoredWords(stage).EraseAsync();
        using var other = new PlainBrowser(stage.B.Url);
        await other.SignUpAsync(ann.Name);
        await AssertShownAsync(anonymous);

        async Task AssertShownAsync(string current)
        {
            await stage.StepAsync();
            var page = await guest.GoAsync($"/t/{topic}");
            Assert.Equal([current, current, ben.Name, "Note"], Texts(page, "blockquote strong"));
            Assert.Equal([$"@{current}", $"@{current}"], Texts(page, $"a.mention[href='/u/{ann.Id}']"));
            Assert.Equal([$"@{ben.Name}"], Texts(page, $"a.mention[href='/u/{ben.Id}']"));
            foreach (var address in new[] { $"/t/{topic}", $"/t/{topic}/feed", "/c/general" })
                Assert.True(current == ann.Name || !(await guest.GoAsync(address)).DocumentElement.OuterHtml.Contains(ann.Name), address);
        }
    }

    [Fact]
    public async Task A_mention_that_can_be_that_of_a_closed_account_shows_no_name()
    {
        using var ann = await SignedUp.OnAsync(mariaDb.A);
        using var ben = await SignedUp.OnAsync(mariaDb.A);
        var body = $"@nobody{PageTests.Unique()} and @{ann.Name}, not `@code`";
        var topic = (await ben.PostAsync("channels/general/topics", new { title = "Who", body }))["id"];
        await ann.PostAsync($"accounts/{ann.Id}/close", new { name = ann.Name, posts = "anonymous" }, 200);
        Assert.Equal(["@anon and @anon, not @code"], Texts(await ben.Browser.GoAsync($"/t/{topic}"), "#posts .prose p"));
    }

    private static IEnumerable<string> Texts(IDocument page, string selector) => page.QuerySelectorAll(selector).Select(e => e.TextContent);
}
