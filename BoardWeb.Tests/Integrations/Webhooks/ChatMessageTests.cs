using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Integrations.Webhooks;
using Markdig;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Webhooks;

/// <summary>Messages follow the references of Slack's text objects, Discord's embeds and Mattermost's attachments.</summary>
public sealed class ChatMessageTests
{
    private const string Url = "https://board.example/t/1";

    [Theory]
    [InlineData("@everyone @here @channel @all @ann @@here")]
    [InlineData("<!channel> <!subteam^S1> <@U1> <@&1> <@!1> <#C1> <5fb5f7iw8tfr> <https://other.example|here>")]
    public void No_part_of_a_message_has_the_syntax_of_a_mention(string text) =>
        Assert.All(WebhookFormat.All.Skip(1).SelectMany(format => TextsIn(Of(format, text))), part =>
            Assert.DoesNotMatch(@"@\w|<[!@#\w]", part.Replace($"<{Url}|", ""))
        );

    [Fact]
    public void Slack_gets_plain_text_and_a_title_that_cannot_leave_its_link()
    {
        var blocks = Of("slack", "a > b &lt;")["blocks"]!;
        Assert.Equal(["mrkdwn", $"*<{Url}|a &gt; b &amp;lt;>*", "true"], TextsIn(blocks[1]!["text"]));
        Assert.Equal(["plain_text", "a &gt; b &amp;lt;", "false"], TextsIn(blocks[2]!["text"]));
    }

    [Fact]
    public void Discord_is_allowed_no_mention_and_gets_no_masked_link()
    {
        var message = Of("discord", "*[a](https://b.example/@c_d)*");
        Assert.Empty(message["allowed_mentions"]!["parse"]!.AsArray());
        Assert.Equal(@"\*\[a\](https://b.example/@c_d)\*", (string?)message["embeds"]![0]!["description"]);
    }

    [Fact]
    public void Mattermost_gets_no_word_outside_of_code()
    {
        var text = Markdown.Parse((string)Of("mattermost", "` Ann `` &#64;all\r\rBen \\\n\n# Cleo")["attachments"]![0]!["text"]!);
        Assert.Empty(text.Descendants<LiteralInline>());
        Assert.Equal(2, text.Descendants<CodeInline>().Count());
    }

    [Fact]
    public void Texts_are_neither_empty_nor_too_long_after_escaping()
    {
        var text = string.Concat(Enumerable.Repeat(">😀", 3000));
        var embed = Of("discord", text)["embeds"]![0]!;
        Assert.All([embed["title"], embed["author"]!["name"]], part => Assert.InRange($"{part}".Length, 1, 256));
        Assert.InRange($"{embed["description"]}".Length, 1, 4096);
        foreach (var message in new ChatMessage[] { new(text, text, Url, text), new("Heading", "Title", Url, " ") })
            Assert.All(TextsIn(JsonSerializer.SerializeToNode(message.In("slack"))), part => Assert.InRange(part.Length, 1, 3000));
    }

    private static JsonNode Of(string format, string text) =>
        JsonSerializer.SerializeToNode(new ChatMessage(text, text, Url, text).In(format))!;

    private static IEnumerable<string> TextsIn(JsonNode? node) =>
        node switch
        {
            JsonObject fields => fields.SelectMany(each => TextsIn(each.Value)),
            JsonArray items => items.SelectMany(TextsIn),
            _ => [$"{node}"],
        };
}
