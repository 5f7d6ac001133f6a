using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Features.Drawings;
using Connect.BoardWeb.Features.Reactions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Cli.Demo;
using Connect.Node.Files;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Demo;

/// <summary>The texts in <c>Cli/Demo/Content</c>.</summary>
public sealed class DemoContentTests
{
    private static readonly DemoContent Content = DemoContent.Load();

    private static readonly IReadOnlyList<(string Topic, int Number, DemoPost Post)> Posts =
    [
        .. from channel in Content.Channels
        from topic in channel.Topics
        from post in topic.Posts.Select((p, i) => ($"{channel.Slug}: {topic.Title}", i + 1, p))
        select post,
    ];

    [Fact]
    public void Everybody_who_writes_is_in_the_list_of_people_and_everybody_in_the_list_writes()
    {
        Assert.Equal(Content.People.Select(p => p.Name).Order(), Posts.Select(p => p.Post.Author).Distinct().Order());
        Assert.All(Content.People, p => Assert.Null(AccountName.Fault(p.Name)));
        Assert.Distinct(Content.People.Select(p => AccountName.KeyOf(p.Name)));
        Assert.Contains(Content.People, p => p.Moderates);
    }

    [Fact]
    public void The_posts_of_a_topic_are_in_order_and_none_is_from_the_future()
    {
        foreach (var topic in Content.Channels.SelectMany(c => c.Topics))
        {
            Assert.True(topic.Posts.Count > 0, $"'{topic.Title}' has no posts.");
            Assert.All(topic.Posts.Zip(topic.Posts.Skip(1)), p =>
                Assert.True(p.First.Age > p.Second.Age, $"'{topic.Title}': {p.Second.Author} writes before {p.First.Author}.")
            );
        }
        Assert.All(Posts, p => Assert.InRange(p.Post.Age, TimeSpan.FromMinutes(1), DemoSource.Age));
    }

    [Fact]
    public void Titles_are_unique_because_ids_are_made_from_them() =>
        Assert.All(Content.Channels, c => Assert.Distinct(c.Topics.Select(t => t.Title)));

    [Fact]
    public void A_quote_repeats_what_its_author_has_written_before()
    {
        foreach (var topic in Content.Channels.SelectMany(c => c.Topics))
            for (var i = 0; i < topic.Posts.Count; i++)
                if (DemoContent.Quote().IsMatch(topic.Posts[i].Body))
                    Assert.True(topic.RepliedTo(i) is not null, $"'{topic.Title}', post {i + 1}: nobody has written this.");
    }

    [Fact, Trait("Run", "slow")]
    public async Task Every_picture_is_used_and_fits_into_a_post()
    {
        var used = Posts.SelectMany(p => DemoContent.Picture().Matches(p.Post.Body)).Select(m => m.Value);
        Assert.Equal(Content.Pictures.Keys.Order(), used.Order());
        foreach (var picture in Content.Pictures.Values)
            Assert.Null((await Pictures.DrawAsync(picture, FileKind.Png)).Picture!.Shown); // it needs no smaller version
    }

    [Fact]
    public void Every_drawing_is_used_and_has_valid_edits()
    {
        Assert.Equal(
            Content.Drawings.Keys.Order(),
            Content.Channels.SelectMany(c => c.Topics).Select(t => t.Drawing).OfType<string>().Order()
        );
        foreach (var drawing in Content.Drawings.Values)
        {
            var format = Assert.IsType<DrawingFormat>(DrawingFormat.Parse(drawing.Format));
            Assert.Distinct(drawing.Edits);
            Assert.All(drawing.Edits, edit => Assert.NotNull(DrawingEdit.Parse(edit, format)));
        }
    }

    [Fact]
    public void Reactions_are_those_of_the_board_and_not_by_more_people_than_there_are()
    {
        Assert.Equal(ReactionKind.All.ToDictionary(k => k.Sign, k => k.Name), DemoContent.ReactionKinds);
        Assert.All(Posts.SelectMany(p => p.Post.Reactions), r =>
        {
            Assert.Contains(r.Sign, DemoContent.ReactionKinds);
            Assert.InRange(r.People, 1, Content.People.Count - 1);
        });
    }

    [Fact]
    public void Texts_and_titles_follow_the_rules_of_the_board()
    {
        Assert.All(Content.Channels, c =>
            Assert.Null(PostRules.Slug(c.Slug) ?? PostRules.Title(c.Title) ?? PostRules.Description(c.About))
        );
        Assert.All(Content.Channels.SelectMany(c => c.Topics), t => Assert.Null(PostRules.Title(t.Title)));
        Assert.All(Posts, p => Assert.True(PostRules.Body(p.Post.Body).Fault is null, $"{p.Topic}, post {p.Number}"));
    }

    [Fact]
    public void The_board_finds_the_same_mentions_and_all_of_them_are_people_or_groups()
    {
        var source = new DemoSource(Content, "ring", DateTimeOffset.UtcNow, new Dictionary<string, Guid>());
        var objects = source.Read(new(), default).Select(i => JsonDocument.Parse(i.Line).RootElement).ToList();
        var expected = OfType("post").SelectMany(p => MarkdownText.MentionsIn(Text(p, "body")).Select(name => (Text(p, "id"), name)));
        Assert.NotEmpty(expected);
        Assert.Equal(expected.Order(), OfType("mention").Select(m => (Text(m, "text"), Text(m, "named").TrimStart('@'))).Order());

        IEnumerable<JsonElement> OfType(string type) => objects.Where(o => Text(o, "type") == type);

        static string Text(JsonElement item, string field) => item.GetProperty(field).GetString()!;
    }

    [Theory]
    [InlineData("Title: A\n\n# Topic\n", "'About: ...'")]
    [InlineData("Title: A\nAbout: B\nPlace: first\n", "a number")]
    [InlineData("Title: A\nAbout: B\nPlace: 1\n\n# Topic\n\n## Ann, yesterday\n\nHello\n", "line 7")]
    [InlineData("Title: A\nAbout: B\nPlace: 1\n\n## Ann, 1h\n\nHello\n", "line 5")]
    public void A_mistake_in_a_file_is_named_with_its_place(string text, string expected) =>
        Assert.Contains(
            expected,
            Assert.Throws<FormatException>(() => DemoContent.Channel("garden", text)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void A_file_contains_topics_posts_and_code_with_hashes()
    {
        var channel = DemoContent.Channel(
            "garden",
            "Title: Garden\nAbout: Beds\nPlace: 3\n\n# Water [pinned]\n\n## Ann, 2d 3h 4m, 👍 2, 😄 1\n\n"
                + "```\n# a comment\n```\n\n## Ben, 5m\n\nYes\n"
        );
        var topic = Assert.Single(channel.Topics);
        Assert.Equal(("Water", true), (topic.Title, topic.Pinned));
        Assert.Equal(["```\n# a comment\n```", "Yes"], topic.Posts.Select(p => p.Body));
        Assert.Equal([new TimeSpan(2, 3, 4, 0), TimeSpan.FromMinutes(5)], topic.Posts.Select(p => p.Age));
        Assert.Equal([("👍", 2), ("😄", 1)], topic.Posts[0].Reactions);
    }
}
