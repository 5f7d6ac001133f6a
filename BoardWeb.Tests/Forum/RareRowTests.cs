using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>What the usual statements for a topic leave to a second one.</summary>
[Trait("Run", "all")]
public sealed class RareRowTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Every_place_of_a_topic_shows_a_shared_then_a_changed_then_a_closed_name(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        var (topic, post) = await ann.TopicAsync("general", "Bees");
        await ann.CallAsync($"PUT posts/{post}", new { body = "They swarm in May" });
        await ann.CallAsync($"POST topics/{topic}/posts", new { body = "Or in June", inReplyTo = post });
        var title = $"0x{stage.A.Service<Uuid7>().Next():N}, 7042, 0x{topic:N}, '{DecisionProperty.Title}', 'Wasps', 0x{ann.Id:N}, ''";
        await stage.SqlAsync(c => c.Execute($"INSERT INTO decision VALUES ({title})"));
        await AssertShownAsync(ann.Name);

        var earlier = Guid.CreateVersion7(Uuid7.TimeOf(ann.Id).AddSeconds(-5));
        var twin = $"SELECT 0x{earlier:N}, 7043, name, name_key FROM account WHERE id = 0x{ann.Id:N}";
        await stage.SqlAsync(c => c.Execute($"INSERT INTO account (id, node, name, name_key) {twin}"));
        await AssertShownAsync($"{ann.Name}~{Ids.SuffixOf(ann.Id)}");

        var name = $"New{ann.Name}";
        await ann.CallAsync($"PATCH accounts/{ann.Id}", new { name });
        await AssertShownAsync(name);

        await ann.CallAsync($"POST accounts/{ann.Id}/close", new { name, posts = "anonymous" });
        await AssertShownAsync($"{NameQueries.Anonymous}~{Ids.SuffixOf(ann.Id)}");

        async Task AssertShownAsync(string current)
        {
            await stage.StepAsync();
            var view = (await stage.B.Service<TopicReader>().FindAsync(topic, Viewer.Guest, default))!;
            var posts = await PostsAsync(stage, topic, Viewer.Guest);
            string?[] ofTopic = [view.Author, view.LastAuthor, view.State[DecisionProperty.Title]?.By];
            string?[] ofPosts = [posts[0].Author, posts[0].State.Edit?.By, posts[1].RepliesTo?.Author];
            Assert.All(ofTopic.Concat(ofPosts), shown => Assert.Equal(current, shown));
        }
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_removed_post_is_on_no_page_and_a_reply_does_not_name_it_until_it_is_back(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        using var sam = await TestAccount.NewAsync(stage, stage.A);
        var (topic, first) = await mona.TopicAsync("general", "Bees");
        var spam = await sam.ReplyAsync(topic, "Casino");
        var reply = (Guid)(await mona.CallAsync($"POST topics/{topic}/posts", new { body = "Stop it", inReplyTo = spam }))["id"]!;

        await mona.CallAsync($"PUT accounts/{sam.Id}/removal", new { });
        await AssertShownAsync([first, reply], null);
        await mona.CallAsync($"DELETE accounts/{sam.Id}/removal");
        await AssertShownAsync([first, spam, reply], sam.Name);

        async Task AssertShownAsync(Guid[] all, string? replied)
        {
            await stage.StepAsync();
            foreach (var viewer in new[] { Viewer.Guest, Viewer.Staff })
            {
                Assert.Equal(all, (await PostsAsync(stage, topic, viewer)).Select(post => post.Id));
                // Alone, so that only the post that it answers can cause the second statement.
                Assert.Equal(replied, (await stage.B.Service<PostReader>().FindAsync(reply, viewer, default))!.RepliesTo?.Author);
            }
        }
    }

    private static async Task<IReadOnlyList<PostView>> PostsAsync(StageOn stage, Guid topic, Viewer viewer) =>
        (await stage.B.Service<PostPages>().ReadAsync(topic, PageFrom.Start, null, viewer, default)).Posts;
}
