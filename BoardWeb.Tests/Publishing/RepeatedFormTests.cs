using System.Net.Http.Json;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>"Post", "Back" and "Post" again. The browser then shows the text in a new form, as if it had been typed again.</summary>
public sealed class RepeatedFormTests(MariaDbStage ring)
{
    [Fact, Trait("Run", "slow")]
    public async Task A_reply_that_is_sent_again_after_going_back_exists_once()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        await reader.SignUpAsync($"Again {PageTests.Unique()}");
        var topic = await ring.TopicAsync();
        Assert.Equal(2, await ReplyAsync(reader, topic, "Tea.\n\nNo milk."));
        var first = reader.Path;
        Assert.Equal(2, await ReplyAsync(reader, topic, "Tea.\n\nNo milk."));
        Assert.Equal(first, reader.Path);
        reader.MoveTo(ring.B.Url);
        Assert.Equal(2, await ReplyAsync(reader, topic, "Tea.\n\nNo milk."));
        Assert.Equal(3, await ReplyAsync(reader, topic, "Tea.\n\nWith milk."));
        Assert.Equal(3, await ReplyAsync(reader, topic, "Tea.\n\nNo milk."));
    }

    [Fact]
    public async Task The_same_text_is_a_new_post_if_something_has_happened_since()
    {
        using var admin = ring.Admin(ring.A);
        using var reader = new PlainBrowser(ring.A.Url);
        await reader.SignUpAsync($"Yes {PageTests.Unique()}");
        var topic = await ring.TopicAsync();
        Assert.Equal(2, await ReplyAsync(reader, topic, "Yes"));
        (await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "Are you sure?" })).EnsureSuccessStatusCode();
        Assert.Equal(4, await ReplyAsync(reader, topic, "Yes"));
        var answer = (await reader.GoAsync($"/t/{topic}")).QuerySelectorAll("article.post")[^1];
        (await admin.DeleteAsync($"/api/v1/posts/{answer.GetAttribute("data-id")}")).EnsureSuccessStatusCode();
        Assert.Equal(5, await ReplyAsync(reader, topic, "Yes"));
    }

    [Fact]
    public async Task A_topic_that_is_sent_again_after_going_back_exists_once()
    {
        using var reader = new PlainBrowser(ring.A.Url);
        await reader.SignUpAsync($"Again {PageTests.Unique()}");
        var title = $"Tea {PageTests.Unique()}";
        var first = await CreateAsync(title, "Text");
        Assert.Equal(first, await CreateAsync(title, "Text"));
        Assert.NotEqual(first, await CreateAsync(title, "Another text"));
        Assert.NotEqual(first, await CreateAsync($"{title}!", "Text"));

        async Task<string> CreateAsync(string title, string body)
        {
            await reader.GoAsync("/c/general/new");
            await reader.SendAsync("main form", ("Title", title), ("Body", body));
            Assert.StartsWith("/t/", reader.Path, StringComparison.Ordinal);
            return reader.Path;
        }
    }

    /// <summary>Programs repeat a request with an Idempotency-Key. Without it they mean a new post.</summary>
    [Fact]
    public async Task Programs_can_post_the_same_text_twice()
    {
        using var admin = ring.Admin(ring.A);
        var topic = await ring.TopicAsync();
        for (var i = 0; i < 2; i++)
            (await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "ping" })).EnsureSuccessStatusCode();
        using var reader = new PlainBrowser(ring.A.Url);
        Assert.Equal(3, (await reader.GoAsync($"/t/{topic}")).QuerySelectorAll("article.post").Length);
    }

    /// <returns>The number of posts on the page afterwards.</returns>
    private static async Task<int> ReplyAsync(PlainBrowser reader, Guid topic, string text)
    {
        await reader.GoAsync($"/t/{topic}");
        return (await reader.SendAsync("#reply", ("Body", text))).QuerySelectorAll("article.post").Length;
    }
}
