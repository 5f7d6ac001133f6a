using System.Data.Common;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Features.Tags;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>What a page reads does not grow with the board.</summary>
public sealed class LargeBoardTests(MariaDbStage stage)
{
    private const int Many = 5000;

    /// <summary>The same id as <see cref="Id"/>, for the number <c>seq</c>.</summary>
    private const string IdSql = "UNHEX(CONCAT(LPAD(HEX(seq), 8, '0'), '000070008000000000000000'))";

    private static readonly Guid Channel = Id(0);
    private static readonly Viewer Moderator = new(Id(1), IsMember: true, IsModerator: true);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(400)]
    public void The_pages_of_some_topics_are_those_of_the_board_without_the_others(int every)
    {
        var table = Topics(2000);
        var some = Enumerable.Range(1, 2000).Where(i => i % every == 0).Select(Id).ToHashSet();
        var found = new List<TopicPlace>();
        while (table.RecentAmong(some, some.Contains, Viewer.Guest, found is [.., var last] ? last.Latest : null, 50) is [_, ..] page)
            found.AddRange(page);
        Assert.Equal(table.Recent(Viewer.Guest, null, 2000).Where(p => some.Contains(p.Topic)), found);
    }

    [Fact]
    public void A_page_of_many_topics_looks_at_few()
    {
        var (table, asked) = (Topics(Many), 0);
        var some = Enumerable.Range(1, Many / 2).Select(i => Id(2 * i)).ToHashSet();
        Assert.Equal(50, table.RecentAmong(some, topic => ++asked > 0 && some.Contains(topic), Viewer.Guest, null, 50).Count);
        Assert.InRange(asked, 50, 200);
    }

    [Fact]
    public void The_newest_topics_keep_their_order_when_posts_arrive()
    {
        var table = Topics(6);
        table.AddPost(Id(2), Id(99_999));
        table.Set(table.ListedEntryOf(Id(4))! with { Pinned = true });
        Assert.Equal([Id(6), Id(5), Id(3)], table.Newest(Channel, Viewer.Guest, null, 3).Select(p => p.Topic));
        Assert.Equal([Id(2), Id(1)], table.Newest(Channel, Viewer.Guest, Id(3), 3).Select(p => p.Topic));
        Assert.Empty(table.Newest(Channel, Viewer.Guest, Guid.Empty, 3));
    }

    [Fact]
    public void Tags_are_counted_with_one_check_for_all_topics_with_the_same_readers()
    {
        var (table, checks, tea) = (Topics(1000), 0, TagName.Of("tea")!);
        var groups = new TagGroups(new([]), table);
        table.ReadersChanged += groups.Forget;
        foreach (var topic in Enumerable.Range(1, 1000).Select(Id))
            groups.Set(topic, [new(topic, topic, tea, Guid.Empty, true)]);
        var guest = new VisibleTags(groups, topic => ++checks > 0 && table.Shows(Viewer.Guest, topic), null);
        Assert.Equal(900, Assert.Single(guest.All()).Topics.Count);
        Assert.Equal(2, checks);

        table.Set(table.ListedEntryOf(Id(1))! with { Audience = Audience.Members });
        table.Remove(Id(2));
        groups.Set(Id(3), []);
        Assert.Equal(897, guest.FindPresent(tea.Id)!.Topics.Count);
        Assert.Equal(998, new VisibleTags(groups, topic => table.Shows(Moderator, topic), null).FindPresent(tea.Id)!.Topics.Count);
    }

    [Theory]
    [InlineData(100, "WORD")]
    [InlineData(Many, "WORD")]
    [InlineData(Many, "from:somebody -other")]
    public async Task A_search_in_many_topics_finds_only_their_posts(int topics, string typed)
    {
        var word = $"rare{PageTests.Unique()}";
        var (inside, _) = (await stage.TopicAsync(body: word), await stage.TopicAsync(body: word));
        var without = await stage.TopicAsync(body: "other");
        await stage.A.Service<SearchIndexer>().CatchUpAsync(CancellationToken.None);
        var scope = SearchScope.Everything with { Topics = [inside, without, .. Enumerable.Range(1, topics).Select(Id)] };
        var query = SearchQuery.Parse(typed.Replace("WORD", word, StringComparison.Ordinal)).Query!;
        var found = await stage
            .A.Service<BoardSearch>()
            .FindAsync(query, scope, null, 20, BoardWeb.Accounts.Identity.Guest, CancellationToken.None);
        Assert.Equal(inside, Assert.Single(found.Hits).Post.Topic);
    }

    [Theory]
    [InlineData(Many - 4, 130)] // each table about posts costs a few reads, also if it is empty
    [InlineData(0, 20 * Many)] // the reader was away for a long time
    public Task A_live_stream_reads_only_what_is_new_in_a_long_topic(int seen, int maxRows) =>
        stage.SqlAsync(c =>
        {
            var tables = stage.A.Service<ChangeFeed>().Followed.Where(table => ChangedPosts.ColumnOf(table) is not null).ToList();
            tables.ForEach(table => Shadow(c, table.Name));
            c.Execute(
                $"""
                INSERT INTO post (id, node, topic_id, author_id, body)
                SELECT {IdSql}, 1, IF(seq % 2 = 0, 0x{Id(1):N}, 0x{Id(2):N}), 0x{Id(1):N}, '' FROM seq_1_to_{Many}
                """
            );
            var before = RowsRead(c);
            var missed = new MissedRows(tables, Id(1), Watermarks.None.With(1, Id(seen)), Viewer.Guest).Read(c, limit: 2);
            Assert.InRange(RowsRead(c) - before, 1, maxRows);
            Assert.Equal([Id(seen + 2), Id(seen + 4)], missed.Select(row => row.Post));
            return 0;
        });

    [Fact]
    public Task The_list_of_held_posts_does_not_read_those_that_were_decided() =>
        stage.SqlAsync(c =>
        {
            Array.ForEach(["topic", "post", "decision"], table => Shadow(c, table));
            c.Execute(
                $"""
                INSERT INTO topic VALUES (0x{Channel:N}, 1, 0x{Channel:N}, 0x{Channel:N}, '', NULL);
                INSERT INTO post (id, node, topic_id, author_id, body)
                SELECT {IdSql}, 1, 0x{Channel:N}, 0x{Channel:N}, '' FROM seq_1_to_{Many};
                INSERT INTO decision SELECT id, 1, id, 'waits', 'wait:new', author_id, '' FROM post;
                INSERT INTO decision SELECT CONCAT(LEFT(id, 15), 0x01), 1, id, 'waits', '', author_id, '' FROM post WHERE id <> 0x{Id(7):N}
                """
            );
            var before = RowsRead(c);
            var held = c.Query(new Undecided(new([Id(7), Id(8)]), new([]), new([]), new(Viewer.Staff, [])).HeldPosts);
            Assert.InRange(RowsRead(c) - before, 1, 100);
            Assert.Equal(Id(7), Uuid7.FromBytes((byte[])Assert.Single(held).post));
            return 0;
        });

    [Fact]
    public Task The_first_post_of_a_long_topic_and_whether_it_is_private_need_few_rows() =>
        stage.SqlAsync(c =>
        {
            Array.ForEach(["post", "topic"], table => Shadow(c, table));
            c.Execute(
                $"""
                INSERT INTO topic (id, node, channel_id, author_id, title)
                SELECT {IdSql}, 1, IF(seq = 2, 0x{Channel:N}, 0x{Conversations.Channel:N}), 0x{Channel:N}, '' FROM seq_1_to_500;
                INSERT INTO post (id, node, topic_id, author_id, body)
                SELECT {IdSql}, 1, IF(seq = 3, 0x{Id(2):N}, 0x{Id(1):N}), 0x{Channel:N}, '' FROM seq_1_to_{Many}
                """
            );
            var before = RowsRead(c);
            var posts = c.Query<(bool IsFirst, bool IsPrivate)>(
                $"SELECT {FirstPost.Is("p")}, {Conversations.Is("p.topic_id")} FROM post p ORDER BY p.id LIMIT 3"
            );
            Assert.InRange(RowsRead(c) - before, 1, 100);
            Assert.Equal([(true, true), (false, true), (true, false)], posts);
            return 0;
        });

    [Fact]
    public async Task A_report_is_undecided_on_another_node_until_it_is_closed()
    {
        var backlog = stage.B.Service<ModerationBacklog>();
        await backlog.CurrentAsync(Viewer.Staff, CancellationToken.None);
        using var admin = stage.Admin(stage.A);
        using var ann = stage.A.Client(await stage.MemberAsync($"Ann {PageTests.Unique()}"));
        var posts = await admin.GetFromJsonAsync<JsonElement>($"/api/v1/topics/{await stage.TopicAsync()}/posts");
        var post = posts.GetProperty("items")[0].GetProperty("id").GetGuid();
        using var answer = await ann.PostAsJsonAsync($"/api/v1/posts/{post}/reports", new { reason = "rude" });
        var report = (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
        Assert.Contains(report, (await backlog.CurrentAsync(Viewer.Staff, CancellationToken.None)).Reports.All);
        (await admin.PostAsJsonAsync($"/api/v1/reports/{report}/handled", new { })).EnsureSuccessStatusCode();
        Assert.DoesNotContain(report, (await backlog.CurrentAsync(Viewer.Staff, CancellationToken.None)).Reports.All);
    }

    private static Guid Id(int number) => new($"{number:x8}000070008000000000000000");

    /// <summary>The order of their latest posts is not that of their ids. Every tenth is hidden.</summary>
    private static TopicTable Topics(int count)
    {
        var table = new TopicTable();
        for (var i = 1; i <= count; i++)
            table.Set(new(Id(i), Channel, Id(10_000 + (i * 7919 % 10_007)), Pinned: false, Hidden: i % 10 == 0, IsDuplicate: false));
        return table;
    }

    /// <summary>Gives this session an empty table of its own.</summary>
    private static void Shadow(DbConnection connection, string table) =>
        connection.Execute($"CREATE TEMPORARY TABLE shadow LIKE {table}; ALTER TABLE shadow RENAME {table}");

    private static long RowsRead(DbConnection connection) =>
        connection
            .Query<(string Name, long Value)>("SHOW SESSION STATUS WHERE Variable_name REGEXP 'Handler_(read|icp_attempts)'")
            .Sum(status => status.Value);
}
