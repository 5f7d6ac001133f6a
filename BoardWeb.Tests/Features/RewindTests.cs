using System.Net;
using System.Net.Http.Json;
using System.Text;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.BoardWeb.Tests.Accounts;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Undoing all that one person has decided.</summary>
[Trait("Run", "slow")]
public sealed class RewindTests(MariaDbStage ring)
{
    private static readonly (string, string) Allowed = ("AllowMoreReaders", "true");

    /// <param name="history">A letter is the value of a decision. The rewind covers the capitals.</param>
    [Theory]
    [InlineData("B", "", UndoState.Possible)]
    [InlineData("aBC", "a", UndoState.Possible)]
    [InlineData("aBcD", "c", UndoState.Possible)]
    [InlineData("aBc", "a", UndoState.Replaced)]
    [InlineData("aBA", "a", UndoState.Unchanged)]
    [InlineData("aBa", "a", UndoState.Unchanged)]
    public void A_thing_returns_to_the_last_decision_of_anybody_else(string history, string before, UndoState state)
    {
        var values = history.Select(c => new PastValue(Guid.Empty, Guid.Empty, $"{char.ToLowerInvariant(c)}", char.IsUpper(c)));
        var undo = Reversal.Of(Guid.Empty, "title", values)!;
        Assert.Equal((before, state), (undo.Before, undo.State));
    }

    [Fact]
    public async Task A_banned_moderator_is_rewound_on_another_node_and_the_rewind_can_be_repeated_and_rewound()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.B, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var ((topic, post), (other, _)) = (await sam.TopicAsync("general", "Tea"), await sam.TopicAsync("general", "Coffee"));
        var (reply, until) = (await sam.ReplyAsync(topic, "One"), DateTimeOffset.UtcNow.AddDays(1));
        await mona.CallAsync($"PUT posts/{post}", new { body = "Nonsense" });
        await mona.CallAsync($"DELETE posts/{reply}");
        await mona.CallAsync($"PATCH topics/{topic}", new { title = "Rubbish" });
        await mona.CallAsync($"PATCH topics/{other}", new { title = "Dirt" });
        await sam.CallAsync($"PATCH topics/{other}", new { title = "Cocoa" });
        await sam.ReplyAsync(topic, "Later");
        await mona.CallAsync($"PUT accounts/{sam.Id}/ban", new { until });
        await ring.ClocksAgreeAsync();
        await ada.CallAsync($"PUT accounts/{mona.Id}/ban", new { until });

        var preview = await PreviewAsync(ada, mona);
        Assert.Equal(4, preview.QuerySelectorAll("#possible li").Length);
        Assert.Contains(sam.Name, Assert.Single(preview.QuerySelectorAll("#replaced li")).TextContent);
        var form = (IHtmlFormElement)preview.QuerySelector("#rewind")!;
        var asked = (await ada.Browser.SendFormAsync(form)).QuerySelector("#more-readers")!.TextContent;
        Assert.Contains($"{sam.Name} would no longer be banned.", asked);
        Assert.DoesNotContain("more readers", asked);
        Assert.Equal(["Nonsense", "", "Later"], await BodiesAsync(ada, topic));
        Assert.Null((await ada.Browser.SendAsync("#more-readers", Allowed)).QuerySelector("#rewind"));
        Assert.Equal(["About Tea", "One", "Later"], await BodiesAsync(ada, topic));
        Assert.Equal(("Tea", "Cocoa"), (await TitleAsync(ada, topic), await TitleAsync(ada, other)));
        Assert.Null((await ada.CallAsync($"GET accounts/{sam.Id}"))["bannedUntil"]);

        await ada.Browser.SendFormAsync(form, Allowed);
        Assert.Equal(HttpStatusCode.OK, ada.Browser.Status);
        var own = await PreviewAsync(ada, ada);
        Assert.Single(own.QuerySelectorAll("#unchanged li"), line => line.TextContent.Contains("rewound", StringComparison.Ordinal));
        await ada.Browser.SendAsync("#rewind", Allowed);
        Assert.Equal(["Nonsense", "", "Later"], await BodiesAsync(ada, topic));
    }

    [Fact]
    public async Task Only_what_the_preview_showed_is_undone_and_nothing_that_began_private_is_opened()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var slug = await RemovalTests.ChannelAsync(mona, "moderators");
        var (topic, _) = await ada.TopicAsync("general", "Tea");
        await mona.CallAsync($"POST topics/{topic}/notes", new { body = "For staff" });
        await mona.CallAsync($"POST posts/{await ada.ReplyAsync(topic, "Gone")}/erase", new { reason = "Because" });
        await mona.CallAsync($"PUT accounts/{ada.Id}/role", new { role = "moderator" });
        await mona.CallAsync($"PATCH topics/{topic}", new { locked = true });
        using var first = ring.Admin(ring.A);
        (await first.PutAsJsonAsync($"/api/v1/accounts/{ada.Id}/role", new { role = "administrator" })).EnsureSuccessStatusCode();
        await WriteAsync(next => [new NewDecision(next(), topic, "of-a-later-release", "1", mona.Id, "")]);

        var preview = await PreviewAsync(ada, mona);
        Assert.Contains("locked", Assert.Single(preview.QuerySelectorAll("#possible li")).TextContent);
        Assert.Contains("erased", preview.QuerySelector("#impossible")!.TextContent);
        Assert.Contains("of-a-later-release", preview.QuerySelector("#impossible")!.TextContent);
        var form = (IHtmlFormElement)preview.QuerySelector("#rewind")!;
        Assert.NotNull((await ada.Browser.SendFormAsync(form, ("Digest", "another"))).QuerySelector("[role=alert]"));
        Assert.Equal(HttpStatusCode.Conflict, ada.Browser.Status);
        await mona.CallAsync($"PATCH topics/{topic}", new { title = "After the preview" });
        Assert.Contains("Not all decisions", (await ada.Browser.SendFormAsync(form)).Body!.TextContent);

        Assert.False((bool)(await ada.CallAsync($"GET topics/{topic}"))["locked"]!);
        Assert.Equal("After the preview", await TitleAsync(ada, topic));
        using var guest = new PlainBrowser(ring.A.Url);
        Assert.DoesNotContain("For staff", (await guest.GoAsync($"/t/{topic}")).Body!.TextContent);
        await guest.GoAsync($"/c/{slug}");
        Assert.NotEqual(HttpStatusCode.OK, guest.Status);
    }

    [Theory]
    [InlineData("refused", "member")]
    [InlineData("applicant", "member", Traits = ["Run", "all"])]
    [InlineData("refused", "reader", Traits = ["Run", "all"])]
    public async Task Somebody_whose_admission_is_rewound_is_no_member(string standing, string role)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var slug = await RemovalTests.ChannelAsync(ada, "members");
        await WriteAsync(next => [new NewDecision(next(), sam.Id, "role", "reader", sam.Id, "")]);
        if (standing == "refused")
            await ada.CallAsync($"PUT accounts/{sam.Id}/admission", new { approved = false, reason = "Not known here" });
        await mona.CallAsync($"PUT accounts/{sam.Id}/admission", new { approved = true });
        await mona.CallAsync($"PUT accounts/{sam.Id}/role", new { role });
        Assert.True(await ReadsAsync());

        await PreviewAsync(ada, mona);
        Assert.Null((await ada.Browser.SendAsync("#rewind")).QuerySelector("#rewind, [role=alert]"));
        Assert.Equal(standing, $"{(await ada.CallAsync($"GET accounts/{sam.Id}"))["standing"]}");
        Assert.False(await ReadsAsync());

        await PreviewAsync(mona, ada);
        await mona.Browser.SendAsync("#rewind", Allowed);
        Assert.True(await ReadsAsync());

        async Task<bool> ReadsAsync() => (await sam.Api.GetAsync($"/api/v1/channels/{slug}/topics")).IsSuccessStatusCode;
    }

    [Fact]
    public async Task What_its_owner_has_deleted_after_a_moderator_stays_deleted()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var file = await TestChannel.JsonAsync(sam.Api.PostAsync("/api/v1/files?name=a.txt", new StringContent("Regret")), 201);
        var (topic, _) = await sam.TopicAsync("general", "Tea");
        var (own, other) = (await sam.ReplyAsync(topic, $"[Regret](/f/{file["id"]}/a.txt)"), await sam.ReplyAsync(topic, "Fine"));
        await mona.CallAsync($"DELETE files/{file["id"]}");
        var deletion = await mona.CallAsync("POST decisions", new { action = "delete", ids = new[] { own } });
        await mona.CallAsync($"DELETE posts/{other}");
        foreach (var thing in (string[])[$"files/{file["id"]}", $"posts/{own}"])
        {
            await sam.CallAsync($"DELETE {thing}");
            await sam.RefusedAsync(403, $"POST {thing}/restore");
        }

        await mona.CallAsync("POST decisions/undo", new { decisions = deletion["decisions"] });
        Assert.Equal(2, (await PreviewAsync(ada, mona)).QuerySelectorAll("#replaced li").Length);
        await ada.Browser.SendAsync("#rewind", Allowed);
        Assert.Equal(["About Tea", "", "Fine"], await BodiesAsync(sam, topic));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_own_post_in_a_deleted_selection_stays_deleted_and_the_others_return(bool isMoved)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var ((topic, _), (other, _)) = (await ada.TopicAsync("general", "Tea"), await ada.TopicAsync("general", "Coffee"));
        Guid[] posts = [await mona.ReplyAsync(topic, "Regret"), await ada.ReplyAsync(topic, "Fine")];
        if (isMoved)
            await mona.CallAsync($"POST topics/{topic}/move", new { to = other, posts });
        var ids = (await mona.ListAsync($"topics/{(isMoved ? other : topic)}/posts", "id")).Skip(1);
        await mona.CallAsync("POST decisions", new { action = "delete", ids });

        Assert.Contains("their own", Assert.Single((await PreviewAsync(ada, mona)).QuerySelectorAll("#impossible li")).TextContent);
        Assert.Null((await ada.Browser.SendAsync("#rewind")).QuerySelector("#rewind, [role=alert]"));

        Assert.Equal(["About Tea", "Fine"], (await BodiesAsync(ada, topic)).Where(body => body.Length > 0));
        Assert.Equal(["About Coffee"], (await BodiesAsync(ada, other)).Where(body => body.Length > 0));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_moved_and_deleted_post_stays_so_if_its_author_deletes_it_in_a_selection_or_after_restoring_it(bool selects)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var ((topic, _), (other, _)) = (await ada.TopicAsync("general", "Tea"), await ada.TopicAsync("general", "Coffee"));
        await mona.CallAsync($"POST topics/{topic}/move", new { to = other, posts = new[] { await ada.ReplyAsync(topic, "Regret") } });
        var post = (await ada.ListAsync($"topics/{other}/posts", "id"))[1];
        var selection = new { action = "delete", ids = new[] { post } };
        var deletion = await mona.CallAsync("POST decisions", selection);
        if (selects)
            await ada.CallAsync("POST decisions", selection);
        else
        {
            await ada.CallAsync($"POST posts/{post}/restore");
            await ada.CallAsync($"DELETE posts/{post}");
        }

        await mona.CallAsync("POST decisions/undo", new { decisions = deletion["decisions"] });

        Assert.Equal(["About Coffee", ""], await BodiesAsync(mona, other));
        var preview = await PreviewAsync(ada, mona);
        Assert.Equal((0, 2), (preview.QuerySelectorAll("#possible li").Length, preview.QuerySelectorAll("#replaced li").Length));
    }

    [Theory, Trait("Run", "all")]
    [InlineData(null, "disputed")]
    [InlineData("ada", "waiting")]
    [InlineData("mona", "disputed")]
    public async Task An_approval_is_rewound_although_a_dispute_has_followed(string? endedBy, string state)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        var post = await ada.ReplyAsync((await ada.TopicAsync("general", "Tea")).Topic, "Spam");
        await WriteAsync(next => [new NewDecision(next(), post, "waits", "wait:new", ada.Id, "")]);
        await mona.CallAsync($"POST waiting/{post}/approve", new { });
        await WriteAsync(next => [new NewDecision(next(), post, "waits", "disputed", ada.Id, "")]);
        if (endedBy is not null)
            await (endedBy == "ada" ? ada : mona).CallAsync($"POST waiting/{post}/approve", new { });

        await PreviewAsync(ada, mona);
        Assert.Null((await ada.Browser.SendAsync("#rewind")).QuerySelector("#rewind, [role=alert]"));
        Assert.Equal(state, await StateAsync());
        if (state == "disputed")
            await ada.CallAsync($"POST waiting/{post}/approve", new { });
        Assert.Equal("waiting", await StateAsync());
        await ada.CallAsync($"POST waiting/{post}/reject", new { });

        async Task<string?> StateAsync() => (string?)(await ada.CallAsync($"GET posts/{post}"))["held"]?["state"];
    }

    [Fact, Trait("Run", "all")]
    public async Task Moves_channels_groups_tags_polls_words_and_roles_return()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var mona = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (slug, word, tag) = (await RemovalTests.ChannelAsync(ada, "members"), $"w{PageTests.Unique()}", $"t{Guid.NewGuid():N}");
        var group = (await ada.CallAsync("POST groups", new { name = $"g{PageTests.Unique()}" }))["id"];
        var (topic, post) = await sam.TopicAsync(slug, "Tea");
        var reply = await sam.ReplyAsync(topic, "One");
        await sam.CallAsync($"PUT topics/{topic}/tags", new { tags = new[] { tag } });
        await sam.CallAsync($"PUT posts/{post}/poll", new { question = "Milk?", choices = (string[])["Yes", "No"] });

        await mona.CallAsync($"PUT posts/{reply}", new { body = "Nonsense" });
        await mona.CallAsync(
            $"POST topics/{topic}/move",
            new
            {
                posts = new[] { reply },
                title = "Split",
                channel = slug,
            }
        );
        await mona.CallAsync($"PUT posts/{post}/poll", new { question = "Mud?", choices = (string[])["Yes", "No"] });
        await mona.CallAsync($"PUT topics/{topic}/tags", new { tags = Array.Empty<string>() });
        await mona.CallAsync($"PATCH channels/{slug}", new { audience = "everybody", allowMoreReaders = true });
        await mona.CallAsync($"PATCH groups/{group}/members", new { add = new[] { sam.Id } });
        await mona.CallAsync("PUT words", new { word, effect = "refuse" });
        await mona.CallAsync($"PUT accounts/{sam.Id}/role", new { role = "administrator" });
        await PreviewAsync(ada, mona);
        Assert.Null((await ada.Browser.SendAsync("#rewind", Allowed)).QuerySelector("#rewind, [role=alert]"));

        Assert.Equal(["About Tea", "One"], await BodiesAsync(ada, topic));
        Assert.Equal("Milk?", $"{(await ada.CallAsync($"GET posts/{post}/poll"))["question"]}");
        Assert.Equal(tag, $"{(await ada.CallAsync($"GET topics/{topic}"))["tags"]![0]}");
        Assert.Empty(await ada.ListAsync($"groups/{group}/members", "id"));
        Assert.DoesNotContain(word, await ada.ListAsync("words", "word"));
        Assert.Equal("member", $"{(await ada.CallAsync($"GET accounts/{sam.Id}"))["role"]}");
        using var guest = new PlainBrowser(ring.A.Url);
        await guest.GoAsync($"/t/{topic}");
        Assert.NotEqual(HttpStatusCode.OK, guest.Status);
    }

    [Fact, Trait("Run", "all")]
    public async Task Thousands_of_decisions_are_undone_in_one_step_but_never_the_role_of_the_user()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A);
        using var mona = await TestAccount.NewAsync(ring, ring.A, "administrator");
        await mona.CallAsync($"PUT accounts/{ada.Id}/role", new { role = "administrator" });
        var topics = new List<Guid>();
        while (topics.Count < 60)
            topics.Add((await ada.TopicAsync("general", "Tea")).Topic);
        foreach (var topic in topics)
            await WriteAsync(next =>
                [.. Enumerable.Range(0, 40).Select(i => new NewDecision(next(), topic, DecisionProperty.Title, $"No {i}", mona.Id, ""))]
            );

        var preview = await PreviewAsync(ada, mona);
        Assert.NotNull(preview.QuerySelector("a[rel=next]"));
        Assert.Contains("your own", preview.QuerySelector("#impossible")!.TextContent);
        Assert.Null((await ada.Browser.SendAsync("#rewind")).QuerySelector("#rewind"));
        Assert.Equal(HttpStatusCode.OK, ada.Browser.Status);
        foreach (var topic in topics)
            Assert.Equal("Tea", await TitleAsync(ada, topic));
    }

    [Fact, Trait("Run", "all")]
    public async Task A_board_that_an_administrator_has_defaced_in_every_way_returns()
    {
        await using var stage = new OwnStage(Node.Settings.Engine.MariaDB);
        await stage.InitializeAsync();
        var node = stage.A;
        using var ada = await TestAccount.NewAsync(stage, node, "administrator");
        using var mona = await TestAccount.NewAsync(stage, node, "administrator");
        using var sam = await TestAccount.NewAsync(stage, node);
        using var tom = await TestAccount.NewAsync(stage, node);
        using var eve = await TestAccount.NewAsync(stage, node);
        using var rude = await TestAccount.NewAsync(stage, node);
        var (slug, other) = (await RemovalTests.ChannelAsync(ada, "members"), await RemovalTests.ChannelAsync(ada, "members"));
        var group = (Guid)(await ada.CallAsync("POST groups", new { name = "Crew", joining = "request" }))["id"]!;
        await ada.CallAsync($"PATCH groups/{group}/owners", new { add = new[] { sam.Id, tom.Id } });
        await eve.CallAsync($"PUT groups/{group}/membership");
        await ada.CallAsync($"PATCH channels/{slug}", new { moderators = new { people = new[] { sam.Id } }, allowMoreReaders = true });
        await PostAsync(ada, "/admin/appearance/css", ("css", "h1 { order: 1 }"));
        await ada.CallAsync("PATCH settings/robots", new { rules = "Disallow: /u/", blockAiCrawlers = true });
        await PostAsync(ada, "/admin/appearance/links", ("address", "/people"), ("label", "Crew"));
        await PostAsync(ada, "/admin/pages/edit", ("slug", "imprint"), ("title", "Imprint"), ("body", "Us"), ("readers", "Everybody"));
        await PostAsync(ada, "/admin/languages/en?handler=change", ("key", "SkipToContent"), ("text0", "Jump"));
        await PostAsync(ada, "/admin/sign-up?handler=question", ("text", "Which boat?"));
        await PostAsync(ada, $"/u/{sam.Id}?handler=note", ("note", "Has the keys"));
        var kept = await InvitationTests.InviteAsync(ada.Browser);
        var keptId = ada.Browser.Path.Split("made=")[1][..36];
        await ada.CallAsync($"PUT accounts/{rude.Id}/ban", new { until = DateTimeOffset.UtcNow.AddDays(3) });
        await ada.CallAsync($"POST accounts/{rude.Id}/close", new { name = rude.Name, posts = "anonymous" });
        var before = await StateAsync();

        await mona.Browser.GoAsync("/admin/appearance");
        await mona.Browser.SendFilesAsync("#logo", [("logo.svg", Encoding.UTF8.GetBytes(AppearanceRuleTests.Illustrator))]);
        await PostAsync(mona, "/admin/appearance?handler=name", ("showsName", "false"));
        await mona.Browser.SendAsync("#look", ("AccentColor", "#f0f"), ("Saves", "true"));
        await PostAsync(mona, "/admin/appearance/css", ("css", "h1 { order: 2 }"));
        await mona.CallAsync("PATCH settings/robots", new { rules = "Disallow: /", blockAiCrawlers = false });
        await PostAsync(mona, "/admin/appearance/links", ("address", "https://spam.example"), ("label", "Spam"));
        await PostAsync(mona, "/admin/pages?handler=delete", ("slug", "imprint"), ("confirmed", "true"));
        await PostAsync(mona, "/admin/pages/edit", ("slug", "spam"), ("title", "Spam"), ("body", "Buy"), ("readers", "Everybody"));
        await PostAsync(mona, "/admin/languages/en?handler=change", ("key", "SkipToContent"), ("text0", "Rubbish"));
        await mona.Browser.GoAsync("/admin/languages");
        var file = "msgctxt \"LanguageName\"\nmsgid \"English\"\nmsgstr \"Polski\"\n"u8.ToArray();
        await mona.Browser.SendFilesAsync("#upload", [("pl.po", file)], ("Code", "pl"));
        await PostAsync(mona, "/admin/sign-up?handler=question", ("key", "a"), ("text", "Your PIN?"), ("required", "true"));
        await PostAsync(mona, $"/admin/invitations?handler=revoke&invitation={keptId}", ("confirmed", "true"));
        var made = await InvitationTests.InviteAsync(mona.Browser);
        await mona.CallAsync($"DELETE groups/{group}/requests/{eve.Id}");
        await mona.CallAsync($"PATCH groups/{group}/owners", new { add = new[] { mona.Id }, remove = new[] { sam.Id } });
        await mona.CallAsync($"PATCH groups/{group}/members", new { remove = new[] { tom.Id } });
        await mona.CallAsync(
            $"PATCH groups/{group}",
            new
            {
                joining = "open",
                messages = "moderators",
                title = "Fools",
            }
        );
        await mona.CallAsync($"PATCH channels/{slug}", new { moderators = new { people = new[] { eve.Id } }, allowMoreReaders = true });
        await PostAsync(mona, $"/c/{slug}/color", ("color", "#f0f"));
        await mona.CallAsync($"PATCH channels/{slug}", new { slug = $"x{slug}", emoji = "🤡" });
        var order = (await ChannelsAsync()).FindAll(channel => channel.HasSlug(slug) || channel.Slug == other);
        await PostAsync(mona, "/admin/channels", ("moved", $"{order[1].Id}"), ("before", $"{order[0].Id}"));
        await PostAsync(mona, $"/u/{sam.Id}?handler=warn", ("reason", "For nothing"));
        await PostAsync(mona, $"/u/{sam.Id}?handler=note", ("note", "A thief"));
        await PostAsync(mona, "/admin/members?handler=search", ("q", "nobody@example.org"));
        await PostAsync(mona, $"/u/{rude.Id}/unblock");
        Assert.All(before.Zip(await StateAsync()), pair => Assert.NotEqual(pair.First, pair.Second));

        var preview = await PreviewAsync(ada, mona);
        Assert.All(new[] { sam, tom, eve }, person => Assert.NotNull(preview.QuerySelector($"#person [value='{person.Id}']")));
        Assert.Contains("have seen", preview.QuerySelector("#impossible")!.TextContent);
        Assert.DoesNotContain("does not change this", preview.QuerySelector("#impossible")!.TextContent);
        var question = (await ada.Browser.SendAsync("#rewind")).QuerySelector("#more-readers")!.TextContent;
        foreach (var word in (string[])["Imprint", "invitation", "Crew", "moderat"])
            Assert.Contains(word, question);
        Assert.Null((await ada.Browser.SendAsync("#more-readers", Allowed)).QuerySelector("#rewind, [role=alert]"));
        Assert.Equal(before, await StateAsync());
        Assert.False(await IsOpenAsync(made));

        Task<List<ChannelView>> ChannelsAsync() => node.Service<ChannelReader>().AllAsync(Viewer.Staff, default);

        async Task<bool> IsOpenAsync(string link) => (await node.Service<Invitations>().FindAsync(link.Split('/')[^1], default))!.IsOpen;

        // Each value is one that the defacer changes.
        async Task<List<string>> StateAsync()
        {
            await node.Service<BoardSettingsReader>().ReadAsync(default);
            var (board, languages) = (node.Service<BoardSettingsReader>().Current, node.Service<BoardLanguages>());
            var (table, channels) = (await node.Service<GroupDirectory>().CurrentAsync(default), await ChannelsAsync());
            var (crew, channel) = (table.Find(group)!, channels.Single(one => one.HasSlug(slug)));
            var profile = (await ada.Browser.GoAsync($"/u/{sam.Id}")).Body!.TextContent;
            object?[] values =
            [
                channel.Slug,
                channel.Emoji,
                board.HasLogo,
                board.Look.HidesName,
                board.Look.Accent,
                board.Look.Css,
                await ada.CallAsync("GET settings/robots"),
                string.Join(' ', board.Look.Links),
                string.Join(' ', board.Look.Pages),
                string.Join(' ', board.Entry.OwnQuestions),
                string.Join(' ', await languages.StoredAsync("en", default)),
                languages.Named("pl")?.Tag,
                await IsOpenAsync(kept),
                crew.Joining,
                crew.Messages,
                crew.Title,
                table.IsOwner(crew, sam.Id),
                table.IsOwner(crew, tom.Id),
                table.IsOwner(crew, mona.Id),
                table.HasAsked(crew, eve.Id),
                string.Join(' ', channel.Rules.Moderators),
                channel.Color,
                string.Join(' ', channels.Select(one => one.Slug)),
                profile.Contains("For nothing", StringComparison.Ordinal),
                profile.Contains("A thief", StringComparison.Ordinal),
                await node.Service<BlockedIdentities>().HolderOfNameAsync(rude.Name, default),
            ];
            Assert.Contains("Has the keys", profile);
            return [.. values.Select(value => $"{value}")];
        }
    }

    /// <summary>Sends these fields as a form of the board. It must succeed.</summary>
    private static async Task PostAsync(TestAccount user, string path, params (string Name, string Value)[] fields)
    {
        const string Token = "__RequestVerificationToken";
        var token = (await user.Browser.GoAsync("/admin/appearance")).QuerySelector($"[name={Token}]")!.GetAttribute("value")!;
        await user.Browser.ForgeAsync(path, [(Token, token), .. fields]);
        Assert.True(user.Browser.Status == HttpStatusCode.OK, $"{path}: {user.Browser.Status}");
    }

    [Fact]
    public async Task A_rewind_does_not_bring_back_an_erased_title_that_the_daemon_has_not_emptied_yet()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var eve = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var (topic, post) = await sam.TopicAsync("general", "Where Ann lives");
        await ada.ReplyAsync(topic, "Stop that");
        await eve.CallAsync($"POST posts/{post}/erase", new { reason = "private" });
        await eve.CallAsync($"PATCH topics/{topic}", new { title = "Rubbish" });

        await PreviewAsync(ada, eve);
        await ada.Browser.SendAsync("#rewind", Allowed);

        Assert.Equal("…", await TitleAsync(ada, topic));
    }

    private static Task<IHtmlDocument> PreviewAsync(TestAccount user, TestAccount person) =>
        user.Browser.GoAsync($"/admin/rewind?person={person.Id}&since=2020-01-01T00:00");

    private static Task<List<string>> BodiesAsync(TestAccount reader, Guid topic) => reader.ListAsync($"topics/{topic}/posts", "body");

    private static async Task<string> TitleAsync(TestAccount reader, Guid topic) =>
        $"{(await reader.CallAsync($"GET topics/{topic}"))["title"]}";

    private Task<WriteResult> WriteAsync(Func<Func<Guid>, IReadOnlyList<NewRow>> rows) =>
        ring.A.Service<WriteBatcher>().WriteAsync(new(rows));
}
