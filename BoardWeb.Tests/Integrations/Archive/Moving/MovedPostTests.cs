using Connect.Cli.Output;
using Connect.Importers.Forums;
using Connect.Importers.Moving;
using Connect.Importers.Transfer;
using Connect.Node.Database;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Moving.MemoryForum;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Moving;

/// <summary>What becomes of the topics and posts of an imported forum.</summary>
public sealed class MovedPostTests
{
    [Fact]
    public void Posts_keep_their_order_whatever_their_times_are()
    {
        DateTimeOffset[] times = [default, Start.AddDays(1), Start, DateTimeOffset.MaxValue, .. Enumerable.Repeat(Start.AddDays(2), 5000)];
        var forum = With([.. times.Select((time, i) => Post(i + 1, "Ann", i == 2 ? Long : "Text") with { Time = time })]);
        var posts = forum.Convert().Objects.Where(o => o.Type == "post").ToList();
        Assert.True(posts.Count > times.Length);
        Assert.Equal(posts.Select(p => p.Key), posts.OrderBy(p => p.Id).Select(p => p.Key));
        Assert.Equal((Start, Start.AddDays(2).AddMilliseconds(1)), (Uuid7.TimeOf(posts[0].Id), Uuid7.TimeOf(posts[^1].Id)));
        Assert.All(posts, p => Assert.Equal(7, p.Id.Version));
    }

    [Fact]
    public void A_post_keeps_its_id_if_others_are_deleted()
    {
        var forum = With(Post(1, "Ann", "a"), Post(2, "Ann", "b"), Post(3, "Ann", "c"));
        var before = forum.Convert().Ids;
        forum.Topics[0] = forum.Topics[0] with
        {
            Posts = [Post(1, "Ann", "a") with { State = OldState.Deleted }, Post(3, "Ann", "c") with { Number = 1 }],
        };
        var after = forum.Convert().Ids;
        Assert.Equal((before.Topic("7"), before.Post("3")), (after.Topic("7"), after.Post("3")));
    }

    [Theory]
    [InlineData("https://old.example/forum/viewtopic.php?f=1&t=7", "topic")]
    [InlineData("http://WWW.old.example/forum/viewtopic.php?p=2#p2", "post")]
    [InlineData("//old.example/forum/viewtopic.php?t=7&start=1", "post")]
    [InlineData("./viewtopic.php?p=2", "post")]
    [InlineData("/forum/viewtopic.php?t=7", "topic")]
    [InlineData("https://old.example/forum", "/")]
    [InlineData("viewforum.php?f=1", "/c/open")]
    [InlineData("https://old.example/forum/viewforum.php?f=2", "old")]
    [InlineData("https://old.example/forum/viewtopic.php?t=8", null)]
    [InlineData("https://old.example/other/viewtopic.php?t=7", null)]
    [InlineData("https://old.example:8443/forum/viewtopic.php?t=7", null)]
    [InlineData("https://old.example.org/forum/viewtopic.php?t=7", null)]
    [InlineData("mailto:ann@old.example", null)]
    [InlineData("#top", null)]
    public void Only_links_to_the_old_forum_are_rewritten(string url, string? expected)
    {
        string? found = "not asked";
        var forum = With(Post(1, "Ann", "") with { Text = links => $"{found = links.Address(url)}." }, Post(2, "Ann", "A later post"));
        forum.Channels.Add(new("2", "SECRET", Members));
        var ids = forum.Convert().Ids;
        Assert.Equal(
            expected switch
            {
                "topic" => $"/t/{ids.Topic("7")}",
                "post" => $"/p/{ids.Post("2")}",
                "old" => $"/{ids.Forum:N}/viewforum.php?f=2",
                _ => expected,
            },
            found
        );
    }

    [Fact]
    public void Sound_is_kept_and_played()
    {
        var forum = With();
        OldFile[] files = [forum.File("song.ogg", "OggS\0\0"u8.ToArray())];
        forum.Topics[0] = forum.Topics[0] with { Posts = [Post(1, "Ann", "") with { Files = files }] };
        var (objects, _, _) = forum.Convert(forum.Options);
        Assert.StartsWith("![song.ogg](/f/", (string)objects.Single(o => o.Type == "post").Fields["body"]!, StringComparison.Ordinal);
        Assert.Contains(objects, o => o.Type == "file");
    }

    [Fact]
    public void Files_that_cannot_be_kept_are_named_and_counted()
    {
        var forum = With();
        OldFile[] files =
        [
            forum.File("notes.txt", "Tea"u8.ToArray()),
            forum.File("tool.exe", [0x4D, 0x5A, 0, 1, 2]),
            forum.File("log.txt", "Too long"u8.ToArray()),
            new("4", "[lost](x).pdf", ["nowhere"]),
            new("5", "far.png", []) { Url = "//cdn.example/far.png" },
        ];
        forum.Topics[0] = forum.Topics[0] with
        {
            Posts = [Post(1, "Ann", "") with { Files = files, Text = links => $"See {links.File("tool.exe")}" }],
        };
        var (objects, tally, _) = forum.Convert(forum.Options with { FileTerms = new(false, 5, []) });
        Assert.Equal(
            [
                @"See \[attachment: tool.exe\]",
                $"[notes.txt](/f/{objects.Single(o => o.Type == "file").Id}/notes.txt)",
                @"\[attachment: log.txt\]",
                @"\[attachment: \[lost\](x).pdf\]",
                "[far.png](https://cdn.example/far.png)",
            ],
            ((string)objects.Single(o => o.Type == "post").Fields["body"]!).Split("\n\n")
        );
        Assert.Equal(
            ["kept on another site", "not found", "too large", "type not allowed"],
            tally.LeftOut(OldKind.File).Select(r => r.Why).Order()
        );
        Assert.Empty(tally.Warnings);
        Assert.Contains("--files", Assert.Single(forum.Convert(new()).Tally.Warnings));
    }

    [Fact]
    public void A_text_that_cannot_be_converted_does_not_end_the_import()
    {
        var (objects, tally, _) = With(Post(1, "Ann", "") with { Text = _ => throw new FormatException("Bad") }, Post(2, "Ann", "b"))
            .Convert();
        Assert.Equal((2, 1, 2), (objects.Count(o => o.Type == "post"), tally.Imported(OldKind.Post), tally.Read(OldKind.Post)));
    }

    [Fact]
    public void The_report_cannot_control_a_terminal()
    {
        const string Hostile = "a\e[2J\u009B\u202Eb\r\n";
        var forum = new MemoryForum { People = { Person(Hostile) }, Channels = { new("1", Hostile, Named(Hostile)) } };
        using var client = new BoardClient("http://127.0.0.1", "");
        var move = new ForumMove(client, forum, new());
        new ForumSource(forum, new(), move.Tally, (_, _) => null).Prepare(new([], []), CancellationToken.None);
        move.Tally.Note(Hostile);
        using var output = new StringWriter();
        new MoveReport(forum, new(), move).Write(output);
        Assert.Contains("moderators, a [2J b", output.ToString());
        Assert.DoesNotContain(output.ToString(), c => (char.IsControl(c) && c != '\n') || c == '\u202E');
    }

    private static string Long => string.Join("\n\n", Enumerable.Repeat(new string('x', 900), 80));

    private static MemoryForum With(params OldPost[] posts) =>
        new()
        {
            People = { Person("Ann") },
            Channels = { new("1", "Open", Everybody) },
            Topics = { Topic("7", "1", "Tea", posts) },
        };
}
