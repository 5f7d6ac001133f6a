using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Reading;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>Editing, deleting and restoring posts.</summary>
public sealed class RevisionTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private const string Attack = "<script>alert(1)</script>\"'><img src=x onerror=alert(2)>";

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Every_node_shows_an_edited_post_and_its_history(string engine)
    {
        var stage = On(engine);
        using var author = await MemberAsync(stage, stage.A);
        using var other = await MemberAsync(stage, stage.B);
        var post = await PostAsync(author, await stage.TopicAsync(), "The first word", key: "one");
        var before = await GetAsync(author, post);
        Assert.Equal(JsonValueKind.Null, before.GetProperty("editedAt").ValueKind);

        Assert.Equal(HttpStatusCode.Forbidden, await EditAsync(other, post, "mine now"));
        Assert.Equal(HttpStatusCode.OK, await EditAsync(author, post, "The **last** word", "a better one"));
        var after = await GetAsync(other, post);
        Assert.Equal("The **last** word", after.GetProperty("body").GetString());
        Assert.Contains("<strong>last</strong>", after.GetProperty("html").GetString(), StringComparison.Ordinal);
        Assert.Equal(JsonValueKind.String, after.GetProperty("editedAt").ValueKind);
        Assert.NotEqual(before.GetProperty("version").GetGuid(), after.GetProperty("version").GetGuid());

        // Repeating an edit changes nothing. An edit of an outdated version is a conflict.
        Assert.Equal(HttpStatusCode.OK, await EditAsync(author, post, "The **last** word"));
        Assert.Equal(after.GetProperty("version").GetGuid(), (await GetAsync(other, post)).GetProperty("version").GetGuid());
        Assert.Equal(HttpStatusCode.Conflict, await EditAsync(author, post, "third", version: before.GetProperty("version").GetGuid()));
        Assert.Equal(HttpStatusCode.OK, await EditAsync(author, post, "third", version: after.GetProperty("version").GetGuid()));
        var history = await author.GetFromJsonAsync<JsonElement>($"/api/v1/posts/{post}/revisions");
        Assert.Equal(
            ["The **last** word", "third"],
            history.GetProperty("items").EnumerateArray().Select(r => r.GetProperty("body").GetString())
        );
        Assert.Equal("a better one", history.GetProperty("items")[0].GetProperty("reason").GetString());

        // A retry of the original request still returns the post, although its text has changed.
        Assert.Equal(post, await PostAsync(author, after.GetProperty("topic").GetGuid(), "The first word", key: "one"));
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_deleted_post_is_hidden_until_its_author_or_a_moderator_restores_it(string engine)
    {
        var stage = On(engine);
        using var author = await MemberAsync(stage, stage.A);
        using var other = await MemberAsync(stage, stage.B);
        using var moderator = stage.Admin(stage.B);
        var topic = await stage.TopicAsync();
        var post = await PostAsync(author, topic, "regrettable");

        Assert.Equal(HttpStatusCode.Forbidden, (await other.DeleteAsync($"/api/v1/posts/{post}")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await author.DeleteAsync($"/api/v1/posts/{post}?reason=slept+on+it")).StatusCode);
        Assert.DoesNotContain("regrettable", await other.GetStringAsync($"/api/v1/topics/{topic}/posts"), StringComparison.Ordinal);
        Assert.DoesNotContain("regrettable", await other.GetStringAsync($"/t/{topic}"), StringComparison.Ordinal);
        Assert.Contains("slept on it", await other.GetStringAsync($"/t/{topic}"), StringComparison.Ordinal);
        Assert.DoesNotContain("regrettable", await other.GetStringAsync($"/p/{post}"), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Forbidden, (await other.GetAsync($"/api/v1/posts/{post}/revisions")).StatusCode);
        Assert.True((await GetAsync(other, post)).GetProperty("deleted").GetBoolean());
        Assert.Equal(HttpStatusCode.Forbidden, await EditAsync(author, post, "a deleted post is not edited"));

        Assert.Equal(HttpStatusCode.Forbidden, (await other.PostAsync($"/api/v1/posts/{post}/restore", null)).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await author.PostAsync($"/api/v1/posts/{post}/restore", null)).StatusCode);
        Assert.Equal("regrettable", (await GetAsync(other, post)).GetProperty("body").GetString());

        // An author cannot restore a post that a moderator deleted.
        Assert.Equal(HttpStatusCode.OK, (await moderator.DeleteAsync($"/api/v1/posts/{post}")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await moderator.DeleteAsync($"/api/v1/posts/{post}")).StatusCode); // already deleted
        Assert.Equal(HttpStatusCode.Forbidden, (await author.PostAsync($"/api/v1/posts/{post}/restore", null)).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await moderator.PostAsync($"/api/v1/posts/{post}/restore", null)).StatusCode);
        Assert.False((await GetAsync(other, post)).GetProperty("deleted").GetBoolean());
    }

    [Fact, Trait("Run", "slow")]
    public async Task Editing_and_the_history_work_without_JavaScript()
    {
        using var reader = new PlainBrowser(mariaDb.A.Url);
        await reader.SignUpAsync($"Editor {PageTests.Unique()}");
        var topic = await mariaDb.TopicAsync();
        await reader.GoAsync($"/t/{topic}");
        await reader.SendAsync("#reply", ("Body", "Tea is better than coffee."));
        var form = await reader.FollowAsync("article.post:last-of-type .post-foot > a:last-of-type");
        Assert.Equal("Tea is better than coffee.", form.QuerySelector("#edit-body")!.TextContent.Trim());
        var preview = await reader.SendAsync("#edit", ("Body", "Tea is *no* better than coffee."), ("preview", "1"));
        Assert.Equal("no", preview.QuerySelector(".preview em")!.TextContent);

        var shown = await reader.SendAsync("#edit", ("Body", $"Tea is no better than coffee. {Attack}"), ("Reason", Attack));
        Assert.Equal(HttpStatusCode.OK, reader.Status);
        Assert.Contains("no better", shown.QuerySelector("article.post:last-of-type .prose")!.TextContent, StringComparison.Ordinal);
        var history = await reader.FollowAsync("article.post:last-of-type .edited");
        Assert.StartsWith("Tea is no better than coffee.", history.QuerySelector(".diff")!.TextContent, StringComparison.Ordinal);
        Assert.StartsWith("no ", history.QuerySelector(".diff ins")!.TextContent, StringComparison.Ordinal);
        Assert.Contains(Attack, history.QuerySelector(".history li p")!.TextContent, StringComparison.Ordinal);
        Assert.Empty(history.QuerySelectorAll("main script:not([src]), main img"));

        // Another edit was saved first. The form keeps this text and shows the saved one.
        var stale = history.QuerySelector("#edit [name=Version]")!.GetAttribute("value")!;
        await reader.SendAsync("#edit", ("Body", "Coffee."));
        var again = await reader.GoAsync(history.QuerySelector("#edit")!.GetAttribute("action")!.Split('?')[0]);
        var late = await reader.SendAsync("#edit", ("Body", "Cocoa!"), ("Version", stale));
        Assert.Equal(HttpStatusCode.Conflict, reader.Status);
        Assert.Equal("Cocoa!", late.QuerySelector("#edit-body")!.TextContent.Trim());
        Assert.Contains("Coffee.", late.QuerySelector("article.post .prose")!.TextContent, StringComparison.Ordinal);
        Assert.Equal("Coffee.", again.QuerySelector("#edit-body")!.TextContent.Trim());

        var deleted = await reader.SendAsync("#delete", ("Reason", "enough"));
        Assert.Contains("enough", deleted.QuerySelector("article.post.deleted .gone")!.TextContent, StringComparison.Ordinal);
        await reader.FollowAsync("article.post.deleted .post-foot > a");
        var restored = await reader.SendAsync("#restore");
        Assert.Contains("Coffee.", restored.QuerySelector("article.post:last-of-type .prose")!.TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Edits_and_deletions_reach_open_pages_and_readers_who_reconnect()
    {
        using var author = await MemberAsync(mariaDb, mariaDb.A);
        var topic = await mariaDb.TopicAsync();
        var post = await PostAsync(author, topic, "as written");
        using var stream = await LiveTests.Listener.OpenAsync(mariaDb.B, $"/t/{topic}/live");
        var seen = (await stream.NextAsync("ping")).EventId;
        Assert.Equal(HttpStatusCode.OK, await EditAsync(author, post, "as edited"));
        var edited = await stream.NextPostAsync();
        // A new stream may repeat a post that was written just before it started.
        while (!edited.Data.Contains("as edited", StringComparison.Ordinal))
            edited = await stream.NextPostAsync();
        (await author.DeleteAsync($"/api/v1/posts/{post}")).EnsureSuccessStatusCode();
        var gone = await stream.NextPostAsync();
        // The edit is sent twice if one poll found the repeated post and its edit.
        while (gone.Data.Contains("as edited", StringComparison.Ordinal))
            gone = await stream.NextPostAsync();
        Assert.Contains($"id=\"p-{post}\"", gone.Data, StringComparison.Ordinal);
        using var back = await LiveTests.Listener.OpenAsync(mariaDb.A, $"/t/{topic}/live", seen);
        Assert.Contains($"id=\"p-{post}\"", (await back.NextPostAsync()).Data, StringComparison.Ordinal);
        using var upToDate = await LiveTests.Listener.OpenAsync(mariaDb.A, $"/t/{topic}/live", gone.EventId);
        await PostAsync(author, topic, "the next one");
        Assert.Contains("the next one", (await upToDate.NextAsync("post")).Data, StringComparison.Ordinal);
    }

    /// <summary>The author edits on one side of a partition, and a moderator deletes on the other.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_edit_and_a_concurrent_deletion_both_apply_in_any_order_of_arrival(bool editFirst)
    {
        using var reader = await MemberAsync(mariaDb, mariaDb.A);
        var topic = await mariaDb.TopicAsync();
        var post = await PostAsync(reader, topic, "as written");
        var ids = new Uuid7(TimeProvider.System);
        ids.Observe(post);
        var (edit, delete, restore) = (ids.Next(), ids.Next(), ids.Next());
        await ArriveAsync(editFirst ? edit : delete);
        await ArriveAsync(editFirst ? delete : edit);
        Assert.True((await GetAsync(reader, post)).GetProperty("deleted").GetBoolean());
        await ArriveAsync(restore);
        Assert.Equal("as edited", (await GetAsync(reader, post)).GetProperty("body").GetString());

        Task ArriveAsync(Guid id) =>
            mariaDb.SqlAsync(c =>
                c.Execute(
                    "INSERT INTO post_revision (id,node,post_id,author_id,kind,body,reason) VALUES (@id,4712,@post,@id,@kind,@body,'')",
                    new
                    {
                        id = Uuid7.ToBytes(id),
                        post = Uuid7.ToBytes(post),
                        kind = id == edit ? RevisionKind.Edit
                        : id == delete ? RevisionKind.Delete
                        : RevisionKind.Restore,
                        body = id == edit ? "as edited" : null,
                    }
                )
            );
    }

    [Theory]
    [InlineData("", 422)]
    [InlineData("\0", 422)]
    [InlineData("long", 413)]
    public async Task An_invalid_edit_is_rejected_and_changes_nothing(string body, int status)
    {
        using var author = await MemberAsync(mariaDb, mariaDb.A);
        var post = await PostAsync(author, await mariaDb.TopicAsync(), "as written");
        Assert.Equal(
            (HttpStatusCode)status,
            await EditAsync(author, post, body == "long" ? new string('x', PostRules.MaxBodyBytes + 1) : body)
        );
        Assert.Equal(
            HttpStatusCode.UnprocessableEntity,
            await EditAsync(author, post, "fine", reason: new string('x', PostRules.MaxReason + 1))
        );
        Assert.Equal(HttpStatusCode.NotFound, await EditAsync(author, Guid.NewGuid(), "nowhere"));
        Assert.Equal("as written", (await GetAsync(author, post)).GetProperty("body").GetString());
    }

    [Theory]
    [InlineData("one two three", "one three", "one <del>two </del>three")]
    [InlineData("a\r\nb", "a\nb", "a\nb")]
    [InlineData("", "<b>", "<ins>&lt;b&gt;</ins>")]
    public void A_diff_compares_words_and_escapes_HTML(string before, string after, string expected) =>
        Assert.Equal(expected, TextDiff.ToHtml(before, after).Replace("&#xA;", "\n", StringComparison.Ordinal));

    [Theory]
    [InlineData(' ')]
    [InlineData(',')]
    [InlineData('\n')]
    public void Long_texts_are_compared_word_by_word_only_if_the_changed_part_is_short(char separator)
    {
        string Words(string word) => string.Join(separator, Enumerable.Repeat(word, PostRules.MaxBodyBytes / 4));
        Assert.Equal(1, TextDiff.ToHtml(Words($"a{separator}c"), Words($"b{separator}c")).AsSpan().Count("<ins>"));
        var changed = TextDiff.ToHtml($"{Words("a")} old {Words("b")}", $"{Words("a")} new {Words("b")}");
        Assert.Contains(" <del>old</del><ins>new</ins> ", changed, StringComparison.Ordinal);
    }

    private StageOn On(string engine) => StageOn.Of(engine, mariaDb, mysql);

    private static async Task<HttpClient> MemberAsync(StageOn stage, BoardNode node) =>
        node.Client(await stage.MemberAsync($"Member {PageTests.Unique()}"));

    private static async Task<Guid> PostAsync(HttpClient http, Guid topic, string body, string? key = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/api/v1/topics/{topic}/posts")
        {
            Content = JsonContent.Create(new { body }),
        };
        if (key is not null)
            request.Headers.Add("Idempotency-Key", key);
        var answer = await http.SendAsync(request);
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
        return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
    }

    private static Task<JsonElement> GetAsync(HttpClient http, Guid post) => http.GetFromJsonAsync<JsonElement>($"/api/v1/posts/{post}");

    private static async Task<HttpStatusCode> EditAsync(
        HttpClient http,
        Guid post,
        string body,
        string? reason = null,
        Guid? version = null
    ) =>
        (
            await http.PutAsJsonAsync(
                $"/api/v1/posts/{post}",
                new
                {
                    body,
                    reason,
                    version,
                }
            )
        ).StatusCode;
}
