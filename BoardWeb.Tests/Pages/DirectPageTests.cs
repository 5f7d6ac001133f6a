using System.Net;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Reactions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Database;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>A page that is filled into the frame of another one equals the page that the views render for a client without gzip.</summary>
[Trait("Run", "slow")]
public sealed partial class DirectPageTests(MariaDbStage ring)
{
    /// <summary>The first reader of an old topic gets cards that are written directly, and later members get kept ones.</summary>
    [Theory]
    [InlineData(null, "en", 14)]
    [InlineData("member", "de", 14)]
    [InlineData("moderator", "en", 14)]
    [InlineData("member", "ar", PostReader.PageSize + 9)]
    public async Task A_topic_in_the_frame_of_another_equals_its_rendered_page(string? role, string language, int length)
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var reader = role is null ? null : await TestAccount.NewAsync(ring, ring.A, role);
        using var direct = new PlainBrowser(ring.A.Url) { Language = language };
        using var views = new PlainBrowser(ring.A.Url) { Language = language, Decompresses = false };
        if (reader?.Browser.Cookie("connect") is { } session)
            Array.ForEach([direct, views], browser => browser.SetCookie("connect", session));
        var frames = ring.A.Service<PageFrames>();
        // The list beside a topic is full, also for guests, who get older topics there.
        for (var i = 0; i < 5; i++)
            await OldTopicAsync(mona.Id, "An older topic", 1);
        var (other, _) = await RichTopicAsync(mona, "Another topic", length);
        var (topic, posts) = await RichTopicAsync(mona, "<שלום> & \"Grüße\"", length);
        // Otherwise the first request would change what is unread.
        foreach (var read in reader is null ? [] : new[] { other, topic })
            await ring.A.Service<ReadMarks>().MarkAsync(reader!.Id, read, ring.A.Service<Uuid7>().Next(), default);
        await direct.GoAsync($"/t/{other}");
        var used = frames.Used;

        var first = await HtmlAsync(direct, $"/t/{topic}");
        Assert.True(frames.Used > used);
        foreach (
            var shown in (string[])["class=\"edited\"", "post deleted", "class=\"reaction\"", "Tea or milk?", "<img src=\"/f/", "\"tag\""]
        )
            Assert.Contains(shown, first, StringComparison.Ordinal);
        Assert.Equal(role == "moderator", first.Contains("A note for staff", StringComparison.Ordinal));
        Assert.Equal(await HtmlAsync(views, $"/t/{topic}"), first);
        string[] queries = ["", "?end=1", $"?at={posts[5]}", $"?after={posts[9]}", "?confirm=Restored", "?pending=1"];
        foreach (var query in queries)
            await AssertSameAsync($"/t/{other}{query}", $"/t/{topic}{query}");
        foreach (var list in (string[])["/", "/c/general", "/c/general?sort=new", $"/?before={posts[^1]}", "/?confirm=Restored"])
            await AssertSameAsync(list, list);

        async Task AssertSameAsync(string earlier, string address)
        {
            await direct.GoAsync(earlier);
            Assert.Equal(await HtmlAsync(views, address), await HtmlAsync(direct, address));
        }
    }

    [Fact]
    public async Task The_statement_for_a_page_asks_for_parts_only_while_memory_may_miss_some()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        var (attached, pages) = (ring.A.Service<PostsWithParts>(), ring.A.Service<PostPages>());
        var (topic, posts) = await OldTopicAsync(ann.Id, "Imported", 2);
        var reaction = new ImportedRow(ring.A.Service<Uuid7>().Next(), ReactionTable.Declaration, [posts[0], ann.Id, "like", true]);
        await ring.A.Service<WriteBatcher>().WriteAsync(new(next => [reaction, new NewImportNote(next(), topic)]));
        await ring.A.StepAsync();
        Assert.Equal([1, 0], await ReactionsAsync());

        await Wait.UntilAsync(() => Task.FromResult(attached.IsComplete), "the reactions are read");
        Assert.Equal([1, 0], await ReactionsAsync());
        await ann.CallAsync($"PUT posts/{posts[1]}/reactions/like");
        await ring.A.StepAsync();
        using var trace = new SqlTrace();
        Assert.Equal([1, 1], await ReactionsAsync());
        Assert.DoesNotContain(trace.Statements, sql => sql.Contains("attached.post_id", StringComparison.Ordinal));

        async Task<IEnumerable<int>> ReactionsAsync() =>
            (await pages.ReadAsync(topic, PageFrom.Start, null, Identity.Guest, default)).Posts.Select(post => post.Details.Count);
    }

    /// <summary>Without what differs between two requests.</summary>
    private static async Task<string> HtmlAsync(PlainBrowser browser, string address)
    {
        var page = await browser.GoAsync(address);
        Assert.Equal(HttpStatusCode.OK, browser.Status);
        foreach (var part in page.QuerySelectorAll("#here, #board-here, #figures, .ago:not([data-format]), .ago[data-format='']"))
            part.TextContent = "";
        return Changing().Replace(page.DocumentElement.OuterHtml, "");
    }

    /// <summary>Tokens, and the start of the stream.</summary>
    [GeneratedRegex("""(?<=name="(Owner|FormKey|__RequestVerificationToken)"[^>]* value=|data-after=)"[^"]*""")]
    private static partial Regex Changing();

    private async Task<(Guid Topic, Guid[] Posts)> RichTopicAsync(TestAccount author, string title, int length)
    {
        var (topic, posts) = await OldTopicAsync(author.Id, title, length);
        string[] choices = ["Tea", "Milk"];
        await author.CallAsync($"PUT posts/{posts[0]}/poll", new { question = "Tea or milk?", choices });
        await author.CallAsync($"PUT posts/{posts[1]}/reactions/like");
        await author.CallAsync(
            $"PUT posts/{posts[2]}",
            new { body = $"![A picture](/f/{topic}/holiday-640x480.jpg)\n\n```cs\nvar a = 1;\n```" }
        );
        await author.CallAsync($"DELETE posts/{posts[3]}");
        await author.CallAsync($"PUT topics/{topic}/tags", new { tags = (string[])[$"t{PageTests.Unique()}"] });
        await author.CallAsync($"POST topics/{topic}/notes", new { body = "A note for staff" });
        await ring.A.StepAsync();
        return (topic, posts);
    }

    /// <summary>It has a post each day, and the last one is months old.</summary>
    private async Task<(Guid Topic, Guid[] Posts)> OldTopicAsync(Guid author, string title, int length)
    {
        var channel = (await ring.A.Service<ChannelReader>().FindAsync("general", Identity.Guest, default))!.Id;
        var begin = DateTimeOffset.UtcNow.AddDays(-200);
        var topic = Guid.CreateVersion7(begin);
        var posts = Enumerable.Range(1, length).Select(day => Guid.CreateVersion7(begin.AddDays(day))).ToArray();
        NewRow[] rows =
        [
            new ImportedRow(topic, CoreTables.Topic, [channel, author, title, null]),
            .. posts.Select(
                (post, i) => new ImportedRow(post, CoreTables.Post, [topic, author, i == 5 ? posts[4] : null, TextOf(i), null])
            ),
        ];
        await ring.A.Service<WriteBatcher>().WriteAsync(new(next => [.. rows, new NewImportNote(next(), topic)]));
        await ring.A.StepAsync();
        return (topic, posts);

        string TextOf(int number) => number % 2 == 0 ? $"Post \"{number}\" in 日本語\n\nEnd" : $"# {title}\n\n> **{number}** ||secret||";
    }
}
