using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Tables;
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

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Of_many_posts_that_arrive_together_the_latest_posts_have_those_that_a_query_finds_public(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        var (topic, _) = await ann.TopicAsync("general", "Bees");
        var (heldTopic, _) = await ann.TopicAsync("general", "Wasps");
        var (ids, spammer, other, key) = (stage.A.Service<Uuid7>(), Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid());
        var posts = Enumerable.Range(0, LatestPosts.ManyNew + 6).Select(_ => ids.Next()).ToList();
        var (rejected, deleted, removed, inHeldTopic, original, duplicate) = (posts[0], posts[1], posts[2], posts[3], posts[4], posts[5]);
        var note = posts[6];
        var sql = $"""
            START TRANSACTION;
            INSERT INTO post (id, node, topic_id, author_id, body, request_key) VALUES {string.Join(',', posts.Select(Post))};
            INSERT INTO decision VALUES {Decided(rejected, DecisionProperty.Review, Approval.Rejected)},
              {Decided(note, DecisionProperty.Review, Approval.ForStaff)},
              {Decided(heldTopic, DecisionProperty.Review, Approval.Rejected)},
              {Decided(spammer, Removal.Property, Removal.ValueOf(Uuid7.TimeOf(removed).AddDays(1)))};
            INSERT INTO post_revision (id, node, post_id, author_id, kind, reason)
              VALUES (0x{ids.Next():N}, 7144, 0x{deleted:N}, 0x{other:N}, '{RevisionKind.Delete}', '');
            COMMIT
            """;
        await stage.SqlAsync(c => c.Execute(sql));
        await stage.StepAsync();

        var query = $"SELECT p.id FROM {PostSql.Public.From} WHERE p.topic_id IN (0x{topic:N}, 0x{heldTopic:N}) AND p.node IN (7144, 7145)";
        var found = await stage.SqlAsync(c => c.QueryOnce<byte[]>($"{query} AND {PostSql.Public.Condition} ORDER BY p.id"));
        Assert.Equal(posts.Except([rejected, note, deleted, removed, inHeldTopic, duplicate]), found.Select(Ids.Of));
        var known = stage.B.Service<TopicDirectory>().Posts.Public(LatestPosts.MaxPosts).Where(post => posts.Contains(post.Id));
        Assert.Equal(found.Select(id => new PostEntry(Ids.Of(id), topic, other, true, true)), known.Reverse());
        // The feed reads the posts of a held topic again, which would hide a fault of this query.
        var unusual = PostSql.Unusual([new RowChange(CoreTables.Post, 7144, inHeldTopic, [Ids.Bytes(heldTopic), Ids.Bytes(other)])]);
        Assert.Equal([heldTopic], (await stage.SqlAsync(c => c.QueryOnce<byte[]>(unusual))).Select(Ids.Of).Distinct());

        string Post(Guid id) =>
            $"(0x{id:N}, {(id == duplicate ? 7145 : 7144)}, 0x{(id == inHeldTopic ? heldTopic : topic):N}, "
            + $"0x{(id == removed ? spammer : other):N}, 'x', 0x{key:N}{(id == duplicate ? original : id):N})";

        string Decided(Guid subject, string property, string value) =>
            $"(0x{ids.Next():N}, 7144, 0x{subject:N}, '{property}', '{value}', 0x{ann.Id:N}, '')";
    }

    private static async Task<IReadOnlyList<PostView>> PostsAsync(StageOn stage, Guid topic, Viewer viewer) =>
        (await stage.B.Service<PostPages>().ReadAsync(topic, PageFrom.Start, null, viewer, default)).Posts;
}
