using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

public sealed class PostPagesTests(MariaDbStage ring)
{
    /// <summary>The changes come through the other board.</summary>
    [Fact, Trait("Run", "all")]
    public async Task An_earlier_page_is_kept_after_changes_on_later_pages_and_always_equals_the_stored_posts()
    {
        await ring.ClocksAgreeAsync();
        using var admin = ring.Admin(ring.B);
        var (reader, feed, directory) = (ring.A.Service<PostReader>(), ring.A.Service<ChangeFeed>(), ring.A.Service<TopicDirectory>());
        var pages = ring.A.Service<PostPages>();
        var (topic, replies) = (await ring.TopicAsync(), new List<Guid>());
        for (var i = 0; i < PostReader.PageSize + 1; i++)
            await ReplyAsync();

        var why = new { reason = "a court's order" };
        await AssertAsync(ReplyFromSlowClockAsync, isKept: false);
        await AssertAsync(ReplyAsync, isKept: true);
        await AssertAsync(() => SendAsync(admin.PutAsync($"/api/v1/posts/{replies[^1]}/reactions/like", null)), isKept: true);
        await AssertAsync(() => SendAsync(admin.PutAsync($"/api/v1/posts/{replies[3]}/reactions/like", null)), isKept: false);
        await AssertAsync(() => SendAsync(admin.PutAsJsonAsync($"/api/v1/posts/{replies[4]}", new { body = "edited" })), isKept: false);
        await AssertAsync(() => SendAsync(admin.PostAsJsonAsync($"/api/v1/posts/{replies[5]}/erase", why)), isKept: false);

        async Task AssertAsync(Func<Task> change, bool isKept)
        {
            await ring.StepAsync();
            var (since, before) = (feed.Versions.Now, await ReadAsync(PageFrom.Start));
            await ReadAsync(PageFrom.End);
            await change();
            await ring.StepAsync();
            var after = await ReadAsync(PageFrom.Start);
            await ReadAsync(PageFrom.End);
            // Background work can outdate all pages, and a stalled machine can make a post late.
            var isDisturbed = directory.StateVersionOf(topic) > since;
            Assert.Equal(isKept, ReferenceEquals(before, after) || (isKept && isDisturbed));
        }

        async Task<PostPage> ReadAsync(PageFrom from)
        {
            var kept = await pages.ReadAsync(topic, from, null, Viewer.Guest, default);
            Assert.Equal(ContentOf(await reader.PageAsync(topic, from, null, Viewer.Guest, default)), ContentOf(kept));
            return kept;
        }

        async Task ReplyAsync()
        {
            var answer = await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = $"Reply {replies.Count}" });
            replies.Add((await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid());
        }

        Task ReplyFromSlowClockAsync()
        {
            var id = Guid.CreateVersion7(Uuid7.TimeOf(replies[40]));
            var row = $"SELECT 0x{id:N}, 7041, topic_id, author_id, 'slow clock' FROM post WHERE id = 0x{replies[40]:N}";
            return ring.SqlAsync(c => c.Execute($"INSERT INTO post (id, node, topic_id, author_id, body) {row}"));
        }

        static async Task SendAsync(Task<HttpResponseMessage> request) => (await request).EnsureSuccessStatusCode();
    }

    [Theory, Trait("Run", "all")]
    [InlineData(3)]
    [InlineData(PostReader.PageSize)]
    [InlineData(PostReader.PageSize + 1)]
    [InlineData(PostReader.PageSize + 4)]
    public async Task A_link_to_any_post_gets_the_page_that_is_read_without_the_cache(int count)
    {
        using var admin = ring.Admin(ring.A);
        var (reader, pages, topic) = (ring.A.Service<PostReader>(), ring.A.Service<PostPages>(), await ring.TopicAsync());
        await ring.StepAsync();
        for (var i = 1; i < count; i++)
            (await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = $"Reply {i}" })).EnsureSuccessStatusCode();
        await ring.StepAsync();
        var all = (await reader.AfterAsync(topic, null, count + 1, Viewer.Guest, default)).ConvertAll(post => post.Id);
        Assert.Equal(count, all.Count);

        foreach (var id in all.Append(ring.A.Service<Uuid7>().Next()))
            await AssertAsync(PageFrom.At, id);
        await AssertAsync(PageFrom.Start, null);
        await AssertAsync(PageFrom.End, null);

        async Task AssertAsync(PageFrom from, Guid? id) =>
            Assert.Equal(
                ContentOf(await reader.PageAsync(topic, from, id, Viewer.Guest, default)),
                ContentOf(await pages.ReadAsync(topic, from, id, Viewer.Guest, default))
            );
    }

    private static List<string> ContentOf(PostPage page) =>
        [.. page.Posts.Select(p => $"{p.Id} {p.Version} {p.Body} {string.Join(' ', p.Details)}"), $"{page.HasEarlier} {page.HasLater}"];
}
