using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Publishing.Erasing;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>The names of a closed account leave the texts of others, wherever these are read.</summary>
[Trait("Run", "slow")]
public sealed class ClosedNameTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task No_search_source_version_or_export_has_a_name_of_a_closed_account(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var ben = await SignedUp.OnAsync(stage.A);
        var (later, word) = ($"Anna{PageTests.Unique()}", $"bees{PageTests.Unique()}");
        var opened = await ben.PostAsync("channels/general/topics", new { title = "Bees", body = $"Hello @{ann.Name}, {word}" });
        var (topic, first) = (opened["id"], opened["postId"]);
        var hers = (await ann.PostAsync($"topics/{topic}/posts", new { body = "They swarm in May" }))["id"];
        await ann.ChangeAsync(new { name = later });
        await EditAsync(ben, first, $"Hello @{later} and @{ben.Name}, {word}");
        await ben.PostAsync($"topics/{topic}/posts", new { body = $"{PostRules.Quote(later, "In short")}Yes", inReplyTo = hers });
        await ben.PostAsync($"topics/{topic}/posts", new { body = $"{PostRules.Quote(ben.Name, $"Hello @{ann.Name}")}Again" });
        var quote = PostRules.Quote(ann.Name, "They swarm", $"/t/{topic}?at={hers}#p-{hers}");
        var other = (await ben.PostAsync("channels/general/topics", new { title = "Elsewhere", body = $"{quote}Do they?" }))["id"];
        Assert.Equal((2, 2), (await CountAsync(ann.Name), await CountAsync(later)));

        await ann.PostAsync($"accounts/{ann.Id}/close", new { name = later, posts = "anonymous" }, 200);
        await AssertGoneAsync();
        await new StoredWords(stage).EraseAsync();
        await AssertGoneAsync();

        var source = $"{(await ben.Api.GetFromJsonAsync<JsonNode>($"/api/v1/posts/{first}"))!["body"]}";
        Assert.Equal($"Hello @\"anon~{$"{ann.Id}"[^4..]}\" and @{ben.Name}, {word}", source);
        await EditAsync(ben, first, source);
        Assert.Single((await ben.Api.GetFromJsonAsync<JsonNode>($"/api/v1/posts/{first}/revisions"))!["items"]!.AsArray());

        // No row says whom an edit after the closing mentions.
        await EditAsync(ben, first, $"Goodbye @{later}, {word}");
        await AssertGoneAsync();

        async Task<int> CountAsync(string words)
        {
            await stage.A.IndexAsync();
            return (await ben.Api.GetFromJsonAsync<JsonNode>($"/api/v1/search?q=%22{words}%22"))!["items"]!.AsArray().Count;
        }

        async Task AssertGoneAsync()
        {
            Assert.Equal((0, 0, 1), (await CountAsync(ann.Name), await CountAsync(later), await CountAsync(word)));
            var calls = $"topics/{topic}/posts topics/{other}/posts posts/{first}/revisions search?q={word} account/export";
            foreach (var call in calls.Split(' '))
                AssertLacksNames(call, await ben.Api.GetStringAsync($"/api/v1/{call}"));
            foreach (var page in new[] { $"/t/{topic}", $"/t/{other}", $"/p/{first}", $"/t/{topic}/feed", "/c/general" })
                AssertLacksNames(page, (await ben.Browser.GoAsync(page)).DocumentElement.OuterHtml);
        }

        void AssertLacksNames(string place, string text) =>
            Assert.False(new[] { ann.Name, later }.Any(name => text.Contains(name, StringComparison.OrdinalIgnoreCase)), place);
    }

    [Fact]
    public async Task The_source_keeps_the_earlier_names_of_open_accounts_and_the_longest_text_still_fits()
    {
        using var ann = await SignedUp.OnAsync(mariaDb.A);
        using var ben = await SignedUp.OnAsync(mariaDb.A);
        var name = $"q{PageTests.Unique()[^5..]}";
        await ann.ChangeAsync(new { name });
        var body = $"@{name} @{ben.Name} ".PadRight(PostRules.MaxBodyBytes, 'x');
        var post = (await ben.PostAsync("channels/general/topics", new { title = "Long", body }))["postId"];
        await ben.ChangeAsync(new { name = $"Benno{PageTests.Unique()}" });
        await ann.PostAsync($"accounts/{ann.Id}/close", new { name, posts = "anonymous" }, 200);
        var source = $"{(await ben.Api.GetFromJsonAsync<JsonNode>($"/api/v1/posts/{post}"))!["body"]}";
        Assert.Equal($"?{body[(name.Length + 1)..]}", source);
    }

    [Fact]
    public async Task A_word_beside_a_closed_name_stays_in_other_posts_and_can_be_written_again()
    {
        using var ann = await SignedUp.OnAsync(mariaDb.A);
        using var ben = await SignedUp.OnAsync(mariaDb.A);
        var word = $"@media{PageTests.Unique()}";
        var opened = await ben.PostAsync("channels/general/topics", new { title = "Styles", body = $"@{ann.Name} try {word}" });
        await ben.PostAsync($"topics/{opened["id"]}/posts", new { body = $"Like `{word}`" });
        await ben.PostAsync($"topics/{opened["id"]}/posts", new { body = $"{PostRules.Quote(ben.Name, $"@{ann.Name} try")}Well?" });
        await ann.PostAsync($"accounts/{ann.Id}/close", new { name = ann.Name, posts = "anonymous" }, 200);
        await EditAsync(ben, opened["postId"], $"Try {word}");

        var shown = (await ben.Browser.GoAsync($"/t/{opened["id"]}")).DocumentElement.TextContent;
        Assert.Contains($"Try {word}", shown, StringComparison.Ordinal);
        Assert.Contains($"Like {word}", shown, StringComparison.Ordinal);
        Assert.DoesNotContain(ann.Name, shown, StringComparison.Ordinal);
    }

    private static Task<JsonNode> EditAsync(SignedUp author, JsonNode? post, string body) =>
        TestChannel.JsonAsync(author.Api.PutAsJsonAsync($"/api/v1/posts/{post}", new { body }), 200);
}
