using System.Text.Json.Nodes;
using AngleSharp.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>A member looks for an old answer. Each test has a channel of its own.</summary>
[Trait("Run", "slow")]
public sealed class QuestionTests(MariaDbStage stage) : IAsyncLifetime
{
    private TestAccount _mona = null!;
    private string _channel = "";

    public async ValueTask InitializeAsync() =>
        (_mona, _channel) = (await TestAccount.NewAsync(stage, stage.A, "moderator"), await HiddenMatchTests.StaffChannelAsync(stage));

    public ValueTask DisposeAsync()
    {
        _mona.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_question_finds_topics_with_some_of_its_words_and_names_the_others()
    {
        var best = await TopicAsync("Redirect HTTP to HTTPS", "My server has both.");
        var other = await TopicAsync("A slow server", "It answers HTTPS slowly.");
        await TopicAsync("How do I do it?", "Tell me how to.");
        var items = await AskAsync("how do I redirect http to https");
        Assert.Equal([best, other], TopicsIn(items));
        Assert.Equal(["", "redirect"], items.Select(item => string.Join(' ', item!["missing"]!.AsArray().GetValues<string>())));
        var page = await PageAsync("how do I redirect http to https");
        Assert.Equal("redirect", Assert.Single(page.QuerySelectorAll(".without s")).TextContent);
        var lacking = (await AskAsync("slow (redirrect)?"))[0]!["missing"]!;
        Assert.Equal("redirrect", (string?)Assert.Single(lacking.AsArray()));
        Assert.Equal([best], TopicsIn(await AskAsync("\"redirect http\" slow server")));
        Assert.Equal([other], TopicsIn(await AskAsync("https -redirecting")));
        // Without the parameter, one post needs all words.
        Assert.Equal([best], TopicsIn(await AskAsync("redirect https", "order=best")));
        Assert.Empty(await AskAsync("how do I redirect http to https", "match=all"));
    }

    [Fact]
    public async Task Words_in_two_posts_find_their_topic_with_both_passages_and_its_accepted_answer()
    {
        var topic = await TopicAsync("A winch", "The drum jams in frost");
        await _mona.ReplyAsync(topic, "Paraffin on the pawl mended mine");
        var open = await TopicAsync("Frost on the windows", "Every morning");
        var answer = await _mona.ReplyAsync(topic, "Buy a new one");
        await _mona.CallAsync($"PUT topics/{topic}/answer", new { post = answer });
        var found = (await AskAsync("frost paraffin")).Single(item => (Guid)item!["topic"]! == topic)!;
        Assert.Equal(answer, (Guid)found["answer"]!["post"]!["id"]!);
        Assert.Empty(await AskAsync("frost paraffin", "order=best"));

        var result = (await PageAsync("frost paraffin")).QuerySelector(".hits li:has(.solved)")!;
        Assert.Equal(["Paraffin", "frost"], result.QuerySelectorAll("p mark").Select(m => m.TextContent).Order(StringComparer.Ordinal));
        Assert.Contains("Buy a new one", result.QuerySelector(".accepted")!.TextContent, StringComparison.Ordinal);
        Assert.Equal("Staff", result.QuerySelector(".channel")!.TextContent);
        Assert.Contains("2 replies", result.TextContent, StringComparison.Ordinal);
        var solved = await _mona.Browser.FollowAsync("#search-solved");
        Assert.Equal("A winch", Assert.Single(solved.QuerySelectorAll(".hits h2")).TextContent);
        Assert.Equal("frost paraffin", (await _mona.Browser.FollowAsync("#ask")).QuerySelector("#title")!.GetAttribute("value"));

        Assert.Equal([topic], TopicsIn(await AskAsync("frost is:solved")));
        Assert.Single((await PageAsync("is:solved")).QuerySelectorAll(".hits li"));
        Assert.Equal(3, (await PageAsync("is:solved from:me")).QuerySelectorAll(".hits li").Length);
        Assert.Equal([open], TopicsIn(await AskAsync("frost in:title")));
        Assert.Equal([open], TopicsIn(await AskAsync("frost in:title", "order=newest")));
        Assert.Equal([open], TopicsIn(await AskAsync("frost -paraffin")));
        Assert.Equal([topic, open], TopicsIn(await AskAsync("")));
    }

    [Theory]
    [InlineData("certifcate", "certificate")]
    [InlineData("ceertificate", "certificate")]
    [InlineData("certifciate", "certificate")]
    [InlineData("kertificate", "certificate")]
    [InlineData("Gänsblümchen", "gänseblümchen")]
    [InlineData("сертфикат", "сертификат")]
    public async Task A_word_that_finds_nothing_gets_its_neighbour_and_the_page_says_so(string typed, string added)
    {
        var topic = await TopicAsync("The certificate ran out", "Gänseblümchen, сертификат");
        Assert.Equal([topic], TopicsIn(await AskAsync(typed)));
        Assert.Equal([topic], TopicsIn(await AskAsync(typed, "match=some&order=newest")));
        Assert.Empty(await AskAsync($"\"{typed}\""));
        Assert.Empty(await AskAsync(typed, "order=best"));
        Assert.Equal(added, (await PageAsync(typed)).QuerySelector("#typos b")!.TextContent);
        Assert.Empty((await _mona.Browser.FollowAsync("#typos a")).QuerySelectorAll(".hits li, #typos"));
    }

    [Theory]
    [InlineData("why does my bike creak when it rains?")]
    [InlineData("creak rains")]
    public async Task A_plural_finds_its_singular_in_an_English_title(string typed)
    {
        await TopicAsync("It creaks, but only in the rain", "The bike is old, and I do not know what it is.");
        Assert.Empty(Assert.Single(await AskAsync(typed))!["missing"]!.AsArray());
    }

    [Fact]
    public async Task Two_dashes_exclude_nothing_and_the_page_searches_for_a_word_whose_dash_hides_all_results()
    {
        var topic = await TopicAsync("Containers", "`docker run --privileged fails`, and so does `docker run -detach`");
        Assert.Equal([topic], TopicsIn(await AskAsync("docker run --privileged fails")));
        Assert.Equal([topic], TopicsIn(await AskAsync("docker run --privileged fails", "order=newest")));
        Assert.Null((await PageAsync("dockyard999 -absent999")).QuerySelector("#dashes"));
        Assert.Empty((await PageAsync("dockyard999 -detach")).QuerySelectorAll(".hits li, #dashes"));
        var page = await PageAsync("docker run -detach");
        Assert.Equal((1, "detach"), (page.QuerySelectorAll(".hits li").Length, page.QuerySelector("#dashes b")?.TextContent));
        Assert.Single((await _mona.Browser.FollowAsync("#search-order a:not([aria-current])")).QuerySelectorAll(".hits li"));
        Assert.Empty(await AskAsync("docker run -detach"));
        Assert.Empty((await PageAsync("docker run -\"detach\"")).QuerySelectorAll(".hits li, #dashes"));

        // The exclusion holds only while it leaves a result with all words.
        await TopicAsync("A morning run", "Five miles");
        await stage.A.IndexAsync();
        Assert.Equal("Containers", (await PageAsync("docker run -detach")).QuerySelector(".hits h2")?.TextContent);
        Assert.Equal("A morning run", Assert.Single((await PageAsync("run -detach")).QuerySelectorAll(".hits h2")).TextContent);
    }

    [Theory]
    [InlineData("Versammlung", "Mitgliederversammlung")]
    [InlineData("iphone", "iPhone15")]
    [InlineData("pointer", "NullPointerException")]
    public async Task A_whole_word_in_one_reply_ranks_above_a_part_in_a_title(string word, string compound)
    {
        var whole = await TopicAsync("Other", "Text");
        await _mona.ReplyAsync(whole, word);
        var part = await TopicAsync(compound, compound);
        Assert.Equal([whole, part], TopicsIn(await AskAsync(word)));

        // Within a topic, the result is the post with the whole word.
        var both = await TopicAsync("Both", $"See {compound}");
        await _mona.ReplyAsync(both, $"Just {word}");
        var found = (await AskAsync(word)).Single(item => (Guid)item!["topic"]! == both)!;
        Assert.Equal($"Just <mark>{word}</mark>", (string?)found["excerpt"]);
    }

    [Fact]
    public async Task A_compound_of_two_words_ranks_between_both_words_and_one_of_them()
    {
        var both = await TopicAsync("Versammlung der Mitglieder", "Text");
        var compound = await TopicAsync("Mitgliederversammlung", "Text");
        var one = await TopicAsync("Mitglieder", "Text");
        Assert.Equal([both, compound, one], TopicsIn(await AskAsync("Mitglieder Versammlung")));
    }

    [Fact]
    public async Task A_word_that_is_found_as_a_part_is_no_typo()
    {
        var topic = await TopicAsync("Kettensäge", "Zu verleihen");
        await TopicAsync("Zwei Tage", "Frei");
        Assert.Equal([topic], TopicsIn(await AskAsync("Säge")));
    }

    [Fact]
    public async Task Four_Chinese_characters_are_found_as_two_words_and_nothing_is_missing_between_them()
    {
        var (whole, apart) = (await TopicAsync("修改密码", "如题"), await TopicAsync("密码忘了，想要修改", "如题"));
        var one = await TopicAsync("密码", "如题");
        var items = await AskAsync("修改密码");
        Assert.Equal([whole, apart, one], TopicsIn(items));
        Assert.Empty(items[1]!["missing"]!.AsArray());
    }

    [Fact]
    public async Task Pieces_of_identifiers_and_long_error_messages_are_found()
    {
        var frames = string.Concat(Enumerable.Range(0, 8).Select(i => $" at org.ferry.Timetable{i}.load(Timetable{i}.java:{i}7)"));
        var message = $"java.lang.NullPointerException: Cannot invoke \"String.length()\" because the return value is null{frames}";
        var (topic, pieces) = (await TopicAsync("It crashes", message), await TopicAsync("An HTTPServer", "It has a NullPointerException"));
        Assert.True(message.Length > 300);
        Assert.Equal([topic], TopicsIn(await AskAsync(message.Replace("ferry", "bus", StringComparison.Ordinal))));
        Assert.Equal([topic], TopicsIn(await AskAsync(message, "order=newest")));
        var found = await AskAsync("null pointers", "order=newest");
        Assert.Equal([pieces, topic], TopicsIn(found));
        Assert.Equal("It has a <mark>Null</mark><mark>Pointer</mark>Exception", (string?)found[0]!["excerpt"]);
        Assert.Equal([pieces], TopicsIn(await AskAsync("http server in:title")));
        Assert.Empty(await AskAsync("\"null pointer\""));
    }

    [Fact]
    public async Task The_longest_question_can_be_in_Chinese()
    {
        var topic = await TopicAsync("渡轮时刻表", "每天早上出发");
        var question = "渡轮时刻表".PadRight(SearchQuery.MaxLength, '吗');
        Assert.Equal([topic], TopicsIn(await AskAsync(question)));
        Assert.Single((await PageAsync(question)).QuerySelectorAll(".hits li"));
        Assert.Contains("characters", await _mona.RefusedAsync(422, $"GET search?q={question}吗"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_topic_whose_accepted_answer_was_deleted_is_not_solved()
    {
        var topics = new List<Guid>();
        for (var i = 0; i < 3; i++)
        {
            topics.Insert(0, await TopicAsync("Capstan", "It jams"));
            var answer = await _mona.ReplyAsync(topics[0], "Oil it");
            await _mona.CallAsync($"PUT topics/{topics[0]}/answer", new { post = answer });
            if (i > 0)
                await _mona.CallAsync($"DELETE posts/{answer}");
        }
        foreach (var how in new[] { "match=some", "order=newest" })
            Assert.Equal([topics[2]], TopicsIn(await AskAsync("capstan is:solved", $"{how}&limit=1")));
        Assert.Equal([topics[2]], TopicsIn(await AskAsync("is:solved")));
        var suggestions = stage.A.Service<TopicSuggestions>();
        var account = (await stage.A.Service<AccountReader>().NamedAsync(_mona.Name, default))[0];
        var user = Identity.Of(account, "test", DateTimeOffset.UtcNow);
        var suggested = Assert.Single(await suggestions.ForSearchAsync($"is:solved in:{_channel} capst", user, default));
        Assert.Contains($"{topics[2]}", suggested.Url, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dash_leaves_out_what_a_filter_finds()
    {
        using var bob = await TestAccount.NewAsync(stage, stage.A, "moderator");
        var (tagged, withdrawn) = ((await bob.TopicAsync(_channel, "Winch")).Topic, await TopicAsync("Winch", "It jams"));
        await bob.CallAsync($"PUT topics/{tagged}/tags", new { tags = new[] { _channel } });
        await _mona.CallAsync($"DELETE posts/{await SolveAsync(withdrawn)}");
        for (var i = 0; i < 4; i++)
            await SolveAsync(await TopicAsync("Winch", $"It is stuck in gear {i}"));
        foreach (var how in new[] { "match=some", "order=newest" })
        {
            Assert.Equal([tagged, withdrawn], TopicsIn(await AskAsync("winch -is:solved", $"{how}&limit=2")).Order());
            Assert.Equal([withdrawn], TopicsIn(await AskAsync($"winch -is:solved -tag:{_channel}", how)));
            Assert.Equal([tagged], TopicsIn(await AskAsync("winch -from:me", how)));
            Assert.Equal(6, (await AskAsync("winch -in:general -before:2020", how)).Count);
            Assert.Empty(await AskAsync($"winch -in:{_channel}", how));
            Assert.Empty(await AskAsync("winch -after:2020", how));
        }
        Assert.Equal(2, (await PageAsync("-is:solved")).QuerySelectorAll(".hits li").Length);
        Assert.Contains("cannot be excluded", await _mona.RefusedAsync(422, "GET search?q=winch+-in:title"));
        Assert.Contains("no channel", await _mona.RefusedAsync(422, "GET search?q=winch+-in:nowhere"));

        async Task<Guid> SolveAsync(Guid topic)
        {
            var post = await _mona.ReplyAsync(topic, "Oil it");
            await _mona.CallAsync($"PUT topics/{topic}/answer", new { post });
            return post;
        }
    }

    [Fact]
    public async Task Unknown_filters_are_named_and_other_colons_are_not()
    {
        const string Typed = "is:open -status:closed from: ann Error: it is: std::map https://a.example 10:30 \"has:link\"";
        var answer = await _mona.CallAsync($"GET search?q={Uri.EscapeDataString(Typed)}");
        Assert.Equal(["is:open", "status:closed", "from:"], answer["unknownFilters"]!.AsArray().Select(word => $"{word}"));
        Assert.Contains("“is:closed”", (await PageAsync("winch is:closed")).QuerySelector("#unknown-filters")!.TextContent);
    }

    [Fact]
    public async Task A_search_without_results_offers_members_their_messages()
    {
        using var ann = await Reader.NewAsync(stage);
        var word = $"w{Guid.NewGuid():N}";
        await ann.CallAsync(
            "POST conversations",
            new
            {
                to = new[] { _mona.Name },
                title = "Hello",
                body = word,
            }
        );
        await stage.A.IndexAsync();
        Assert.False(await ann.SeesAsync($"/search?q={word}", ".hits li"));
        var found = await ann.Browser.FollowAsync("#in-messages");
        Assert.Single(found.QuerySelectorAll(".hits li, #in-messages"));
        using var guest = stage.A.Client();
        Assert.DoesNotContain("in-messages", await guest.GetStringAsync($"/search?q={word}"));
    }

    [Fact]
    public async Task An_event_is_found_by_its_current_place()
    {
        var startsAt = $"{DateTime.UtcNow.AddDays(9):yyyy-MM-dd}T09:00:00Z";
        var made = new
        {
            title = "Launch",
            body = "All hands",
            @event = new { startsAt, place = "Boat shed" },
        };
        var post = (await _mona.CallAsync($"POST channels/{_channel}/topics", made))["postId"];
        var excerpt = (string?)Assert.Single(await AskAsync("boat shed"))!["excerpt"];
        Assert.Contains("<mark>Boat</mark> <mark>shed</mark>", excerpt, StringComparison.Ordinal);
        await _mona.CallAsync($"PUT posts/{post}/event", new { startsAt, place = "Crane" });
        Assert.Empty(await AskAsync("boat shed", "order=newest"));
        Assert.Single(await AskAsync("crane"));
        await _mona.CallAsync($"DELETE posts/{post}/event");
        Assert.Empty(await AskAsync("crane", "order=newest"));
    }

    private static IEnumerable<Guid> TopicsIn(JsonArray items) => items.Select(item => (Guid)item!["topic"]!);

    private async Task<Guid> TopicAsync(string title, string body) =>
        (Guid)(await _mona.CallAsync($"POST channels/{_channel}/topics", new { title, body }))["id"]!;

    private async Task<JsonArray> AskAsync(string typed, string how = "match=some")
    {
        await stage.A.IndexAsync();
        return (await _mona.CallAsync($"GET search?channel={_channel}&{how}&q={Uri.EscapeDataString(typed)}"))["items"]!.AsArray();
    }

    private async Task<IDocument> PageAsync(string typed) =>
        await _mona.Browser.GoAsync($"/search?channel={_channel}&q={Uri.EscapeDataString(typed)}");
}
