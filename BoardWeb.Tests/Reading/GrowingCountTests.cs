using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>Lists add new posts to the numbers that they have. The results must be those of a query.</summary>
public sealed class GrowingCountTests(MariaDbStage ring)
{
    [Fact]
    public void The_journal_has_the_new_posts_of_a_topic_until_it_forgets_or_one_changes()
    {
        var versions = new Versions();
        var journal = new PostJournal(versions, capacity: 3);
        var (one, other) = (Guid.NewGuid(), Guid.NewGuid());
        PostEntry[] posts = [Add(one, true), Add(other, false), Add(one, true)];
        Assert.Equal([posts[2], posts[0]], journal.AddedSince(one, 0)!);
        Assert.Equal([posts[2]], journal.AddedSince(one, 1)!);
        Assert.Null(journal.AddedSince(other, 1));
        Assert.Empty(journal.AddedSince(other, 2)!);

        var later = Add(one, true);
        Assert.Null(journal.AddedSince(one, 0));
        Assert.Equal([later, posts[2]], journal.AddedSince(one, 1)!);
        Add(one, true);
        Assert.Null(journal.AddedSince(other, 1));
        Assert.Empty(journal.AddedSince(other, 2)!);

        PostEntry Add(Guid topic, bool isNew)
        {
            var post = new PostEntry(Guid.NewGuid(), topic, Guid.Empty, true, true);
            journal.Add(post, isNew);
            versions.Add(CoreTables.Post, topic);
            return post;
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task Numbers_follow_new_own_overtaken_and_deleted_posts_and_equal_those_of_a_query()
    {
        await ring.ClocksAgreeAsync();
        using var ann = await Reader.NewAsync(ring);
        using var ben = await Reader.NewAsync(ring);
        var (ids, topic) = (new Uuid7(TimeProvider.System), await ben.OpenAsync("general"));
        var opening = (await ann.FirstUnreadAsync(topic))!.Value;
        List<(Guid Id, Guid Author)> posts = [(opening, ben.Account.Id)];
        for (var step = 0; step < Unread.MaxCounted + 30; step++)
        {
            var (earlier, later) = (ids.Next(), ids.Next());
            await InsertAsync(later, 4761, step % 10 == 3 ? ann : ben);
            await AssertAsync(step);
            if (step % 25 == 4)
                await InsertAsync(earlier, 4762, ben);
            if (step % 25 == 9)
                await ann.CallAsync($"PUT posts/{posts[^1].Id}/reactions/like");
            if (step % 25 == 14)
            {
                var gone = posts.Skip(1).First(p => p.Author == ben.Account.Id);
                using var admin = ring.Admin(ring.A);
                (await admin.DeleteAsync($"/api/v1/posts/{gone.Id}")).EnsureSuccessStatusCode();
                posts.Remove(gone);
            }
            await AssertAsync(step);
        }
        ring.A.Service<Versions>().AddAll();
        await AssertAsync(-1);

        Task InsertAsync(Guid id, int node, Reader by)
        {
            posts.Add((id, by.Account.Id));
            var values = $"0x{id:N}, {node}, 0x{topic:N}, 0x{by.Account.Id:N}, 'x'";
            return ring.SqlAsync(c => c.Execute($"INSERT INTO post (id, node, topic_id, author_id, body) VALUES ({values})"));
        }

        async Task AssertAsync(int step)
        {
            var views = await ring.A.Service<TopicReader>().FindAsync([topic], Viewer.Guest, default);
            var activity = (await ring.A.Service<TopicActivityReader>().OfAsync([topic], default))[topic];
            var unread = (await ring.A.Service<Unread>().OfAsync(ann.Account.Id, views, default))[topic];
            var others = posts.Where(p => p.Author != ann.Account.Id).Select(p => p.Id).ToList();
            var expected = new UnreadPosts(others.Min(), Math.Min(others.Count, Unread.MaxCounted));
            Assert.Equal((step, posts.Count, expected), (step, activity.Posts, unread));
            Assert.Equal(posts.OrderDescending().Take(TopicActivity.MaxRecent), activity.Recent);
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task Numbers_of_a_growing_topic_are_right_for_marks_at_its_beginning_middle_and_end()
    {
        await ring.ClocksAgreeAsync();
        using var ann = await Reader.NewAsync(ring);
        using var ben = await Reader.NewAsync(ring);
        var (ids, topic) = (new Uuid7(TimeProvider.System), await ben.OpenAsync("general"));
        List<(Guid Id, Guid Author)> posts = [((await ann.FirstUnreadAsync(topic))!.Value, ben.Account.Id)];
        var mark = Guid.Empty;
        (int Added, int Read)[] steps = [(120, 0), (60, 0), (220, 20), (0, 150), (5, 0), (0, 260), (0, 340), (10, 0), (170, 0)];
        foreach (var (added, read) in steps)
        {
            var some = Enumerable.Range(0, added).Select(i => (Id: ids.Next(), Author: (i % 10 == 3 ? ann : ben).Account.Id)).ToList();
            posts.AddRange(some);
            var rows = string.Join(',', some.Select(p => $"(0x{p.Id:N}, 4791, 0x{topic:N}, 0x{p.Author:N}, 'x')"));
            if (added > 0)
                await ring.SqlAsync(c => c.Execute($"INSERT INTO post (id, node, topic_id, author_id, body) VALUES {rows}"));
            if (read > 0)
            {
                mark = posts[read].Id;
                await ring.A.Service<ReadMarks>().MarkAsync(ann.Account.Id, topic, mark, default);
            }
            await ring.A.StepAsync();
            var views = await ring.A.Service<TopicReader>().FindAsync([topic], Viewer.Guest, default);
            var unread = (await ring.A.Service<Unread>().OfAsync(ann.Account.Id, views, default))[topic];
            var others = posts.Where(p => p.Author != ann.Account.Id && p.Id > mark).Select(p => p.Id).ToList();
            Assert.Equal((added, read, new UnreadPosts(others.Min(), Math.Min(others.Count, Unread.MaxCounted))), (added, read, unread));
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task The_bell_follows_marks_and_deletions_and_earlier_replies_take_the_places_of_deleted_ones()
    {
        using var ann = await Reader.NewAsync(ring);
        using var ben = await Reader.NewAsync(ring);
        var (replies, marks) = (new List<(Guid Topic, Guid Post)>(), ring.A.Service<ReadMarks>());
        for (var i = 0; i < 4; i++)
        {
            var topic = await ben.OpenAsync("general");
            replies.Add((topic, await ben.PostAsync(topic, inReplyTo: await ann.PostAsync(topic))));
        }
        await AssertAsync(3, 2, 1, 0);
        var other = await ben.OpenAsync("general");
        await marks.MarkAsync(ann.Account.Id, other, await ben.PostAsync(other), default);
        await AssertAsync(3, 2, 1, 0);
        await marks.MarkAsync(ann.Account.Id, replies[0].Topic, replies[0].Post, default);
        await AssertAsync(3, 2, 1);
        using var admin = ring.Admin(ring.A);
        (await admin.DeleteAsync($"/api/v1/posts/{replies[3].Post}")).EnsureSuccessStatusCode();
        await AssertAsync(2, 1);
        Assert.Equal([replies[2].Topic, replies[1].Topic], (await ann.ItemsAsync("notifications?limit=2")).Select(n => (Guid)n["topic"]!));
        await ann.SeeNotificationsAsync();
        await AssertAsync();

        async Task AssertAsync(params int[] expected) =>
            Assert.Equal(expected.Select(i => (NotificationKind.Reply, replies[i].Topic)), await ann.NewsAsync());
    }

    [Fact, Trait("Run", "all")]
    public async Task A_reader_with_too_many_marks_for_one_query_has_all_of_them()
    {
        var ids = new Uuid7(TimeProvider.System);
        var (account, channel) = (ids.Next(), ids.Next());
        var marks = new Dictionary<TopicInChannel, ReaderTopic>();
        for (var round = 0; round < 3; round++)
        {
            var rows = new List<string>();
            for (var i = 0; i < 600; i++)
            {
                var (topic, upTo) = (ids.Next(), ids.Next());
                marks[new(topic, channel)] = new(upTo, NotificationLevel.Normal);
                rows.Add($"(0x{ids.Next():N}, 4763, 0x{account:N}, 0x{topic:N}, 0x{upTo:N})");
            }
            await ring.SqlAsync(c => c.Execute($"INSERT INTO read_mark VALUES {string.Join(',', rows)}"));
            var found = await ring.A.Service<ReaderTopics>().OfAsync(account, marks.Keys, default);
            Assert.All(marks, mark => Assert.Equal(mark.Value, found[mark.Key]));
        }
    }
}
