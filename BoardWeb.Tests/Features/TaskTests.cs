using System.Net;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Features.Tasks;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using Xunit;
using static Connect.BoardWeb.Tests.Publishing.SimultaneousEditTests;

namespace Connect.BoardWeb.Tests.Features;

[Trait("Run", "slow")]
public sealed class TaskTests(MariaDbStage ring)
{
    [Theory]
    [InlineData(1)]
    [InlineData(2, Traits = ["Run", "all"])]
    public async Task Five_people_tick_at_once_and_nobody_is_notified(int nodes)
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        var people = await Task.WhenAll(Enumerable.Range(0, 5).Select(i => TestAccount.NewAsync(ring, i % nodes == 0 ? ring.A : ring.B)));
        var text = string.Concat(people.Select((_, i) => $"- [ ] job {i}\r\n")) + $"\r\nAsk @{people[0].Name}";
        var post = await SharedAsync(ada, text);
        await ring.StepAsync();
        var address = $"/t/{(await ada.CallAsync($"GET posts/{post}"))["topic"]}";
        var pages = await Task.WhenAll(people.Select(person => person.Browser.GoAsync(address)));

        await Task.WhenAll(people.Select((person, i) => ClickAsync(person, pages[i], i)));

        Assert.All(people, person => Assert.Equal(HttpStatusCode.OK, person.Browser.Status));
        Assert.Equal(text.Replace("[ ]", "[x]"), await TextAsync(ada, post));
        await ring.StepAsync();
        using var guest = new Pages.PlainBrowser(ring.A.Url);
        var shown = await guest.GoAsync(address);
        Assert.Equal(people.Select(person => person.Name), TickersIn(shown));
        Assert.Empty(shown.QuerySelectorAll(".tick, #tick"));
        Assert.NotNull(shown.QuerySelector(".prose .mention"));
        Assert.Empty((await ada.ListAsync("notifications", "by")).Intersect(people.Select(person => person.Name)));
        Assert.Null((await ada.CallAsync($"GET posts/{post}"))["editedBy"]);
        Assert.Equal([ada.Name], await people[0].ListAsync("notifications", "by"));

        var unticked = await ClickAsync(people[1], await people[1].Browser.GoAsync($"/p/{post}"), 1);
        Assert.Equal(people.Where(person => person != people[1]).Select(person => person.Name), TickersIn(unticked));
        Array.ForEach(people, person => person.Dispose());
    }

    [Fact]
    public async Task Only_those_who_can_edit_tick_and_a_tick_hides_no_version()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var post = await SharedAsync(ann, "- [ ] soup\n- [ ] tea");
        var (old, hers) = (await ben.Browser.GoAsync($"/p/{post}"), await ann.Browser.GoAsync($"/p/{post}"));
        await ann.CallAsync($"DELETE posts/{post}/shared");
        await ClickAsync(ben, old, 0);
        Assert.Equal(HttpStatusCode.Forbidden, ben.Browser.Status);

        await ClickAsync(mona, await mona.Browser.GoAsync($"/p/{post}"), 0);
        var page = await ben.Browser.GoAsync($"/p/{post}");
        Assert.Equal([mona.Name], TickersIn(page));
        Assert.Empty(page.QuerySelectorAll(".tick, #history .hint"));
        Assert.Empty(await ann.ListAsync("notifications", "by"));

        await ann.CallAsync($"PUT posts/{post}", new { body = "- [ ] gin\n- [x] soup" });
        Assert.Contains("changed or removed", (await ClickAsync(ann, hers, 1)).QuerySelector(".reason")!.TextContent);
        Assert.Equal("- [ ] gin\n- [x] soup", await TextAsync(ann, post));
    }

    [Fact]
    public async Task A_tick_does_not_change_who_wrote_the_text_and_its_name_survives_a_correction()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var post = await SharedAsync(ann, "- [ ] bring soup\n- [ ] tea");
        await ClickAsync(ann, await ann.Browser.GoAsync($"/p/{post}"), 0);
        await ben.CallAsync($"PUT posts/{post}", new { body = "- [x] bring hot soup\n- [ ] tea" });
        var page = await ClickAsync(ann, await ann.Browser.GoAsync($"/p/{post}"), 1);

        Assert.Equal([ann.Name, ann.Name], TickersIn(page));
        Assert.Equal(ben.Name, (string?)(await ann.CallAsync($"GET posts/{post}"))["editedBy"]);
        Assert.Empty((await ben.Browser.GoAsync($"/p/{post}/report")).QuerySelectorAll(".tick"));
    }

    [Fact]
    public async Task The_tick_of_somebody_else_is_removed_only_after_a_question()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var post = await SharedAsync(ann, "- [ ] soup");
        await ClickAsync(ann, await ann.Browser.GoAsync($"/p/{post}"), 0);

        var asked = await ClickAsync(ben, await ben.Browser.GoAsync($"/p/{post}"), 0);
        Assert.Contains(ann.Name, asked.QuerySelector("#confirm .notice")!.TextContent);
        Assert.Equal("- [x] soup", await TextAsync(ann, post));
        await ben.Browser.SendAsync("#confirm", ("confirmed", "true"));
        Assert.Equal("- [ ] soup", await TextAsync(ann, post));
    }

    [Fact]
    public async Task After_a_date_of_a_series_its_organiser_clears_the_ticks_for_that_date()
    {
        await using var stage = await ClockStage.StartAsync(Engine.MariaDB);
        var board = await stage.AddAsync("n1");
        using var ann = await JoinAsync("Ann");
        using var ben = await JoinAsync("Ben");
        var post = await SharedAsync(ann, "- [ ] soup\n- [ ] tea");
        await ann.CallAsync($"PUT posts/{post}/event", new { startsAt = board.GetUtcNow().AddHours(1), repeats = "weekly" });
        var address = $"/t/{(await ann.CallAsync($"GET posts/{post}"))["topic"]}";
        await ClickAsync(ben, await ben.Browser.GoAsync(address), 0);
        Assert.Null((await ann.Browser.GoAsync(address)).QuerySelector(".old-ticks"));

        board.Error = TimeSpan.FromHours(5);
        Assert.Null((await ClickAsync(ben, await ben.Browser.GoAsync(address), 1)).QuerySelector(".old-ticks"));
        var page = await ann.Browser.GoAsync(address);
        var cleared = await SendAsync(ann, page, page.QuerySelector(".old-ticks button")!);

        Assert.Equal("- [ ] soup\n- [x] tea", await TextAsync(ann, post));
        Assert.Null(cleared.QuerySelector(".old-ticks"));

        async Task<TestAccount> JoinAsync(string name)
        {
            var browser = new Pages.PlainBrowser(board.Node.Url);
            await browser.SignUpAsync(name);
            var account = (await board.Node.Service<AccountReader>().NamedAsync(name, default))[0];
            return new(account.Id, name, browser, board.Node.Client(await board.Node.OwnTokenAsync(account, unlimited: true)));
        }
    }

    [Fact]
    public async Task A_tick_that_is_taken_back_names_no_editor()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var post = await SharedAsync(ann, "- [ ] bring soup");
        await ben.CallAsync($"PUT posts/{post}", new { body = "- [x] bring soup" });
        await ben.CallAsync($"PUT posts/{post}", new { body = "- [ ] bring soup" });

        Assert.Null((string?)(await ann.CallAsync($"GET posts/{post}"))["editedBy"]);
    }

    [Theory, InlineData("- [x] bring soup", false), InlineData("- [ ] bring tea", true)]
    public async Task A_move_does_not_change_who_wrote_a_ticked_text(string edit, bool isReworded)
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "moderator");
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        using var ben = await TestAccount.NewAsync(ring, ring.A);
        var (to, _) = await mona.TopicAsync("general", "Jobs");
        var post = await SharedAsync(ann, "- [ ] bring soup");
        await ben.CallAsync($"PUT posts/{post}", new { body = edit });
        await mona.CallAsync($"POST topics/{(await ann.CallAsync($"GET posts/{post}"))["topic"]}/move", new { to });
        var copy = (await ann.ListAsync($"topics/{to}/posts", "id"))[^1];
        if (isReworded)
            await ann.CallAsync($"PUT posts/{copy}", new { body = "- [x] bring tea" });

        Assert.Equal(isReworded ? ben.Name : null, (string?)(await ann.CallAsync($"GET posts/{copy}"))["editedBy"]);
    }

    [Theory]
    [InlineData("```\n- [ ] code\n```\n- [ ] a\r\n\r\n  b\r\n  1. [X] c", "3 6")]
    [InlineData("[^1]: note\n    - [ ] a\n\n> - [ ] b[^1]\n\n- [ ](/c)", "3 1")]
    [InlineData("[details]\n* [ ] a\n[/details]", "1")]
    public void Each_checkbox_is_found_in_its_line(string text, string lines)
    {
        Assert.Equal(lines, string.Join(' ', TaskLines.ShownIn(text)));
        Assert.Empty(TaskLines.ShownIn(text).Except(TaskLines.In(text).Select(task => task.Line)));
    }

    [Fact]
    public void Tasks_with_equal_words_are_told_apart_until_their_number_changes()
    {
        const string Text = "- [ ] help\n- [ ] help";
        var second = TaskKeys.Of(TaskLines.In(Text)).Last().Key;
        Assert.Equal("Hi\n- [ ] help\n- [x] help", TaskKeys.Set($"Hi\n{Text}", second, isDone: true));
        Assert.Null(TaskKeys.Set($"- [ ] help\n{Text}", second, isDone: true));
    }

    /// <param name="history">Versions with the number of their editor. Each letter is a task, and a capital one is ticked.</param>
    /// <param name="tickers">For each task of the last version; 0 for nobody.</param>
    [Theory]
    [InlineData("0aB 1AB", "10")]
    [InlineData("0ab 1Ab 2AB 3cAB", "012")]
    [InlineData("0a 1A 2a 3A", "3")]
    [InlineData("0abc 1Abc 2ABc 3cBA", "021")]
    [InlineData("0ab 1Ab 2Cb", "20")]
    [InlineData("0a 1aB", "01")]
    [InlineData("0ab 1Ab 2AB 3ab 4AB", "12")]
    [InlineData("0abc 1Abc 2 3ABc", "100")]
    [InlineData("0abc 1ab 2aB 3Abc 4AB", "32")]
    public void A_task_names_who_ticked_it_last(string history, string tickers)
    {
        var versions = history
            .Split(' ')
            .Select(each => new TextVersion(each[0] == '0' ? null : IdOf(each[0]), TextOf(each[1..])))
            .ToList();
        var found = TickHistory.Of(versions);
        Assert.Equal(tickers.Select(IdOf), tickers.Select((_, line) => found.GetValueOrDefault(line)));

        static Guid IdOf(char number) => Guid.Parse(new string(number, 32));

        static string TextOf(string tasks) =>
            string.Concat(tasks.Select(t => $"- [{(char.IsUpper(t) ? 'x' : ' ')}] {char.ToLowerInvariant(t)}\n"));
    }

    private static IEnumerable<string> TickersIn(IDocument page) => page.QuerySelectorAll(".task .ticker").Select(name => name.TextContent);

    /// <summary>As a browser without scripts does it.</summary>
    private static Task<IHtmlDocument> ClickAsync(TestAccount person, IHtmlDocument page, int task) =>
        SendAsync(person, page, page.QuerySelectorAll(".task .tick")[task]);

    private static Task<IHtmlDocument> SendAsync(TestAccount person, IHtmlDocument page, IElement box)
    {
        var form = (IHtmlFormElement)page.GetElementById(box.GetAttribute("form")!)!;
        form.SetAttribute("action", box.GetAttribute("formaction"));
        return person.Browser.SendFormAsync(form);
    }
}
