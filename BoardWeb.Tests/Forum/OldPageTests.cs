using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>The short ways of pages that are in no cache give what the long ones give.</summary>
public sealed class OldPageTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    /// <summary>A last paragraph with a link makes a text take all steps.</summary>
    private const string Link = "\n\nEnd http://example.org";

    [Fact]
    public void An_old_topic_is_kept_only_when_members_come_again()
    {
        var (table, ids) = (new TopicTable(), new Uuid7(TimeProvider.System));
        var topics = Enumerable.Range(0, TopicDemand.Active + 1).Select(_ => ids.Next()).ToList();
        topics.ForEach(id => table.Set(new(id, Guid.Empty, id, Pinned: false, Hidden: false, IsDuplicate: false)));
        var (demand, member) = (new TopicDemand(table, TimeProvider.System), new Viewer(ids.Next(), IsMember: true, IsModerator: false));
        Viewer[] visits = [Viewer.Guest, Viewer.Guest, member, Viewer.Guest, member];
        Assert.Equal([false, false, false, false, true], Array.ConvertAll(visits, reader => demand.Keeps(topics[0], reader)));
        table.Set(new(ids.Next(), Guid.Empty, ids.Next(), Pinned: false, Hidden: true, IsDuplicate: false));
        Assert.True(demand.Keeps(topics[1], Viewer.Guest));
    }

    [Fact]
    public void Texts_look_the_same_without_the_parser_and_without_its_later_steps()
    {
        string[] words = ["Word", "é", "日本", "😄", " ", " ", "\n", "\n\n", "\nA", "www", "1", "\u00A0", "\u2028", "**", "\n> ", "\n- "];
        var (random, end, plain) = (new Random(1), MarkdownText.ToHtml(Link), 0);
        for (var i = 0; i < 5000; i++)
        {
            var text = string.Concat(random.GetItems(words, 6).Select(word => random.Next(4) == 0 ? $"{(char)random.Next(127)}" : word));
            Assert.Equal(MarkdownText.ToHtml(text + Link), MarkdownText.ToHtml(text) + end);
            if (!PlainParagraphs.Are(text))
                continue;
            plain++;
            Assert.Equal(Excerpt.PlainText(text + "\n\n***"), Excerpt.PlainText(text));
        }
        Assert.InRange(plain, 200, 4000);
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines)), Trait("Run", "slow")]
    public async Task A_page_equals_that_of_the_whole_rule_and_needs_it_only_for_a_post_that_is_not_public(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        using var mona = await TestAccount.NewAsync(stage, stage.A, "moderator");
        var (topic, first) = await mona.TopicAsync("general", "Bees");
        var second = await ann.ReplyAsync(topic, $"Hello @\"{mona.Name}\"");
        var third = (Guid)(await mona.CallAsync($"POST topics/{topic}/posts", new { body = "Hello", inReplyTo = second }))["id"]!;
        await mona.CallAsync($"PUT posts/{first}", new { body = "Wasps" });
        await ann.CallAsync($"PUT posts/{third}/reactions/like");
        await AssertAsync(count: 3);
        await ReviewAsync("wait:new");
        await AssertAsync(count: 2, isPlain: false);
        await ReviewAsync("");
        await ann.CallAsync($"PATCH accounts/{ann.Id}", new { name = $"New{ann.Name}" });
        await AssertAsync(count: 3);
        await ReviewAsync("wait:new", topic);
        await AssertAsync(count: 3, isPlain: false, Viewer.Staff);
        await ReviewAsync("", topic);
        await AssertAsync(count: 3);
        await mona.CallAsync($"PUT accounts/{ann.Id}/removal", new { });
        await AssertAsync(count: 2, isPlain: false);

        (topic, third) = await mona.TopicAsync("general", "Sent twice");
        for (var i = 0; i < 2; i++)
        {
            var twin = $"0x{stage.A.Service<Uuid7>().Next():N}, 7044, 0x{topic:N}, 0x{mona.Id:N}, 'Again', 0x{topic:N}{topic:N}";
            await stage.SqlAsync(c => c.Execute($"INSERT INTO post (id, node, topic_id, author_id, body, request_key) VALUES ({twin})"));
        }
        await AssertAsync(count: 2, isPlain: false);

        Task ReviewAsync(string value, Guid? subject = null)
        {
            var row = $"0x{stage.A.Service<Uuid7>().Next():N}, 7044, 0x{subject ?? second:N}, 'waits', '{value}', 0x{mona.Id:N}, ''";
            return stage.SqlAsync(c =>
                c.Execute($"INSERT INTO decision (id, node, subject_id, property, value, author_id, reason) VALUES ({row})")
            );
        }

        async Task AssertAsync(int count, bool isPlain = true, Viewer viewer = default)
        {
            await stage.StepAsync();
            var reader = stage.B.Service<PostReader>();
            var whole = (await reader.PageAsync(topic, PageFrom.Start, null, viewer, default)).Posts;
            Assert.Equal(count, whole.Count);
            using var trace = new SqlTrace();
            var page = await stage.B.Service<PostPages>().ReadAsync(topic, PageFrom.Start, null, viewer, default);
            Assert.Equal(whole, page.Posts, (one, other) => one.LooksLike(other));
            Assert.True((await reader.FindCurrentAsync([third], viewer, default))[third].LooksLike(whole.Single(post => post.Id == third)));
            Assert.Equal(!isPlain, trace.Statements.Any(sql => sql.Contains("staff_role", StringComparison.Ordinal)));
        }
    }

    /// <summary>Background work can outdate all caches once.</summary>
    [Fact]
    public async Task New_read_marks_of_any_node_count_without_reading_the_others_again()
    {
        var ids = mariaDb.A.Service<Uuid7>();
        var (account, topic) = (ids.Next(), new TopicInChannel(ids.Next(), ids.Next()));
        var loads = 0;
        for (var i = 0; i < 6; i++)
        {
            var post = ids.Next();
            await (i % 2 == 0 ? mariaDb.A : mariaDb.B).Service<ReadMarks>().MarkAsync(account, topic.Topic, post, default);
            using var trace = new SqlTrace();
            Assert.Equal(post, (await mariaDb.A.Service<ReaderTopics>().OfAsync(account, [topic], default))[topic].Mark);
            loads += trace.Statements.Count(sql => sql.Contains("MAX(up_to)", StringComparison.Ordinal));
        }
        Assert.InRange(loads, 1, 2);
    }
}
