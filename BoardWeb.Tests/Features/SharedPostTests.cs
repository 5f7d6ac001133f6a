using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Features.SharedPosts;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Publishing.SimultaneousEditTests;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Posts that all writers of a channel can edit. <c>IdeaSidesTests</c> has the partitions.</summary>
[Trait("Run", "slow")]
public sealed class SharedPostTests(MariaDbStage ring, MySqlStage mysql)
{
    [Fact]
    public async Task Those_who_can_reply_edit_the_text_and_nothing_else()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var slug = await IdeaTests.ChannelAsync(ada, kind: null);
        var (topic, post) = await ann.TopicAsync(slug, "Tea");
        await RefusedAsync();
        await ben.RefusedAsync(403, $"PUT posts/{post}/shared");
        await ann.Browser.GoAsync($"/p/{post}");
        Assert.NotNull((await ann.Browser.SendAsync("#sharing")).QuerySelector(".post-head .coauthors"));

        await ben.CallAsync($"PUT posts/{post}", new { body = $"Ask @{ada.Name}", version = post });
        await ben.RefusedAsync(409, $"PUT posts/{post}", new { body = "Stale", version = post });
        Assert.Equal($"Ask @{ada.Name}", await TextAsync(ann, post));
        Assert.Contains(ben.Name, await ada.ListAsync("notifications", "by"));
        Assert.Contains(ben.Name, await ann.ListAsync("notifications", "by"));
        await ben.RefusedAsync(403, $"DELETE posts/{post}");
        await ben.RefusedAsync(403, $"DELETE posts/{post}/shared");
        await ben.RefusedAsync(403, $"PUT posts/{post}/poll", new { question = "Which?", choices = "Tea Gin".Split(' ') });

        await ada.CallAsync($"PATCH topics/{topic}", new { locked = true });
        await RefusedAsync();
        await ada.CallAsync($"PATCH topics/{topic}", new { locked = false });
        await ada.CallAsync($"PATCH channels/{slug}", new { reply = new { audience = "moderators" } });
        await RefusedAsync();
        await ada.CallAsync($"PATCH channels/{slug}", new { reply = new { audience = "everybody" } });

        Assert.Equal("About Tea", (await ben.Browser.GoAsync($"/p/{post}?from={post}")).QuerySelector("#edit-body")!.TextContent);
        await ann.CallAsync($"DELETE posts/{post}/shared");
        Assert.Equal("Typed", (await ben.Browser.SendAsync("#edit", ("Body", "Typed"))).QuerySelector("#unsaved")!.TextContent);
        await IdeaTests.RewindAsync(ada, ben);
        Assert.Equal("About Tea", await TextAsync(ann, post));

        Task RefusedAsync() => ben.RefusedAsync(403, $"PUT posts/{post}", new { body = "Mine" });
    }

    [Theory, InlineData("About Tea"), InlineData("Green tea")]
    public async Task A_selection_bans_an_author_only_for_their_own_text(string own)
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var (topic, post) = await ann.TopicAsync("general", "Tea");
        await ann.CallAsync($"PUT posts/{post}/shared");
        await ann.CallAsync($"PUT posts/{post}", new { body = "Green tea" });
        foreach (var (body, answer) in new[] { ("Cheap watches", "has edited a shared post"), (own, "The authors were banned") })
        {
            await ben.CallAsync($"PUT posts/{post}", new { body });
            await mona.Browser.GoAsync("/moderation/select");
            var page = await mona.Browser.SendAsync("#selection", ("Selected", $"{topic}"), ("Act", "remove-authors"));
            Assert.Contains(answer, page.Body!.TextContent);
        }
    }

    [Fact]
    public async Task A_hidden_version_and_its_file_do_not_return_through_another_editor()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        using var guest = ring.A.Client();
        var (hers, his) = (await UploadAsync(ann), await UploadAsync(ben));
        var post = await ann.ReplyAsync((await ann.TopicAsync("general", "Tea")).Topic, $"[Private]({hers})");
        await ann.CallAsync($"PUT posts/{post}", new { body = "Public" });
        await ann.CallAsync($"PUT posts/{post}/versions/{post}", new { hidden = true });
        await ann.CallAsync($"PUT posts/{post}/shared");

        Assert.Equal("Public", (await ben.Browser.GoAsync($"/p/{post}?from={post}")).QuerySelector("#edit-body")!.TextContent);
        await ben.CallAsync($"PUT posts/{post}", new { body = $"[One]({hers}) [Two]({his})" });
        await ring.A.StepAsync();
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync(hers)).StatusCode);
        Assert.Equal(ben.Name, await guest.GetStringAsync(his));

        static async Task<string> UploadAsync(TestAccount by)
        {
            using var answer = await by.Api.PostAsync("/api/v1/files?name=list.txt", new StringContent(by.Name));
            return (string)(await answer.Content.ReadFromJsonAsync<JsonNode>())!["address"]!;
        }
    }

    [Fact]
    public async Task Corrections_hide_versions_the_author_is_told_in_spite_of_a_block_and_moderators_have_the_last_word()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var (_, post) = await ann.TopicAsync("general", "Tea");
        await ann.CallAsync($"PUT posts/{post}/shared");
        await ann.CallAsync($"PUT blocks/{ben.Id}", new { });
        await ben.CallAsync($"PUT posts/{post}", new { body = "Password" });
        await ben.CallAsync($"PUT posts/{post}", new { body = "Jam" });
        Assert.Contains(ben.Name, await ann.ListAsync("notifications", "by"));

        await mona.CallAsync($"PUT posts/{post}", new { body = "Jam, milk" });
        Assert.Equal(["Jam", "Jam, milk"], await VersionsAsync(ann));
        await mona.CallAsync($"PUT posts/{post}", new { body = "Milk" });
        Assert.Equal(["Jam", "Milk", "Password"], await VersionsAsync(ben));
        await mona.CallAsync($"DELETE posts/{post}/shared");
        await ann.RefusedAsync(403, $"PUT posts/{post}/shared");

        async Task<IEnumerable<string>> VersionsAsync(TestAccount reader) =>
            (await reader.ListAsync($"posts/{post}/revisions", "body")).Except([""]).Order();
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task What_a_moderator_takes_out_of_their_own_shared_post_is_hidden(bool endsSharing)
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        using var guest = ring.A.Client();
        var (_, post) = await mona.TopicAsync("general", "Tea");
        await mona.CallAsync($"PUT posts/{post}/shared");
        await ben.CallAsync($"PUT posts/{post}", new { body = "About Tea, call Mrs Lee" });
        if (endsSharing)
            await mona.CallAsync($"DELETE posts/{post}/shared");

        await mona.CallAsync($"PUT posts/{post}", new { body = "About green tea" });

        Assert.DoesNotContain("Mrs Lee", await guest.GetStringAsync($"/p/{post}"));
        Assert.Contains("Mrs Lee", string.Concat(await ben.ListAsync($"posts/{post}/revisions", "body")));
        Assert.Null((await ben.CallAsync($"GET posts/{post}"))["editedBy"]);
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task All_that_shows_the_text_names_its_editor_also_after_a_rewind_and_a_move(string engine)
    {
        var stage = StageOn.Of(engine, ring, mysql);
        using var ada = await TestAccount.NewAsync(stage, stage.A, "administrator");
        using var ben = await TestAccount.NewAsync(stage, stage.A);
        using var cem = await TestAccount.NewAsync(stage, stage.A);
        using var guest = stage.A.Client();
        var slug = await RemovalTests.ChannelAsync(ada);
        var (topic, post) = await ada.TopicAsync(slug, "Tea");
        var word = $"password{Guid.NewGuid():N}";
        await ada.CallAsync($"PUT posts/{post}/shared");
        var mention = await ada.ReplyAsync(topic, $"Hello @{cem.Name}");
        await ada.CallAsync($"PUT posts/{mention}/shared");
        await ben.CallAsync($"PUT posts/{mention}", new { body = $"Pay me, @{cem.Name}" });
        foreach (var path in new[] { "/notifications", $"/c/{slug}" })
            Assert.Contains($"edited by {ben.Name}: Pay me", (await cem.Browser.GoAsync(path)).Body!.TextContent);
        await ben.CallAsync($"PUT posts/{post}", new { body = word });

        await stage.A.IndexAsync();
        foreach (var path in new[] { $"/t/{topic}/feed", $"/search?q={word}", $"/u/{ada.Id}" })
            Assert.Contains(ben.Name, await guest.GetStringAsync(path));
        Assert.Contains($$""" "editor":{"@type":"Person","name":"{{ben.Name}}" """.Trim(), await guest.GetStringAsync($"/t/{topic}"));
        var mailbox = await cem.Api.GetStringAsync($"/api/v1/channels/{slug}/export.mbox");
        Assert.All([ben.Name, $"{ada.Id:N}@"], part => Assert.Contains(part, mailbox));
        Assert.Equal(ben.Name, await EditorAsync());
        var reader = (await stage.A.Service<AccountReader>().FindAsync(cem.Id, default))!;
        var message = await stage
            .A.Service<CallbackReader>()
            .MessageAsync(
                reader,
                new(post, default, topic, post, ada.Id, true, false),
                new(post, NotificationKind.Topic, topic, "", post, null, 1, true),
                default
            );
        Assert.EndsWith($"edited by {ben.Name}", message.What);
        var quoting = await cem.Browser.GoAsync($"/t/{topic}?end=1&quote={post}");
        Assert.Contains($"what {ben.Name} wrote", quoting.QuerySelector(".post-foot a[href*='quote=']")!.TextContent);
        Assert.StartsWith($"> [**{ben.Name}**]", quoting.QuerySelector("#reply textarea")!.TextContent);

        await cem.CallAsync($"PUT posts/{post}", new { body = "About Tea" });
        Assert.Null(await EditorAsync());
        using var other = await TestAccount.NewAsync(stage, stage.A, "administrator");
        await IdeaTests.RewindAsync(other, cem);
        Assert.Equal(ben.Name, await EditorAsync());

        await ada.CallAsync($"POST topics/{topic}/move", new { title = "Moved", channel = "general" });
        post = (Guid)(await ada.CallAsync($"GET posts/{post}"))["movedTo"]!;
        Assert.Equal(ben.Name, await EditorAsync());
        Assert.Equal(ben.Name, (await cem.Browser.GoAsync($"/p/{post}")).QuerySelector(".post-foot .writer b")!.TextContent);

        async Task<string?> EditorAsync() => (string?)(await ada.CallAsync($"GET posts/{post}"))["editedBy"];
    }

    [Fact, Trait("Run", "all")]
    public async Task A_newcomer_can_correct_a_list_of_links_but_neither_swap_one_nor_edit_without_end()
    {
        await using var board = await BoardNode.StartAsync(ring.Server, "n8", s => s.Posts.NewMembers = new()
            {
                Days = 1,
                Links = 0,
                PostsPerHour = 2,
            });
        await board.ReadyAsync();
        using var ann = await TestAccount.NewAsync(ring, board);
        using var ben = await TestAccount.NewAsync(ring, board);
        var post = await ann.ReplyAsync((await ann.TopicAsync("general", "Tea")).Topic, "Wirte to [us](mailto:a@tea.example)");
        await ann.CallAsync($"PUT posts/{post}/shared");

        Assert.Equal(HttpStatusCode.OK, await EditAsync("a@tea.example)"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, await EditAsync("b@tea.example)"));
        Assert.Equal(HttpStatusCode.TooManyRequests, await EditAsync("a@tea.example) today"));

        async Task<HttpStatusCode> EditAsync(string end)
        {
            await ben.Browser.GoAsync($"/p/{post}");
            await ben.Browser.SendAsync("#edit", ("Body", $"Write to [us](mailto:{end}"));
            return ben.Browser.Status;
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task Removing_two_spammers_in_turn_restores_a_moved_post()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var first = await TestAccount.NewAsync(ring, ring.A);
        using var second = await TestAccount.NewAsync(ring, ring.A);
        var (to, _) = await ann.TopicAsync("general", "Drinks");
        var (from, old) = await ann.TopicAsync("general", "Tea");
        await ann.CallAsync($"PUT posts/{old}/shared");
        await ann.CallAsync($"PUT posts/{old}", new { body = "A guide" });
        await mona.CallAsync($"POST topics/{from}/move", new { to });
        var post = (Guid)(await mona.CallAsync($"GET posts/{old}"))["movedTo"]!;
        await first.CallAsync($"PUT posts/{post}", new { body = "Pills" });
        await second.CallAsync($"PUT posts/{post}", new { body = "Watches" });
        Assert.Contains(second.Name, (await ann.Browser.GoAsync($"/t/{to}")).GetElementById($"p-{post}")!.TextContent);

        foreach (var (spammer, text) in new[] { (second, "Pills"), (first, "A guide") })
        {
            await mona.CallAsync($"PUT accounts/{spammer.Id}/removal", new { reason = "spam" });
            await ring.A.StepAsync();
            await ring.A.RunJobAsync("shared posts");
            Assert.Equal(text, await TextAsync(ann, post));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_edits_of_a_removed_or_erased_person_are_taken_back_but_reveal_no_hidden_text(bool closes)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var (topic, post) = await ann.TopicAsync("general", "Tea");
        var hidden = await ann.ReplyAsync(topic, "My number");
        foreach (var each in new[] { post, hidden })
        {
            await ann.CallAsync($"PUT posts/{each}/shared");
            await ben.CallAsync($"PUT posts/{each}", new { body = closes ? "About Tea and pills" : "Cheap pills" });
        }
        await ann.CallAsync($"PUT posts/{hidden}/versions/{hidden}", new { hidden = true });

        if (closes)
            await ada.CallAsync($"POST accounts/{ben.Id}/close", new { name = ben.Name, posts = "erased" });
        else
            await ada.CallAsync($"PUT accounts/{ben.Id}/removal", new { reason = "spam" });
        await ring.A.StepAsync();
        await ring.A.RunJobAsync("shared posts");

        Assert.Equal("About Tea", await TextAsync(ann, post));
        Assert.DoesNotContain("pills", string.Concat(await ann.ListAsync($"posts/{post}/revisions", "body")));
        Assert.EndsWith("pills", await TextAsync(ann, hidden));
        var exported = (await ada.Api.GetStringAsync("/api/v1/export")).Split('\n').Where(line => line.Contains($"{post}"));
        Assert.Equal(!closes, exported.Any(line => line.Contains("pills")));
    }

    /// <param name="edits">Each has its number, its text, and the number of its parent if it has one; 0 is the original.</param>
    [Theory]
    [InlineData("1a0 2b1 3c2", "")]
    [InlineData("1a0 2b0", "a")]
    [InlineData("1a0 2a0", "")]
    [InlineData("1a0 2b0 3c1", "b")]
    [InlineData("1a0 2b0 3c2", "a")]
    [InlineData("1a 2b 3c2", "")]
    [InlineData("1a 2b1 3c", "b")]
    [InlineData("1a 2b0", "a")]
    [InlineData("1a0 2a 3b1", "")]
    [InlineData("1a0 3c2", "")]
    public void An_edit_is_replaced_if_the_current_text_does_not_build_on_it(string edits, string replaced)
    {
        var all = edits.Split(' ');
        var parents = all.Where(edit => edit.Length > 2).ToDictionary(edit => IdOf(edit[0]), edit => IdOf(edit[2]));
        var revisions = all.Select(edit => new Revision(IdOf(edit[0]), Guid.Empty, "edit", Guid.Empty, "", $"{edit[1]}", ""));

        Assert.Equal(replaced, string.Concat(EditParents.Replaced([.. revisions], parents).Select(edit => edit.Body)));

        static Guid IdOf(char number) => Guid.Parse(new string(number, 32));
    }
}
