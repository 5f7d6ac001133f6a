using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>The list of words that are not allowed in posts.</summary>
[Trait("Run", "slow")]
public sealed class WordListTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private const string Script = "<script>alert(1)</script>\"'><img src=x onerror=alert(2)>";

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_listed_word_is_rejected_in_posts_edits_and_titles_on_every_node_until_it_is_removed(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var admin = stage.Admin(stage.A);
        using var ann = stage.B.Client(await TokenAsync(admin, "Ann"));
        var word = $"Blorp{PageTests.Unique()}";
        var topic = await stage.TopicAsync();
        var before = await PostAsync(ann, topic, $"I say {word}");
        Assert.Equal(HttpStatusCode.Created, before.StatusCode);
        var post = (await before.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();

        foreach (var (method, path) in new[] { (HttpMethod.Get, ""), (HttpMethod.Put, ""), (HttpMethod.Delete, $"?word={word}") })
        {
            using var request = new HttpRequestMessage(method, "/api/v1/words" + path)
            {
                Content = method == HttpMethod.Put ? JsonContent.Create(new { word }) : null,
            };
            Assert.Equal(HttpStatusCode.Forbidden, (await ann.SendAsync(request)).StatusCode);
        }
        foreach (var wrong in new[] { "", "  ", "!?", "two\nlines", new string('x', WordList.MaxLength + 1) })
            Assert.Equal(HttpStatusCode.UnprocessableEntity, (await ListAsync(admin, wrong)).StatusCode);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, (await ListAsync(admin, word, new string('x', 201))).StatusCode);
        Assert.Equal(1, await DecidedAsync(await ListAsync(admin, word, "a spammer's")));
        Assert.Equal(0, await DecidedAsync(await ListAsync(admin, word.ToUpperInvariant()))); // the same word in upper case

        await Wait.UntilAsync(
            async () => (await PostAsync(ann, topic, $"{word}!")).StatusCode == HttpStatusCode.UnprocessableEntity,
            "the other node knows the list"
        );
        var refused = await PostAsync(ann, topic, $"so **{word.ToLowerInvariant()}**, they said");
        Assert.Equal(HttpStatusCode.UnprocessableEntity, refused.StatusCode);
        Assert.Contains(
            $"Posts that contain “{word}” are not allowed",
            (await refused.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("detail").GetString(),
            StringComparison.Ordinal
        );
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (await ann.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = $"again {word}" })).StatusCode
        );
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            (await ann.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = $"About {word}", body = "text" })).StatusCode
        );
        Assert.Equal(HttpStatusCode.Created, (await PostAsync(ann, topic, $"{word}s are other words")).StatusCode);
        Assert.Equal(HttpStatusCode.Created, (await PostAsync(admin, topic, $"We do not take {word}")).StatusCode);
        Assert.Contains(
            word,
            (await ann.GetFromJsonAsync<JsonElement>($"/api/v1/posts/{post}")).GetProperty("body").GetString(),
            StringComparison.Ordinal
        ); // existing posts do not change

        var listed = (await admin.GetFromJsonAsync<JsonElement>("/api/v1/words"))
            .GetProperty("items")
            .EnumerateArray()
            .Single(w => w.GetProperty("word").GetString() == word);
        Assert.Equal(("administrator", "a spammer's"), (listed.GetProperty("by").GetString(), listed.GetProperty("reason").GetString()));
        Assert.Equal(
            1,
            await DecidedAsync(await admin.DeleteAsync($"/api/v1/words?word={Uri.EscapeDataString(word.ToLowerInvariant())}&reason=enough"))
        );
        Assert.Equal(0, await DecidedAsync(await admin.DeleteAsync($"/api/v1/words?word={word}")));
        using var other = stage.B.Client(await TokenAsync(admin, "Bob"));
        await Wait.UntilAsync(
            async () => (await PostAsync(other, topic, word)).StatusCode == HttpStatusCode.Created,
            "the other node knows that it is off"
        );
    }

    /// <summary>One side of a partition adds the word to the list, the other removes it.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_later_of_two_decisions_about_a_word_wins_in_any_order_of_arrival(bool laterFirst)
    {
        using var admin = mariaDb.Admin(mariaDb.A);
        var word = $"parted{PageTests.Unique().ToLowerInvariant()}";
        Assert.Equal(1, await DecidedAsync(await ListAsync(admin, word)));
        var subject = await mariaDb.SqlAsync(c =>
            c.QuerySingle<byte[]>(
                "SELECT subject_id FROM decision WHERE property = 'word' AND value = @value",
                new { value = $"refuse:{word}" }
            )
        );
        var upperCase = word.ToUpperInvariant();
        var ids = new Uuid7(TimeProvider.System);
        ids.Observe(await mariaDb.SqlAsync(c => Uuid7.FromBytes(c.QuerySingle<byte[]>("SELECT MAX(id) FROM decision"))));
        (Guid Id, string Value)[] two = [(ids.Next(), $"drop:{word}"), (ids.Next(), $"refuse:{upperCase}")];
        foreach (var (id, value) in laterFirst ? two.Reverse() : two)
            await mariaDb.SqlAsync(c =>
                c.Execute(
                    """
                    INSERT INTO decision (id, node, subject_id, property, value, author_id, reason)
                    VALUES (@id, 4716, @subject, 'word', @value, @subject, '')
                    """,
                    new
                    {
                        id = Uuid7.ToBytes(id),
                        subject,
                        value,
                    }
                )
            );
        Assert.Single((await admin.GetFromJsonAsync<JsonElement>("/api/v1/words")).GetProperty("items").EnumerateArray(), w =>
            w.GetProperty("word").GetString() == upperCase
        );
        Assert.Equal(1, await DecidedAsync(await admin.DeleteAsync($"/api/v1/words?word={word}")));
    }

    [Fact]
    public async Task Moderators_edit_the_word_list_on_a_page_that_members_cannot_open()
    {
        using var admin = mariaDb.Admin(mariaDb.A);
        using var reader = new PlainBrowser(mariaDb.A.Url);
        await reader.SignUpAsync($"Strict {PageTests.Unique()}");
        var person = (await reader.GoAsync("/")).QuerySelector(".me")!.GetAttribute("href")!["/u/".Length..];
        await reader.GoAsync("/moderation/words");
        Assert.NotEqual(HttpStatusCode.OK, reader.Status);
        using var writer = new PlainBrowser(mariaDb.A.Url);
        await writer.SignUpAsync($"Writer {PageTests.Unique()}");
        (await admin.PutAsJsonAsync($"/api/v1/accounts/{person}/role", new { role = Roles.Moderator })).EnsureSuccessStatusCode();
        await Wait.UntilAsync(
            async () => (await reader.GoAsync("/moderation/words")).QuerySelector("#add") is not null,
            "a moderator sees the list"
        );

        var word = $"{Script} {PageTests.Unique()}";
        Assert.Contains(
            "must contain a letter or a digit",
            (await reader.SendAsync("#add", ("Word", "***"), ("act", "list"))).QuerySelector("#add .fault")!.TextContent,
            StringComparison.Ordinal
        );
        var page = await reader.SendAsync("#add", ("Word", word), ("Reason", Script), ("act", "list"));
        Assert.Contains(word, page.QuerySelector("#words")!.TextContent, StringComparison.Ordinal);
        Assert.Empty(page.QuerySelectorAll("main script, main img"));
        Assert.Contains(
            "added “<script>",
            (await reader.GoAsync("/moderation/log")).QuerySelector(".log")!.TextContent,
            StringComparison.Ordinal
        );

        var topic = await mariaDb.TopicAsync();
        await writer.GoAsync($"/t/{topic}");
        page = await writer.SendAsync("#reply", ("Body", $"see {word}"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, writer.Status);
        Assert.Contains("Posts that contain “<script>", page.QuerySelector("#reply .fault")!.TextContent, StringComparison.Ordinal);
        // The form keeps the text.
        Assert.Contains("see ", page.QuerySelector("#reply textarea")!.TextContent, StringComparison.Ordinal);
        Assert.DoesNotContain(page.QuerySelectorAll("script"), s => s.TextContent.StartsWith("alert", StringComparison.Ordinal));
        Assert.Empty(page.QuerySelectorAll("img[onerror]"));

        (await admin.DeleteAsync($"/api/v1/words?word={Uri.EscapeDataString(word)}")).EnsureSuccessStatusCode();
        Assert.DoesNotContain(
            word,
            (await reader.GoAsync("/moderation/words")).QuerySelector("#words")!.TextContent,
            StringComparison.Ordinal
        );
    }

    /// <summary>A member's token without posting limits. The word list still applies to it.</summary>
    private static async Task<string> TokenAsync(HttpClient admin, string name) => (await (
                await admin.PostAsJsonAsync(
                    "/api/v1/tokens",
                    new
                    {
                        account = $"{name} {PageTests.Unique()}",
                        label = "test",
                        unlimited = true,
                    }
                )
            ).EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("token").GetString()!;

    private static Task<HttpResponseMessage> ListAsync(HttpClient http, string word, string? reason = null) =>
        http.PutAsJsonAsync("/api/v1/words", new { word, reason });

    private static async Task<int> DecidedAsync(HttpResponseMessage answer) =>
        (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("decided").GetArrayLength();

    private static Task<HttpResponseMessage> PostAsync(HttpClient http, Guid topic, string body) =>
        http.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body });
}

/// <summary>Normalizes text, so that the word list finds all spellings of a word.</summary>
public sealed class FoldedTextTests
{
    [Theory]
    [InlineData("", " ")]
    [InlineData("  Bad,  WORD! ", " bad word ")]
    [InlineData("ｂａｄ", " bad ")] // full-width letters
    [InlineData("𝐛𝐚𝐝", " bad ")] // mathematical letters
    [InlineData("b\u200Ba\u00ADd", " bad ")] // invisible characters
    [InlineData("b\u0336a\u0336d", " bad ")] // strikethrough
    [InlineData("cafe\u0301 CAFÉ Ťặ", " cafe cafe ta ")]
    [InlineData("ΟΔΟΣ οδος", " οδοσ οδοσ ")]
    [InlineData("_b-a_d_", " b a d ")]
    [InlineData("不好的话", " 不 好 的 话 ")]
    [InlineData("\uD800bad", " bad ")] // half of a surrogate pair
    [InlineData("✝✝✝", " ")]
    public void All_spellings_of_a_text_are_normalized_to_one_form(string text, string folded) => Assert.Equal(folded, FoldedText.Of(text));

    [Fact]
    public void Normalizing_the_longest_text_takes_under_a_second_of_processor_time()
    {
        var text = string.Concat(Enumerable.Repeat("a\u0301\u0323ﷺ", 4000));
        Assert.True(ProcessorTime.Of(() => FoldedText.Of(text)) < TimeSpan.FromSeconds(1));
    }
}
