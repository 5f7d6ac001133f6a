using System.Net;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Pages;
using Connect.Importers.Forums;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Forums;

/// <summary>Imports dumps that phpBB and Flarum wrote, and compares the board with these programs' own answers.</summary>
[Trait("Run", "all")]
public sealed class PhpbbFlarumSampleTests
{
    [Theory]
    [InlineData("admin-panel-backup.sql.gz")]
    [InlineData("mariadb-dump.sql.gz")]
    public void The_reader_finds_the_permissions_that_phpBB_computed(string file)
    {
        var expected = JsonNode.Parse(File.ReadAllText(Samples.At("phpbb/expected.json")))!;
        using var dump = ForumDump.Open(Samples.At($"phpbb/{file}"), null, _ => { }, CancellationToken.None);
        var forum = dump.Forum;

        // The last forum has a password.
        Assert.Equal("admin", forum.Readers("8"));
        foreach (var (name, forums) in expected["forumsWithReadPermission"]!.AsObject())
        {
            var reader = name == "Anonymous" ? "guests" : name;
            var readable = forum.Channels().Where(channel => forum.Who(channel.Readers).Contains(reader, StringComparison.Ordinal));
            Assert.Equal(forums!.AsArray().Select(id => $"{id}").SkipLast(1), readable.Select(channel => channel.Key));
        }
        Assert.Equal(18, forum.Topics().Where(topic => topic.Channel is not null).Sum(topic => topic.Posts.Count()));
        Assert.Equal((56, 5), (forum.Left(OldKind.Person), forum.Left(OldKind.Group)));
    }

    [Theory]
    [InlineData("admin-panel-backup.sql.gz")]
    [InlineData("mariadb-dump.sql.gz")]
    public async Task People_of_phpBB_sign_in_and_read_exactly_what_they_could(string file)
    {
        var expected = JsonNode.Parse(await File.ReadAllTextAsync(Samples.At("phpbb/expected.json")))!;
        await using var board = await NewBoard.StartAsync();
        var report = await board.ImportAsync(Samples.At($"phpbb/{file}"), "--files", Samples.At("phpbb"), "--open");
        TestContext.Current.TestOutputHelper!.WriteLine(report.ToJsonString());

        // Forum 8 has a password, so its text is for none of them.
        var ofForums = new Dictionary<int, string>
        {
            [5] = "SECRET-members",
            [6] = "SECRET-staff",
            [7] = "SECRET-crew",
        };
        (string Text, string[] Readers)[] messages =
        [
            ("SECRET-message", ["Ada Quill", "Björn & Co", "O'Marsh", "Мира"]),
            ("SECRET-reply", ["Ada Quill", "Björn & Co"]),
        ];
        foreach (var person in expected["passwords"]!.AsArray())
        {
            var name = (string)person!["name"]!;
            using var browser = new PlainBrowser(board.Node.Url);
            var page = await browser.SignInAsync(name, (string)person["password"]!);
            // One of the other two is banned, and one was deleted.
            var forums = expected["forumsWithReadPermission"]![name]?.AsArray().Select(forum => (int)forum!);
            Assert.True(forums is null || page.QuerySelector(".me") is not null, $"{name} cannot sign in.");
            var own = messages.Where(message => message.Readers.Contains(name)).Select(message => message.Text);
            var secrets = (forums ?? []).Where(ofForums.ContainsKey).Select(forum => ofForums[forum]).Concat(own);
            Assert.Equal(Listed(name, secrets), Listed(name, await GuestCrawl.SecretsAsync(board, browser)));
            if (name == "O'Marsh")
                await AssertBlindAsync(browser, "Мира");
        }

        var crawl = await GuestCrawl.RunAsync(board);
        Assert.Empty(crawl.With("SECRET"));
        foreach (var hidden in new[] { "Gate code", "Staff notes", "Tactics", "Cellar", "Deleted topic" })
            Assert.Empty(crawl.With(hidden).Except(hidden == "Staff notes" ? ["/help/members"] : [])); // the help has these words too
        foreach (var shown in new[] { "Same second, second.", "Passing Sailor", "My account was deleted later.", "Saturday", "tides.zip" })
            Assert.NotEmpty(crawl.With(shown));
        var files = crawl.Pages.Where(page => page.Key.StartsWith("/f/", StringComparison.Ordinal) && page.Key.Count(c => c == '/') == 2);
        Assert.Single(files, page => page.Value.Status == HttpStatusCode.NotFound);
        Assert.Equal(3, await board.SqlAsync(c => c.ExecuteScalar<long>("SELECT COUNT(*) FROM file")));
    }

    [Fact]
    public async Task People_of_Flarum_sign_in_and_read_no_more_than_they_could()
    {
        var expected = JsonNode.Parse(await File.ReadAllTextAsync(Samples.At("flarum/expected.json")))!;
        await using var board = await NewBoard.StartAsync();
        var report = await board.ImportAsync(Samples.At("flarum/mariadb-dump.sql.gz"), "--files", Samples.At("flarum"), "--open");
        TestContext.Current.TestOutputHelper!.WriteLine(report.ToJsonString());

        foreach (var (name, password) in expected["passwords"]!.AsObject())
        {
            using var browser = new PlainBrowser(board.Node.Url);
            Assert.NotNull((await browser.SignInAsync(name, (string)password!)).QuerySelector(".me"));
            // o_marsh has the groups of bjorn. Deleted and unapproved posts, which moderators saw, are left out.
            var posts = (expected["visiblePosts"]![name] ?? expected["visiblePosts"]!["bjorn"])!.AsArray();
            var secrets = posts.Select(post => (string)expected["sourceOfPosts"]![$"{post}"]!);
            Assert.Equal(
                Listed(name, secrets.Where(text => text is "SECRET-staff" or "SECRET-members")),
                Listed(name, await GuestCrawl.SecretsAsync(board, browser))
            );
        }

        var crawl = await GuestCrawl.RunAsync(board);
        foreach (var hidden in new[] { "SECRET", "Gate code", "restricted tag", "Deleted topic", "+ Staff" })
            Assert.Empty(crawl.With(hidden));
        foreach (var shown in new[] { "Bowline", "My account was deleted later.", "Links, locked", "/tag/" })
            Assert.NotEmpty(crawl.With(shown));
        Assert.Empty(crawl.With("href=\"http://forum.example"));
    }

    private static string Listed(string name, IEnumerable<string> secrets) =>
        $"{name}: {string.Join(' ', secrets.Order(StringComparer.Ordinal))}";

    /// <summary>The only conversation of a recipient does not name the person who got a blind copy.</summary>
    private static async Task AssertBlindAsync(PlainBrowser recipient, string name)
    {
        await recipient.GoAsync("/messages");
        var text = (await recipient.FollowAsync("main a[href^='/t/']")).Body!.TextContent;
        Assert.Contains("SECRET-message", text, StringComparison.Ordinal);
        Assert.DoesNotContain(name, text, StringComparison.Ordinal);
    }
}
