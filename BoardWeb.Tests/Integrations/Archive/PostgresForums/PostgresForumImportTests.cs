using System.Net;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Integrations.Archive.Forums;
using Connect.BoardWeb.Tests.Pages;
using Connect.Node.Database;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.PostgresForums.DiscourseTables;

namespace Connect.BoardWeb.Tests.Integrations.Archive.PostgresForums;

[Trait("Run", "all")]
public sealed class PostgresForumImportTests
{
    private static readonly string[] Kinds = ["posts", "messages", "files"];

    [Fact]
    public async Task People_of_a_real_NodeBB_sign_in_and_read_exactly_what_they_read_before()
    {
        var expected = JsonNode.Parse(await File.ReadAllTextAsync(Samples.At("nodebb/expected.json")))!;
        await using var board = await NewBoard.StartAsync();
        var report = await board.ImportAsync(Samples.At("nodebb/pg_dump.sql.gz"), "--files", Samples.At("nodebb"), "--open");

        Assert.Equal(["10 8", "2 2", "1 1"], Kinds.Select(kind => Counts(report, kind)));
        var messages = expected["visibleMessages"]!
            .AsObject()
            .SelectMany(p => p.Value!.AsArray())
            .Select(m => (string)m!)
            .Distinct()
            .ToList();
        var slugs = report["channels"]!.AsArray().Where(c => int.Parse((string)c!["key"]!) >= 5).ToList();
        foreach (var (name, categories) in expected["readableCategories"]!.AsObject())
        {
            using var browser = new PlainBrowser(board.Node.Url);
            if (name != "guest")
                Assert.Equal(
                    name,
                    (await browser.SignInAsync(name, (string)expected["passwords"]![name]!)).QuerySelector(".me")?.TextContent
                );
            var readable = new List<int>();
            foreach (var channel in slugs)
            {
                await browser.GoAsync($"/c/{channel!["slug"]}");
                if (browser.Status == HttpStatusCode.OK)
                    readable.Add(int.Parse((string)channel["key"]!));
            }

            var text = await TopicsAsync(board, browser);
            Assert.Equal(categories!.AsArray().Select(key => (int)key!), readable.Order());
            Assert.Equal((readable.Contains(7), readable.Contains(8)), (Has(text, "SECRET-members"), Has(text, "SECRET-staff")));
            Assert.Equal(
                (expected["visibleMessages"]![name]?.AsArray() ?? []).Select(message => (string)message!),
                messages.Where(message => Has(text, message))
            );
            Assert.DoesNotContain("SECRET-deleted", text, StringComparison.Ordinal);
        }

        using var banned = new PlainBrowser(board.Node.Url);
        var answer = await banned.SignInAsync("spamwell", (string)expected["passwords"]!["spamwell"]!);
        Assert.Contains("banned", answer.Body!.TextContent, StringComparison.OrdinalIgnoreCase);
        Assert.Empty(await GuestCrawl.SecretsAsync(board, banned));

        var guest = await GuestCrawl.RunAsync(board);
        Assert.Empty(guest.With("SECRET"));
        Assert.NotEmpty(guest.With("My account was deleted later."));
    }

    [Fact]
    public async Task People_of_a_Discourse_backup_sign_in_and_read_exactly_what_they_read_before()
    {
        using var site = Harbour();
        var backup = site.Save();
        await using var board = await NewBoard.StartAsync();
        var report = await board.ImportAsync(backup, "--open");

        Assert.Equal(["10 7", "2 1", "2 2"], Kinds.Select(kind => Counts(report, kind)));
        (string Name, string Secrets)[] people =
        [
            ("ada", "crew staff unlisted whisper"),
            ("mo", "staff"),
            ("ben", "crew message"),
            ("cid", "message"),
        ];
        foreach (var (name, secrets) in people)
        {
            using var browser = new PlainBrowser(board.Node.Url);
            Assert.Equal(name, (await browser.SignInAsync(name, $"lantern of {name}")).QuerySelector(".me")?.TextContent);
            Assert.Equal(secrets.Split(' ').Select(word => $"SECRET-{word}"), await GuestCrawl.SecretsAsync(board, browser));
        }

        var guest = await GuestCrawl.RunAsync(board);
        Assert.Empty(guest.With("SECRET"));
        Assert.NotEmpty(guest.With("Content of chart.txt"));
        Assert.NotEmpty(guest.With("Bowline"));
        Assert.Equal(0, (int)(await board.ImportAsync(backup))["written"]!);
    }

    /// <summary>The moderator cannot read the category of the crew, and so becomes a member.</summary>
    private static DiscourseTables Harbour()
    {
        var site = new DiscourseTables();
        foreach (var (id, name) in new[] { (Ada, "ada"), (Mo, "mo"), (Ben, "ben"), (Cid, "cid") })
            site.Password(id, $"lantern of {name}");
        site.Category(2, true, new { name = "SECRET-staff" }, (Staff, Create));
        site.Category(3, true, new { parent_category_id = 1 }, (Crew, Create));
        site.Topic(1, 1);
        site.Post(1, 1, $"Which **knot**? {site.Upload(1, "chart.txt")}\n\n[poll]\n* Bowline\n* Reef\n[/poll]");
        site.Add("polls", new { id = 1, post_id = 1 });
        site.Add("poll_options", new { id = 1, poll_id = 1 }, new { html = "Bowline" });
        site.Add("poll_options", new { id = 2, poll_id = 1 }, new { html = "Reef" });
        site.Add("poll_votes", new { poll_option_id = 1, user_id = Cid });
        site.Post(2, 1, "SECRET-whisper", new { post_type = 4, user_id = Mo });
        site.Post(3, 1, "SECRET-hidden", new { hidden = true });
        site.Post(4, 1, "SECRET-deleted", new { deleted_at = Start });
        site.Post(5, 1, "[quote=\"ben, post:1, topic:1\"]\nWhich knot?\n[/quote]\nThis one, @ben.", new { reply_to_post_number = 2 });
        site.Post(6, 1, "Thanks.");
        site.Topic(2, 2);
        site.Post(7, 2, "SECRET-staff");
        site.Topic(3, 3);
        site.Post(8, 3, $"SECRET-crew {site.Upload(2, "SECRET-crew.txt")}");
        site.Topic(4, 1, new { visible = false, title = "SECRET-unlisted" });
        site.Post(9, 4, "SECRET-unlisted");
        site.Topic(5, 1, new { deleted_at = Start, title = "SECRET-deleted" });
        site.Post(10, 5, "SECRET-deleted");
        site.Conversation(6, [Ben, Cid]);
        site.Post(11, 6, "SECRET-message");
        site.Post(12, 6, "SECRET-aside", new { post_type = 4, user_id = Ada });
        return site;
    }

    private static bool Has(string text, string part) => text.Contains(part, StringComparison.Ordinal);

    private static string Counts(JsonNode report, string kind) =>
        $"{report["counts"]![kind]!["read"]} {report["counts"]![kind]!["imported"]}";

    /// <summary>The text of all topics that this browser can open.</summary>
    private static async Task<string> TopicsAsync(NewBoard board, PlainBrowser browser)
    {
        var pages = new List<string>();
        foreach (var id in await board.SqlAsync(c => c.Query<byte[]>("SELECT id FROM topic").ToList()))
            pages.Add((await browser.GoAsync($"/t/{Uuid7.FromBytes(id)}")).Body!.TextContent);
        return string.Join('\n', pages);
    }
}
