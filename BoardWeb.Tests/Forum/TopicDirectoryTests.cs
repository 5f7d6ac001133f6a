using System.Data.Common;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using AngleSharp.Html.Parser;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>The order of a channel's topics.</summary>
public sealed class TopicDirectoryTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private static readonly Guid Channel = Guid.NewGuid(),
        OtherChannel = Guid.NewGuid();
    private readonly Uuid7 _ids = new(TimeProvider.System);

    [Fact]
    public void Topics_are_ordered_by_their_latest_post()
    {
        var table = new TopicTable();
        var topics = Enumerable.Range(0, 7).Select(_ => _ids.Next()).ToList();
        foreach (var topic in topics)
            table.Set(new(topic, Channel, topic, false, false, false));
        var post = _ids.Next();
        table.AddPost(topics[2], post);
        table.AddPost(topics[2], topics[3]); // an older post that arrives late
        table.AddPost(Guid.NewGuid(), _ids.Next());
        Assert.Equal([topics[2], topics[6], topics[5]], Recent(table, null, 3));
        Assert.Equal([topics[4], topics[3], topics[1]], Recent(table, topics[5], 3));
        Assert.Equal([topics[0]], Recent(table, topics[1], 3));
        table.Set(new(topics[5], Channel, topics[5], Pinned: true, false, false));
        table.Set(new(topics[4], Channel, topics[4], false, Hidden: true, false));
        table.Set(new(topics[3], OtherChannel, topics[3], false, false, false));
        table.Set(new(topics[1], Channel, topics[1], false, false, IsDuplicate: true));
        Assert.Equal([topics[2], topics[6], topics[0]], Recent(table, null, 9));
        Assert.Equal(
            [topics[2], topics[6], topics[4], topics[0]],
            table.Recent(Channel, new(null, false, IsModerator: true), null, 9).Select(p => p.Topic)
        );
        Assert.Equal(new(topics[2], post), table.Recent(Channel, Viewer.Guest, null, 1)[0]);
        Assert.Equal([topics[5]], table.Pinned(Channel, Viewer.Guest, 9).Select(p => p.Topic));
        Assert.Equal([topics[3]], table.Recent(OtherChannel, Viewer.Guest, null, 9).Select(p => p.Topic));
        Assert.Empty(table.Recent(Guid.NewGuid(), Viewer.Guest, null, 9));
        Assert.Equal(new TopicPlace(topics[2], post), table.LatestTopic(Channel, Viewer.Guest));
        table.Set(new(topics[2], Channel, post, false, Hidden: true, false));
        Assert.Equal(topics[6], table.LatestTopic(Channel, Viewer.Guest)?.Topic);
        var pinned = _ids.Next();
        table.AddPost(topics[5], pinned);
        Assert.Equal(new TopicPlace(topics[5], pinned), table.LatestTopic(Channel, Viewer.Guest));
        Assert.Null(table.LatestTopic(Guid.NewGuid(), Viewer.Guest));
    }

    [Theory]
    [InlineData(Audience.Everybody, Audience.Everybody, "guest waiting member moderator")]
    [InlineData(Audience.Everybody, Audience.Members, "member moderator")]
    [InlineData(Audience.Members, Audience.Everybody, "member moderator")]
    [InlineData(Audience.People, Audience.Everybody, "moderator")]
    [InlineData(Audience.Members, Audience.Moderators, "moderator")]
    [InlineData(Audience.Moderators, Audience.Members, "moderator")]
    public void A_topic_is_listed_only_for_those_who_can_see_both_the_topic_and_its_channel(
        Audience channel,
        Audience topic,
        string expected
    )
    {
        var (table, id, account) = (new TopicTable(), _ids.Next(), Guid.NewGuid());
        table.SetAudiences(new Dictionary<Guid, ChannelAudience> { [Channel] = new(channel) });
        table.Set(new(id, Channel, id, false, false, false, Audience: topic));
        var viewers = new Dictionary<string, Viewer>
        {
            ["guest"] = Viewer.Guest,
            ["waiting"] = new(account, false, false),
            ["member"] = new(account, true, false),
            ["moderator"] = new(account, true, true),
        };
        Assert.Equal(expected.Split(' '), viewers.Where(v => table.IsOpenTo(v.Value, id)).Select(v => v.Key));
        foreach (var viewer in viewers.Values)
        {
            var sees = table.IsOpenTo(viewer, id) ? 1 : 0;
            Assert.Equal(sees, table.Recent(viewer, null, 9).Count);
            Assert.Equal(sees, table.Recent(Channel, viewer, null, 9).Count);
            Assert.Equal(sees, table.Newest(Channel, viewer, null, 9).Count);
            Assert.Equal(sees, table.Places([id], viewer).Count);
            Assert.Equal(sees == 1, table.LatestTopic(Channel, viewer) is not null);
        }
        Assert.False(table.IsOpenTo(viewers["moderator"], _ids.Next())); // an unknown topic
    }

    [Fact]
    public void Private_conversations_are_only_in_the_lists_of_their_participants()
    {
        var (table, first, second, ann, ben) = (new TopicTable(), _ids.Next(), _ids.Next(), Guid.NewGuid(), Guid.NewGuid());
        Set(first, ann, ben);
        Set(second, ann, Conversations.Moderators);
        Assert.Equal([second, first], Of(new(ann, true, false)));
        Assert.Equal([first], Of(new(ben, true, false)));
        Assert.Equal([second, first], Of(new(ben, true, IsModerator: true)));
        Assert.Equal([second], Of(new(Guid.NewGuid(), true, IsModerator: true)));
        Assert.Empty(Of(Viewer.Guest));
        Assert.Empty(table.Recent(new(ann, true, true), null, 9));
        Assert.Empty(table.Recent(Conversations.Channel, new(ann, true, true), null, 9));
        table.AddPost(first, _ids.Next());
        Assert.Equal([first, second], Of(new(ann, true, false)));
        Set(first, ben);
        Assert.Equal([second], Of(new(ann, true, false)));

        void Set(Guid topic, params Guid[] people) =>
            table.Set(new(topic, Conversations.Channel, topic, false, false, false, People: people.ToHashSet()));

        IEnumerable<Guid> Of(Viewer viewer) => table.ConversationsOf(viewer, null, 9).Select(p => p.Topic);
    }

    [Theory, Trait("Run", "slow")]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task Two_topics_with_one_request_key_count_once_and_become_private_together_in_any_order_of_arrival(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        foreach (var earlierFirst in new[] { true, false })
        {
            var slug = await ChannelAsync(stage);
            var channel = await stage.SqlAsync(c => c.ExecuteScalar<byte[]>("SELECT id FROM channel WHERE slug = @slug", new { slug }));
            var (key, earlier, later) = (Guid.NewGuid().ToByteArray().Concat(new byte[16]).ToArray(), _ids.Next(), _ids.Next());
            foreach (var id in earlierFirst ? [earlier, later] : new[] { later, earlier })
            {
                await stage.SqlAsync(c =>
                    c.Execute(
                        "INSERT INTO topic (id,node,channel_id,author_id,title,request_key) "
                            + "VALUES (@id,@node,@channel,@channel,'Once',@key); "
                            + "INSERT INTO post (id,node,topic_id,author_id,body) VALUES (@post,@node,@id,@channel,'x')",
                        new
                        {
                            id = Uuid7.ToBytes(id),
                            post = Uuid7.ToBytes(_ids.Next()),
                            channel,
                            key,
                            node = id == earlier ? 4711 : 4712,
                        }
                    )
                );
                Assert.Single(await TopicsAsync(stage, slug));
            }
            Assert.Equal(earlier, Assert.Single(await TopicsAsync(stage, slug)));

            using var admin = stage.Admin(stage.B);
            var first = Uuid7.FromBytes(
                await stage.SqlAsync(c => c.QuerySingle<byte[]>($"SELECT id FROM post WHERE topic_id = 0x{later:N}"))
            );
            var reply = _ids.Next();
            await stage.SqlAsync(c => c.Execute($"INSERT INTO post VALUES (0x{reply:N}, 4712, 0x{later:N}, 0x{later:N}, NULL, 'x', NULL)"));
            Assert.Equal(earlier, (await admin.GetFromJsonAsync<JsonElement>($"/api/v1/posts/{first}")).GetProperty("topic").GetGuid());
            Assert.True(await GuestSeesReplyAsync());
            (await admin.PatchAsJsonAsync($"/api/v1/topics/{earlier}", new { audience = "members" })).EnsureSuccessStatusCode();
            Assert.False(await GuestSeesReplyAsync());

            async Task<bool> GuestSeesReplyAsync() =>
                await stage.B.Service<PostReader>().FindAsync(reply, Identity.Guest, default) is not null;
        }
    }

    [Theory, Trait("Run", "slow")]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task The_channel_list_shows_the_time_of_the_latest_visible_post_of_a_channel(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var admin = stage.Admin(stage.A);
        var (slug, to) = (await ChannelAsync(stage), await ChannelAsync(stage));
        Assert.Null(await NewestAsync(slug));
        var topic = await IdAsync($"/api/v1/channels/{slug}/topics", new { title = "Written in", body = "first" });
        var answer = At(await IdAsync($"/api/v1/topics/{topic}/posts", new { body = "second" }));
        await WaitForNewestAsync(slug, answer);
        (await admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { channel = to, allowMoreReaders = true })).EnsureSuccessStatusCode();
        await WaitForNewestAsync(slug, null);
        await WaitForNewestAsync(to, answer);
        (await admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { hidden = true })).EnsureSuccessStatusCode();
        await WaitForNewestAsync(to, null);

        Task WaitForNewestAsync(string of, DateTimeOffset? newest) =>
            Wait.UntilAsync(async () => await NewestAsync(of) == newest, $"the channel list says {newest} of {of}");

        async Task<Guid> IdAsync(string address, object body) =>
            (await (await admin.PostAsJsonAsync(address, body)).EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>())
                .GetProperty("id")
                .GetGuid();

        static DateTimeOffset? At(Guid id) => Uuid7.TimeOf(id);

        async Task<DateTimeOffset?> NewestAsync(string of)
        {
            var page = await new HtmlParser().ParseDocumentAsync(await admin.GetStringAsync("/channels"));
            return page.QuerySelector($"li:has(a[href='/c/{of}']) time")?.GetAttribute("datetime") is { } at
                ? DateTimeOffset.Parse(at, CultureInfo.InvariantCulture)
                : null;
        }
    }

    /// <summary>Other requests that read the directory at the same time must not delay a new topic.</summary>
    [Fact, Trait("Run", "slow")]
    public async Task A_page_shows_every_topic_that_was_created_before_the_request()
    {
        var slug = await ChannelAsync(mariaDb);
        using var admin = mariaDb.Admin(mariaDb.A);
        using var stop = new CancellationTokenSource();
        var others = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
                try
                {
                    await mariaDb.B.Service<TopicDirectory>().CurrentAsync(CancellationToken.None);
                }
                catch (Exception e) when (e is DatabaseUnavailableException or DbException)
                {
                    // The database server is busy.
                }
        });
        for (var i = 0; i < 30; i++)
        {
            var made = await (
                await admin.PostAsJsonAsync($"/api/v1/channels/{slug}/topics", new { title = $"Topic {i}", body = "x" })
            ).Content.ReadFromJsonAsync<JsonElement>();
            Assert.Equal(made.GetProperty("id").GetGuid(), (await TopicsAsync(mariaDb, slug))[0]);
        }
        await stop.CancelAsync();
        await others;
    }

    private static IEnumerable<Guid> Recent(TopicTable table, Guid? before, int limit) =>
        table.Recent(Channel, Viewer.Guest, before, limit).Select(p => p.Topic);

    private static async Task<string> ChannelAsync(StageOn stage)
    {
        using var admin = stage.Admin(stage.A);
        var slug = $"d-{Guid.NewGuid():N}"[..20];
        (await admin.PostAsJsonAsync("/api/v1/channels", new { slug, title = "Directory" })).EnsureSuccessStatusCode();
        return slug;
    }

    private static async Task<List<Guid>> TopicsAsync(StageOn stage, string slug)
    {
        using var admin = stage.Admin(stage.B);
        return
        [
            .. (await admin.GetFromJsonAsync<JsonElement>($"/api/v1/channels/{slug}/topics"))
                .GetProperty("items")
                .EnumerateArray()
                .Select(t => t.GetProperty("id").GetGuid()),
        ];
    }
}
