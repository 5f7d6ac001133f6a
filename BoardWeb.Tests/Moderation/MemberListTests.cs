using System.Net;
using AngleSharp.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Groups;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Ring;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>The overview, the list of members, and the panel about a person.</summary>
[Trait("Run", "slow")]
public sealed class MemberListTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task An_address_is_revealed_only_to_administrators_on_request_and_each_time_is_logged(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var admin = await TestAccount.NewAsync(stage, stage.B, "administrator");
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        var address = $"=m{Guid.NewGuid():N}@example.org";
        await stage.A.Service<MailAddresses>().GiveAsync(mona.Id, address);

        var page = await admin.Browser.GoAsync($"/admin/members?q={mona.Name}&person={mona.Id}");
        Assert.Contains("=…@example.org, not confirmed", Text(page, "#address"));
        Assert.DoesNotContain(address[1..], page.DocumentElement.OuterHtml);
        Assert.Contains(address, Text(await admin.Browser.SendAsync("#show-address"), "#address"));
        page = await admin.Browser.SendAsync("#find-member", ("q", $" Mona <{address.ToUpperInvariant()}> "));
        Assert.Equal($"m-{mona.Id}", Assert.Single(page.QuerySelectorAll("#members tbody tr")).Id);
        Assert.Null((await admin.Browser.SendAsync("#find-member", ("q", $"x{address}"))).QuerySelector("#members"));
        Assert.Contains("whole email address", Text(await admin.Browser.SendAsync("#find-member", ("q", "@example.org")), ".fault"));

        await admin.Browser.SendAsync("#find-member", ("q", mona.Name));
        var plain = Text(await admin.Browser.FollowAsync("#export"), "body");
        Assert.Contains($"\"{mona.Name}\",\"Moderator\"", plain);
        Assert.DoesNotContain("@", plain);
        await admin.Browser.GoAsync($"/admin/members?q={mona.Name}");
        Assert.Contains($"\"'{address}\",\"no\"", Text(await admin.Browser.SendAsync("#export-addresses"), "body"));

        var sql = $"SELECT property FROM decision WHERE author_id = 0x{admin.Id:N} AND property LIKE 'address%' ORDER BY id";
        Assert.Equal(
            ["address-shown", "address-shown", "address-searched", "addresses-exported"],
            await stage.SqlAsync(c => c.Query<string>(sql).ToList())
        );
        var log = Text(await mona.Browser.GoAsync("/moderation/log"), ".log");
        Assert.Contains($"saw the email address of {mona.Name}", log);
        Assert.DoesNotContain(address[1..], log);
        Assert.Null((await mona.Browser.GoAsync($"/u/{admin.Id}")).QuerySelector("#address"));
    }

    [Fact]
    public async Task An_action_on_a_selection_asks_first_names_who_was_skipped_and_shows_in_the_filters_of_another_node()
    {
        using var admin = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var bob = await TestAccount.NewAsync(ring, ring.A);
        var group = (await admin.CallAsync("POST groups", new { name = $"crew{PageTests.Unique()}" }))["id"];
        await ring.StepAsync();
        Assert.False(await FindsAsync("standing=banned"));

        Assert.Contains("1 to 3652 days", Text(await SelectAsync("ban", "0"), ".fault"));
        Assert.Contains(bob.Name, Text(await SelectAsync("ban", "3"), "#confirm"));
        Assert.Equal("member", (string?)(await admin.CallAsync($"GET accounts/{bob.Id}"))["standing"]);
        var result = await admin.Browser.SendAsync("#confirm", ("Confirmed", "true"));
        Assert.Contains("done for 1 person", Text(result, "#result"));
        Assert.StartsWith($"{admin.Name}: Moderators can ban", Text(result, "#result li"));
        await SelectAsync("ban", "1");
        Assert.Contains("for a longer time", Text(await admin.Browser.SendAsync("#confirm", ("Confirmed", "true")), "#result li"));
        Assert.True(await FindsAsync("standing=banned"));

        var list = $"/admin/members?person={bob.Id}";
        Assert.Equal("Ban", Text(await admin.Browser.GoAsync(list), "#ban .actions button"));
        Assert.Null((await admin.Browser.SendAsync("#lift-ban")).QuerySelector("#lift-ban"));
        Assert.Equal(list, admin.Browser.Path);
        await SelectAsync($"add-{group}", "");
        Assert.Contains("done for 2 people", Text(await admin.Browser.SendAsync("#confirm", ("Confirmed", "true")), "#result"));
        Assert.True(await FindsAsync($"standing=member&group={group}"));

        async Task<IDocument> SelectAsync(string action, string days)
        {
            admin.Browser.MoveTo(ring.A.Url);
            await admin.Browser.GoAsync($"/admin/members?q={bob.Name}");
            (string, string)[] fields = [("Selected[0]", $"{bob.Id}"), ("Selected[1]", $"{admin.Id}"), ("Act", action), ("Days", days)];
            return await admin.Browser.SendAsync("#selection", fields);
        }

        async Task<bool> FindsAsync(string filter)
        {
            await ring.StepAsync();
            admin.Browser.MoveTo(ring.B.Url);
            return (await admin.Browser.GoAsync($"/admin/members?q={bob.Name}&{filter}")).QuerySelector($"#m-{bob.Id}") is not null;
        }
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_visit_is_one_row_for_all_nodes_and_a_token_makes_none(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await TestAccount.NewAsync(stage, stage.A, "administrator");
        var name = $"Robot{PageTests.Unique()}";
        using var robot = stage.A.Client(await stage.MemberAsync(name));
        (await robot.GetAsync("/api/v1/topics")).EnsureSuccessStatusCode();
        await ann.Browser.GoAsync("/admin/members");
        var earlier = DateTimeOffset.UtcNow.AddDays(-200).ToUnixTimeMilliseconds();
        await stage.SqlAsync(c => c.Execute($"INSERT INTO last_visit VALUES (0x{Guid.CreateVersion7():N}, 4905, 0x{ann.Id:N}, {earlier})"));

        await stage.A.Service<LastVisits>().SaveAsync();
        await stage.StepAsync();
        var saved = Assert.Single(await VisitsAsync());
        Assert.True(saved > earlier);
        foreach (var node in new[] { stage.A, stage.B })
        {
            ann.Browser.MoveTo(node.Url);
            Assert.NotNull((await ann.Browser.GoAsync($"/admin/members?q={ann.Name}&visit=week")).QuerySelector($"#m-{ann.Id} time"));
            Assert.Contains(name, Text(await ann.Browser.GoAsync($"/admin/members?q={name}&visit=never"), "#members"));
            await node.Service<LastVisits>().SaveAsync();
            Assert.Equal(saved, Assert.Single(await VisitsAsync()));
        }

        Task<List<long>> VisitsAsync() =>
            stage.SqlAsync(c => c.Query<long>($"SELECT visited_at FROM last_visit WHERE account_id = 0x{ann.Id:N}").ToList());
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_person_is_told_of_a_warning_but_never_gets_a_note_even_as_an_administrator(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ann = await TestAccount.NewAsync(stage, stage.A, "administrator");
        using var olli = await TestAccount.NewAsync(stage, stage.B, "administrator");
        var (note, warning, profile) = ($"quarrel{PageTests.Unique()}", $"calm{PageTests.Unique()}", $"/u/{olli.Id}");
        await ann.Browser.GoAsync(profile);
        var refused = await ann.Browser.SendAsync("#note", ("Note", new string('x', 4001)));
        Assert.Equal((HttpStatusCode.UnprocessableEntity, 4001), (ann.Browser.Status, Text(refused, "#note-text").Length));
        await ann.Browser.SendAsync("#note", ("Note", $"<b>{note}</b>\r\nagain"));
        var page = await ann.Browser.SendAsync("#note", ("Note", $"<b>{note}</b>\r\nagain"));
        Assert.Contains($"<b>{note}</b>\nagain", Assert.Single(page.QuerySelectorAll(".note-row")).TextContent);
        await ann.Browser.SendAsync("#warn", ("Reason", warning));

        await stage.StepAsync();
        Assert.Contains(warning, Text(await olli.Browser.GoAsync("/notifications"), "main"));
        Assert.Contains(warning, Text(await olli.Browser.GoAsync(profile), "#warnings"));
        foreach (var path in new[] { profile, $"/admin/members?person={olli.Id}", "/moderation/log", "/account/export" })
            Assert.DoesNotContain(note, (await olli.Browser.GoAsync(path)).DocumentElement.OuterHtml);
        using var guest = new PlainBrowser(stage.B.Url);
        Assert.DoesNotContain(warning, Text(await guest.GoAsync(profile), "main"));

        await ann.Browser.SendAsync(".note-row form");
        Assert.Empty((await ann.Browser.SendAsync(".warning-row form")).QuerySelectorAll(".note-row, .warning-row"));
        Assert.Contains(warning, Text(await ann.Browser.GoAsync("/moderation/log"), ".log"));
        await stage.StepAsync();
        var told = Text(await olli.Browser.GoAsync("/notifications"), "main");
        Assert.Contains("withdrew a warning", told);
        Assert.DoesNotContain(warning, told);
    }

    [Fact, Trait("Run", "all")]
    public async Task Notes_and_warnings_about_a_merged_account_are_shown_and_removed_on_the_remaining_one()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var twin = await TestAccount.NewAsync(ring, ring.A);
        using var bob = await TestAccount.NewAsync(ring, ring.A);
        await ann.Browser.GoAsync($"/u/{twin.Id}");
        await ann.Browser.SendAsync("#note", ("Note", "A quarrel"));
        await ann.Browser.SendAsync("#warn", ("Reason", "Stay calm"));
        await ring.AdminAsync($"PUT accounts/{twin.Id}/merge", $"{{'into':'{bob.Id}'}}");
        await ring.StepAsync();

        var page = await ann.Browser.GoAsync($"/u/{bob.Id}");
        Assert.Contains("A quarrel", Text(page, ".note-row"));
        Assert.Contains("Stay calm", Text(page, ".warning-row"));
        await ann.Browser.SendAsync(".note-row form");
        Assert.Empty((await ann.Browser.SendAsync(".warning-row form")).QuerySelectorAll(".note-row, .warning-row"));
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Counts_of_a_person_have_only_what_the_reader_sees_and_no_conversation(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var admin = await TestAccount.NewAsync(stage, stage.A, "administrator");
        using var bob = await TestAccount.NewAsync(stage, stage.A);
        var (open, _) = await admin.TopicAsync("general", "A question");
        var answer = await bob.ReplyAsync(open, "An answer");
        var (hidden, first) = await bob.TopicAsync("general", "To be hidden");
        foreach (var post in new[] { answer, first })
            await admin.CallAsync($"PUT posts/{post}/reactions/like", new { });
        await admin.CallAsync($"PUT topics/{open}/answer", new { post = answer });
        await admin.CallAsync($"PATCH topics/{hidden}", new { hidden = true });
        await bob.CallAsync(
            "POST conversations",
            new
            {
                to = new[] { admin.Name },
                title = "Between us",
                body = "Hello",
            }
        );
        await stage.StepAsync();
        await stage.A.Service<SearchIndexer>().CatchUpAsync(default);

        using var guest = new PlainBrowser(stage.A.Url);
        Assert.Equal(["0", "1", "1", "1"], await CountsAsync(guest, "Topics", "Posts", "Reactions received", "Accepted answers"));
        Assert.Equal(["1", "2", "2"], await CountsAsync(admin.Browser, "Topics", "Posts", "Reactions received"));
        Assert.Equal("2", Text(await admin.Browser.GoAsync($"/admin/members?q={bob.Name}"), $"#m-{bob.Id} .figure"));

        async Task<List<string>> CountsAsync(PlainBrowser reader, params string[] titles)
        {
            var all = (await reader.GoAsync($"/u/{bob.Id}")).QuerySelectorAll("#contributed div").ToDictionary(each => Text(each, "dt"));
            return [.. titles.Select(title => Text(all[title], "dd"))];
        }
    }

    /// <summary>It needs a board of its own, because a large one keeps its figures for minutes.</summary>
    [Theory, Trait("Run", "all"), MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task The_overview_counts_no_conversation_and_is_healthy_only_if_the_daemon_says_so(string engine)
    {
        Assert.SkipWhen(engine == "MySQL" && Server.MySqlPrefix is null, "There is no MySQL.");
        await using var server = await Server.StartAsync(Enum.Parse<Node.Settings.Engine>(engine));
        var token = await BoardNode.CreateRingAsync(server);
        await using var node = await BoardNode.StartAsync(server, "n1");
        await node.ReadyAsync();
        using var admin = new PlainBrowser(node.Url);
        await admin.SignInAsync("administrator", token);
        using var ann = await Features.SignedUp.OnAsync(node);
        var before = await FiguresAsync();

        await ann.PostAsync(
            "conversations",
            new
            {
                to = (string[])["administrator"],
                title = "Between us",
                body = "Hello",
            }
        );
        Assert.Equal(before, await FiguresAsync());
        await ann.PostAsync("channels/general/topics", new { title = "For all", body = "Hello" });
        Assert.NotEqual(before, await FiguresAsync());

        node.Daemon.Ring = node.Daemon.Ring with { Healthy = true };
        var page = await admin.GoAsync("/admin");
        Assert.Contains("For all", Text(page, "#busiest"));
        Assert.Contains("For all", Text(page, "#needs"));
        Assert.NotNull(page.QuerySelector("#ring .dot.good"));
        node.Daemon.Ring = node.Daemon.Ring with { Warnings = [new("n1", ProblemKind.BackupFailed, "3 h ago: no space", "")] };
        page = await admin.GoAsync("/admin");
        Assert.NotNull(page.QuerySelector("#ring .dot.good"));
        Assert.NotNull(page.QuerySelector(".backup-row .dot.warning"));
        Assert.Equal("The last backup of n1 failed.3 h ago: no space", Text(page, ".backup-row").Trim());
        node.Daemon.Ring = node.Daemon.Ring with { Warnings = [new("n1", ProblemKind.TurnsGuestsAway, "it refused 7", "")] };
        Assert.Equal("n1 turns some guests and crawlers awayit refused 7", Text(await admin.GoAsync("/admin"), ".load-row").Trim());
        node.Daemon.Ring = node.Daemon.Ring with { Healthy = false, Problems = [new("n1", RingProblem.CannotWrite, "read_only", "")] };
        page = await admin.GoAsync("/admin");
        Assert.NotNull(page.QuerySelector("#ring .dot.bad"));
        Assert.DoesNotContain("healthy", Text(page, "main"));
        Assert.Contains("The servers have problems", Text(page, "#needs"));

        async Task<string> FiguresAsync()
        {
            await node.StepAsync();
            await node.Service<SearchIndexer>().CatchUpAsync(default);
            return (await admin.GoAsync("/admin")).QuerySelector("main")!.InnerHtml;
        }
    }

    private static string Text(IParentNode within, string selector) => within.QuerySelector(selector)!.TextContent;
}
