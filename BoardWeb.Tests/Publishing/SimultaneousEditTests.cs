using System.Net;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>Forms that were opened before somebody else saved.</summary>
[Trait("Run", "slow")]
public sealed class SimultaneousEditTests(MariaDbStage ring)
{
    [Fact]
    public async Task Different_lines_merge_and_saving_after_a_conflict_keeps_the_other_lines()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var post = await SharedAsync(ann, "- soup:\n- cake:\n- tea:");
        await ben.Browser.GoAsync($"/p/{post}");
        await ann.CallAsync($"PUT posts/{post}", new { body = "- soup: Ann\n- cake:\n- tea:" });
        await ben.Browser.SendAsync("#edit", ("Body", "- soup:\r\n- cake: Ben\r\n- tea:"));
        Assert.Equal("- soup: Ann\n- cake: Ben\n- tea:", await TextAsync(ann, post));

        await ben.Browser.GoAsync($"/p/{post}");
        await ann.CallAsync($"PUT posts/{post}", new { body = "- soup: Ann, Eve\n- cake: Ben\n- tea: Ann" });
        var asked = await ben.Browser.SendAsync("#edit", ("Body", "- soup: Ann\n- cake: Ben\n- tea: Ben\n- jam: Ben"));
        Assert.Equal(HttpStatusCode.Conflict, ben.Browser.Status);
        Assert.Equal(["- tea: Ann", "- tea: Ben"], asked.QuerySelectorAll("#edit.open #conflict pre").Select(side => side.TextContent));
        await ben.Browser.SendAsync("#edit", ("Body", TypedIn(asked)));
        Assert.Equal("- soup: Ann, Eve\n- cake: Ben\n- tea: Ben\n- jam: Ben", await TextAsync(ann, post));
        await ben.RefusedAsync(409, $"PUT posts/{post}", new { body = "- soup:\n- cake:\n- tea:\n- gin:", version = post });
    }

    [Theory, InlineData("picnic blanket"), InlineData("rug")]
    public async Task A_tick_survives_the_rewording_of_its_line(string words)
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var post = await SharedAsync(ann, "- [ ] blanket\n- [ ] tea");
        await ann.Browser.GoAsync($"/p/{post}");
        await ben.CallAsync($"PUT posts/{post}", new { body = "- [x] blanket\n- [ ] tea" });

        var page = await ann.Browser.SendAsync("#edit", ("Body", $"- [ ] {words}\r\n- [ ] tea"));
        if (words == "rug")
            await ann.Browser.SendAsync("#edit:has(#conflict)", ("Body", TypedIn(page)));

        Assert.Equal($"- [x] {words}\n- [ ] tea", await TextAsync(ann, post));
    }

    [Theory, InlineData("Cake: pear", 1), InlineData("Cake: plum and pear", 0)]
    public async Task People_are_told_if_their_words_are_dropped_after_a_conflict(string saved, int notices)
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var post = await SharedAsync(ann, "Cake:");
        await ann.Browser.GoAsync($"/p/{post}");
        await ben.CallAsync($"PUT posts/{post}", new { body = "Cake: plum" });
        await ann.Browser.SendAsync("#edit", ("Body", "Cake: pear"));

        await ann.Browser.SendAsync("#edit", ("Body", saved));

        Assert.Equal(saved, await TextAsync(ann, post));
        var sql = $"SELECT COUNT(*) FROM mention WHERE kind = 'replaced' AND topic_id = 0x{post:N}";
        Assert.Equal(notices, await ring.SqlAsync(c => c.ExecuteScalar<int>(sql)));
    }

    [Theory, InlineData("- [ ] soup", true), InlineData("`- [ ] soup`", false)]
    public async Task The_author_of_tasks_learns_how_others_can_tick_them(string body, bool isTold)
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        await ann.Browser.GoAsync("/c/general/new");

        var page = await ann.Browser.SendAsync("form:has(#body)", ("Title", "Jobs"), ("Body", body));

        Assert.Equal(isTold, page.QuerySelector("#confirmation")?.TextContent.Contains("everybody edit", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task What_a_moderator_has_taken_out_does_not_return_and_cannot_be_guessed_later()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var post = await SharedAsync(ben, "Soup\nCall Mrs Lee\nTea");
        var form = (IHtmlFormElement)(await ben.Browser.GoAsync($"/p/{post}")).QuerySelector("#edit")!;
        await mona.CallAsync($"PUT posts/{post}", new { body = "Soup\nTea" });

        await ben.Browser.SendFormAsync(form, ("Body", "Soup\nCall Mrs Lee\nTea\nJam"));
        Assert.Equal("Soup\nTea\nJam", await TextAsync(ben, post));
        Assert.Equal("Soup\nTea\nJam", TypedIn(await ben.Browser.SendFormAsync(form, ("Body", "Soup\nCall Mrs Lee today\nTea"))));

        await ring.ClocksAgreeAsync();
        using var eve = await TestAccount.NewAsync(ring, ring.A);
        await eve.Browser.GoAsync($"/p/{post}");
        var asked = await eve.Browser.SendAsync("#edit", ("Body", "Soup\nCall Mrs Lee\nTea"), ("Version", $"{post}"));
        Assert.Equal(("Soup\nTea\nJam", "Soup\nCall Mrs Lee\nTea"), (TypedIn(asked), asked.QuerySelector("#conflict .own")!.TextContent));
    }

    [Fact]
    public async Task A_merged_text_that_is_too_long_is_refused()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        var (post, half) = (await SharedAsync(ann, "List"), new string('a', 20_000));
        await ann.Browser.GoAsync($"/p/{post}");
        await ann.CallAsync($"PUT posts/{post}", new { body = $"{half}\nList" });
        var refused = await ann.Browser.SendAsync("#edit", ("Body", $"List\n{half}"));
        Assert.Equal((HttpStatusCode.RequestEntityTooLarge, $"List\n{half}"), (ann.Browser.Status, TypedIn(refused)));
    }

    [Fact]
    public async Task A_cancelled_edit_leaves_no_draft()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        var post = await SharedAsync(ann, "Soup");
        var token = (await ann.Browser.GoAsync($"/p/{post}")).QuerySelector("[name=__RequestVerificationToken]")!.GetAttribute("value")!;
        (string, string)[] draft = [("Place", $"edit-{post}"), ("Body", "Gin"), ("Seen", "0"), ("__RequestVerificationToken", token)];
        await ann.Browser.ForgeAsync("/write/draft", draft);
        Assert.Equal("Gin", (await ann.Browser.GoAsync($"/p/{post}")).QuerySelector("#edit.open textarea")!.TextContent);

        await ann.Browser.SendAsync("#edit", ("Body", "Gin"), ("discard", "true"));
        Assert.Equal("Soup", (await ann.Browser.GoAsync($"/p/{post}")).QuerySelector("#edit:not(.open) textarea")!.TextContent);
    }

    internal static async Task<Guid> SharedAsync(TestAccount author, string body)
    {
        var post = (Guid)(await author.CallAsync("POST channels/general/topics", new { title = "A list", body }))["postId"]!;
        await author.CallAsync($"PUT posts/{post}/shared");
        return post;
    }

    internal static async Task<string> TextAsync(TestAccount reader, Guid post) =>
        $"{(await reader.CallAsync($"GET posts/{post}"))["body"]}";

    private static string TypedIn(IHtmlDocument page) => page.QuerySelector("#edit-body")!.TextContent;
}
