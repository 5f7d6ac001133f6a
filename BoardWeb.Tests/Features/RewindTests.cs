using System.Net;
using System.Net.Http.Json;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>Undoing all that one person has decided.</summary>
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
        Assert.Contains(sam.Name, (await ada.Browser.SendFormAsync(form)).QuerySelector("#more-readers")!.TextContent);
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
        await ada.Browser.SendFormAsync(form);

        Assert.False((bool)(await ada.CallAsync($"GET topics/{topic}"))["locked"]!);
        Assert.Equal("After the preview", await TitleAsync(ada, topic));
        using var guest = new PlainBrowser(ring.A.Url);
        Assert.DoesNotContain("For staff", (await guest.GoAsync($"/t/{topic}")).Body!.TextContent);
        await guest.GoAsync($"/c/{slug}");
        Assert.NotEqual(HttpStatusCode.OK, guest.Status);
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
        await mona.CallAsync($"PATCH channels/{slug}", new { audience = "everybody" });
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

    private static Task<IHtmlDocument> PreviewAsync(TestAccount user, TestAccount person) =>
        user.Browser.GoAsync($"/admin/rewind?person={person.Id}&since=2020-01-01T00:00");

    private static Task<List<string>> BodiesAsync(TestAccount reader, Guid topic) => reader.ListAsync($"topics/{topic}/posts", "body");

    private static async Task<string> TitleAsync(TestAccount reader, Guid topic) =>
        $"{(await reader.CallAsync($"GET topics/{topic}"))["title"]}";

    private Task<WriteResult> WriteAsync(Func<Func<Guid>, IReadOnlyList<NewRow>> rows) =>
        ring.A.Service<WriteBatcher>().WriteAsync(new(rows));
}
