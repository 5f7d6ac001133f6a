using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>How far somebody has read topics, and their notification levels.</summary>
[Trait("Run", "slow")]
public sealed class ReaderTopicsTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Marks_and_levels_do_not_depend_on_the_order_in_which_rows_arrive(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        var seed = Random.Shared.Next();
        var (random, ids) = (new Random(seed), new Uuid7(TimeProvider.System));
        var (account, channel) = (ids.Next(), ids.Next());
        var topics = Enumerable.Range(0, 5).Select(_ => new TopicInChannel(ids.Next(), channel)).ToList();
        var marks = Enumerable.Range(0, 30).Select(_ => (Subject: Subject(), UpTo: ids.Next())).ToArray();
        // An invalid row must not break the pages of its reader.
        string[] levels = [NotificationLevel.Follow, NotificationLevel.Normal, NotificationLevel.Mute, "joined", ""];
        var choices = Enumerable.Range(0, 30).Select(_ => (Id: ids.Next(), Topic: Subject(), Level: levels[random.Next(5)])).ToArray();
        topics.Add(new(ids.Next(), channel)); // without rows of its own
        random.Shuffle(marks);
        random.Shuffle(choices);
        await stage.SqlAsync(c =>
            c.Execute(
                "INSERT INTO read_mark (id,node,account_id,subject_id,up_to) VALUES (@id,4730,@account,@subject,@upTo)",
                marks.Select(m => new
                {
                    id = Uuid7.ToBytes(ids.Next()),
                    account = Uuid7.ToBytes(account),
                    subject = Uuid7.ToBytes(m.Subject),
                    upTo = Uuid7.ToBytes(m.UpTo),
                })
            )
            + c.Execute(
                "INSERT INTO attention (id,node,account_id,topic_id,level) VALUES (@id,4730,@account,@topic,@Level)",
                choices.Select(a => new
                {
                    id = Uuid7.ToBytes(a.Id),
                    account = Uuid7.ToBytes(account),
                    topic = Uuid7.ToBytes(a.Topic),
                    a.Level,
                })
            )
        );
        var found = await stage.B.Service<ReaderTopics>().OfAsync(account, topics, CancellationToken.None);
        foreach (var topic in topics)
        {
            var mark = marks.Where(m => m.Subject == topic.Topic || m.Subject == channel).Select(m => m.UpTo).Append(account).Max();
            var deciding = choices.Any(a => a.Topic == topic.Topic) ? topic.Topic : channel;
            var level = NotificationLevel.Of(choices.Where(a => a.Topic == deciding).Select(a => (a.Id, a.Level)));
            Assert.True(found[topic] == new ReaderTopic(mark, level), $"{found[topic]} instead of {mark}, {level}; seed {seed}");
        }

        Guid Subject() => random.Next(8) == 0 ? channel : topics[random.Next(topics.Count)].Topic;
    }

    [Fact]
    public async Task A_list_leads_a_new_member_back_to_their_place_in_an_older_topic()
    {
        using var ann = await Reader.NewAsync(mariaDb);
        var channel = await Reader.ChannelAsync(mariaDb);
        var topic = await ann.OpenAsync(channel);
        var (second, third) = (await ann.PostAsync(topic, "Second"), await ann.PostAsync(topic, "Third"));
        using var ben = await Reader.NewAsync(mariaDb);
        Assert.Equal("", await TargetAsync(".title"));

        await ben.CallAsync($"PUT topics/{topic}/read", new { upTo = second });
        Assert.Equal($"#p-{third}", await TargetAsync(".title"));
        Assert.Null(await ben.FirstUnreadAsync(topic));
        var news = await ann.PostAsync(topic, "News");
        Assert.Equal(($"#p-{third}", $"#p-{news}"), (await TargetAsync(".title"), await TargetAsync(".unread")));
        Assert.True(await ben.SeesAsync($"/t/{topic}", $"#read-on a[href$='#p-{third}']"));
        await ben.CallAsync($"PUT topics/{topic}/read", new { upTo = news });
        Assert.Equal("", await TargetAsync(".title"));

        async Task<string> TargetAsync(string link)
        {
            var page = await ben.Browser.GoAsync($"/c/{channel}");
            return new Uri(mariaDb.A.Url + page.QuerySelector($"#t-{topic} a{link}")!.GetAttribute("href")).Fragment;
        }
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task What_is_in_memory_equals_the_rows_after_each_step_of_a_random_history_on_two_nodes(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        var seed = Random.Shared.Next();
        var (random, ids, cancel) = (new Random(seed), new Uuid7(TimeProvider.System), TestContext.Current.CancellationToken);
        var (account, channel) = (ids.Next(), ids.Next());
        var topics = Enumerable.Range(0, 3).Select(_ => new TopicInChannel(ids.Next(), channel)).ToList();
        var posts = Enumerable.Range(0, 60).Select(_ => ids.Next()).ToList();
        var (marks, levels) = (new List<(Guid Subject, Guid UpTo)>(), new Dictionary<Guid, string>());
        for (var step = 0; step < 30; step++)
        {
            var topic = topics[random.Next(topics.Count)].Topic;
            var (table, value) = ("attention", (object)NotificationLevel.All[random.Next(3)]);
            if (random.Next(2) == 0)
            {
                topic = random.Next(5) == 0 ? channel : topic;
                marks.Add((topic, posts[step + random.Next(30)]));
                (table, value) = ("read_mark", Uuid7.ToBytes(marks[^1].UpTo));
            }
            else
            {
                levels[topic] = (string)value;
            }
            var row = new
            {
                id = Uuid7.ToBytes(ids.Next()),
                node = 4731 + random.Next(2),
                account = Uuid7.ToBytes(account),
                topic = Uuid7.ToBytes(topic),
                value,
            };
            await stage.SqlAsync(c => c.Execute($"INSERT INTO {table} VALUES (@id, @node, @account, @topic, @value)", row));

            foreach (var (place, found) in await stage.B.Service<ReaderTopics>().OfAsync(account, topics, cancel))
            {
                var mark = marks.Where(m => m.Subject == place.Topic || m.Subject == channel).Select(m => m.UpTo).Append(account).Max();
                var expected = new ReaderTopic(mark, levels.GetValueOrDefault(place.Topic, NotificationLevel.Normal));
                Assert.True(found == expected, $"step {step}: {found} instead of {expected}; seed {seed}");
            }
        }
    }
}
