using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing.Repeats;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Access;

/// <summary>The rule, and its SQL form on random rows.</summary>
public sealed class AccessRuleTests
{
    private const int Topics = 150;

    private readonly Uuid7 _ids = new(TimeProvider.System);
    private readonly Random _random = new(7);
    private readonly List<string> _inserts = [];

    [Theory]
    [InlineData("", false, "guest member author moderator")]
    [InlineData("wait:new", false, "author moderator")]
    [InlineData("rejected", false, "author moderator")]
    [InlineData("removed", false, "moderator")]
    [InlineData("of a later release", false, "moderator")]
    [InlineData("", true, "guest member author moderator")]
    [InlineData("wait:new", true, "")]
    [InlineData("removed", true, "")]
    [InlineData("of a later release", true, "moderator")]
    public void A_post_is_absent_for_all_but_its_readers_also_after_its_deletion(string approval, bool onlyPublished, string readers)
    {
        var author = _ids.Next();
        Dictionary<string, Viewer> all = new()
        {
            ["guest"] = Viewer.Guest,
            ["member"] = new(_ids.Next(), true, false),
            ["author"] = new(author, true, false),
            ["moderator"] = new(_ids.Next(), true, true),
        };
        foreach (var (name, person) in all)
        {
            var (viewer, reads) = (person with { OnlyPublished = onlyPublished }, readers.Split(' ').Contains(name));
            Assert.Equal(reads ? Visibility.Shown : Visibility.Absent, AccessRule.OfPost(viewer, author, approval, isDeleted: false));
            Assert.Equal(reads ? Visibility.Placeholder : Visibility.Absent, AccessRule.OfPost(viewer, author, approval, isDeleted: true));
        }
    }

    [Theory, Trait("Run", "slow")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task The_SQL_form_gives_every_reader_what_the_rule_gives(string engine)
    {
        await using var server = await Server.StartAsync(Enum.Parse<Engine>(engine));
        await BoardNode.CreateRingAsync(server);
        using var database = new Database(new("127.0.0.1", server.Port), new("tester", "Aa1_tester"), "connect", tls: false, 1, 60);
        Guid[] people = [_ids.Next(), _ids.Next(), _ids.Next()];
        var posts = Generate(people);
        await RunAsync(c => c.Execute($"START TRANSACTION; {string.Concat(_inserts)} COMMIT"));
        // It would add rows for the duplicates.
        await using var node = await BoardNode.StartAsync(server, "n1", services: all =>
            all.Remove(all.Single(s => !s.IsKeyedService && s.ImplementationType == typeof(LateOriginalWatch)))
        );
        await node.ReadyAsync();
        var table = await node.Service<TopicDirectory>().CurrentAsync(default);
        var views = await node.Service<PostReader>().UncheckedAsync(posts, default);
        var (ofTopics, ofPosts) = (new HashSet<Visibility>(), new HashSet<Visibility>());

        foreach (var viewer in ViewersOf(people, [.. table.AllIds().Select(table.ChannelOf).Where(c => c != Conversations.Channel)]))
        {
            var (topicSql, shown) = (await node.Service<ReadAccess>().SqlAsync(viewer, default), new PostSql(viewer, PostFacts.All));
            foreach (var (topic, found) in await AskAsync($"SELECT t.id, {topicSql.Of("t.id")} FROM topic t", viewer))
            {
                Assert.True(table.Of(viewer, topic) == found, $"SQL says {found} of {topic} for {viewer}");
                ofTopics.Add(found);
            }
            var sql = $"""
                SELECT DISTINCT p.id, IF({shown.Condition}, 2, {shown.Without(PostFacts.Deletion).Admits("p.id")}) FROM {shown.From}
                """;
            foreach (var (id, found) in await AskAsync(sql, viewer))
            {
                var wanted = views.TryGetValue(id, out var post)
                    ? AccessRule.OfPost(viewer, post.StoredAuthor, post.Approval?.Value ?? "", post.IsDeleted, post.Channel)
                    : Visibility.Absent;
                Assert.True(wanted == found, $"SQL says {found} of {post} for {viewer}");
                ofPosts.Add(found);
            }
        }

        Assert.Equal((3, 3), (ofTopics.Count, ofPosts.Count));
        Assert.InRange(views.Count, Topics, posts.Count - 1); // the others are duplicates
        var removals = node.Service<TopicDirectory>().Removals;
        Assert.All(views.Values, post => Assert.Equal(post.IsRemoved, removals.Covers(post.Id, post.StoredAuthor)));
        Assert.Equal(people[1..], views.Values.Where(post => post.IsRemoved).Select(post => post.StoredAuthor).Distinct().Order());

        Task<T> RunAsync<T>(Func<DbConnection, T> work) => database.RunAsync(work, TimeSpan.FromMinutes(1));

        async Task<IEnumerable<(Guid, Visibility)>> AskAsync(string query, Viewer viewer) =>
            (await RunAsync(c => c.Query<(byte[] Id, long Found)>(query, new { me = Ids.Bytes(viewer.Account ?? Guid.Empty) }))).Select(r =>
                (Ids.Of(r.Id), (Visibility)r.Found)
            );
    }

    private static IEnumerable<Viewer> ViewersOf(Guid[] people, SortedSet<Guid> channels)
    {
        // Every second channel, so that each is moderated by one of the two.
        foreach (var i in Enumerable.Range(0, 2))
        {
            var own = ModeratedChannels.Of([.. channels.Where((_, place) => place % 2 == i)]);
            yield return new(people[i], true, false) { Channels = own };
            yield return new(people[i], true, false) { Channels = own, OnlyPublished = true };
        }
        foreach (var viewer in people.SelectMany(p => new Viewer[] { new(p, false, false), new(p, true, false), new(p, true, true) }))
        {
            yield return viewer;
            yield return viewer with
            {
                OnlyPublished = true,
            };
            yield return viewer with
            {
                WithoutConversations = true,
            };
        }
        yield return Viewer.Guest;
        yield return Viewer.Staff;
    }

    /// <returns>The posts.</returns>
    private List<Guid> Generate(Guid[] people)
    {
        Guid[] channels = [.. ((string[])["", "", "members", "people", "moderators"]).Select(audience => Channel(audience, people[0]))];
        string[] reviews = ["", "", "wait:new", "rejected"];
        var posts = new List<Guid>();
        for (var i = 0; i < Topics; i++)
        {
            var topic = Insert("topic", Hex(OneOf([.. channels, Conversations.Channel])), Hex(OneOf(people)), "'Title'", Key());
            Decide(topic, "channel", [.. channels.Select(channel => $"{channel:N}"), $"{Conversations.Channel:N}", "nowhere"]);
            Decide(topic, "topic-audience", "", "members", "moderators", "of a later release");
            Decide(topic, "hidden", "", "1");
            Decide(topic, "waits", reviews);
            for (var rows = _random.Next(5); rows > 0; rows--)
                Insert("participant", Hex(topic), Hex(OneOf([.. people, Conversations.Moderators])), OneOf("1", "1", "0"), Hex(people[0]));
            for (var number = 0; number < 3; number++)
            {
                posts.Add(Insert("post", Hex(topic), Hex(OneOf(people)), "NULL", "'Text'", Key()));
                Decide(posts[^1], "waits", [.. reviews, "of a later release"]);
                if (_random.Next(4) == 0)
                {
                    Decide(Insert("report", Hex(posts[^1]), Hex(OneOf(people)), "'Rude'"), "handled", "", "1", "1");
                    Insert("participant", Hex(topic), Hex(Conversations.Moderators), "1", Hex(people[0]));
                }
                while (_random.Next(3) == 0)
                    Insert("post_revision", Hex(posts[^1]), Hex(people[0]), OneOf("'delete'", "'restore'", "'erase'"), "NULL", "''");
            }
            // What the last person has written until here is removed.
            if (i == Topics / 2)
                Decision(people[^1], "all-removed", $"{_ids.Next():N}");
            // The first person's removal is undone. That of the second ends with the next change of the ban.
            if (i == Topics / 10)
                foreach (var (property, value) in new[] { ("banned", "1"), ("all-removed", $"{Guid.AllBitsSet:N}") })
                    Array.ForEach(people[..2], person => Decision(person, property, value));
            if (i is Topics / 5 or Topics / 3)
            {
                Decision(people[0], "all-removed", "");
                Decision(people[1], "banned", "");
            }
        }
        return posts;
    }

    private Guid Channel(string audience, Guid named)
    {
        var channel = Insert("channel", Hex(named), $"'c{_inserts.Count}'", "'Title'");
        Decision(channel, "audience", audience);
        Decision(channel, NamedPeople.PropertyOf(named), $"{named:N}");
        return channel;
    }

    private void Decide(Guid subject, string property, params string[] values)
    {
        while (_random.Next(3) == 0)
            Decision(subject, property, OneOf(values));
    }

    private void Decision(Guid subject, string property, string value) =>
        Insert("decision", Hex(subject), $"'{property}'", $"'{value}'", Hex(subject), "''");

    private Guid Insert(string table, params string[] values)
    {
        var id = _ids.Next();
        _inserts.Add($"INSERT INTO {table} VALUES ({Hex(id)}, 7, {string.Join(", ", values)});");
        return id;
    }

    /// <summary>Some rows have the request key of an earlier one.</summary>
    private string Key() => _random.Next(4) == 0 ? $"0x{_random.Next(20):x64}" : "NULL";

    private T OneOf<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private static string Hex(Guid id) => $"0x{id:N}";
}
