using System.Globalization;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;
using Connect.Node.Database;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>Fills a node's server with years of discussion: one topic of <c>bigTopicPosts</c> posts, <see cref="LongTopicCount"/>
/// topics that together have a tenth of all posts, and the other posts in all other topics, most of them in recent ones. One post in a
/// hundred was held for review, one topic in fifty is locked, one reply in five answers a certain post, and some notify somebody. One seed
/// determines everything. The rows have an origin of their own with increasing ids, so the board notices them like rows of another
/// node.</summary>
public sealed class BigBoard(int topics, int posts, int bigTopicPosts)
{
    public const int Channels = 30;
    public const int Accounts = 200;

    /// <summary>With 2,000,000 posts, each of these topics has about 10,000.</summary>
    public const int LongTopicCount = 20;

    private const int Origin = 4_000_000;
    private const int PerTransaction = 5_000;

    /// <summary>The number of topics that get replies at the same time.</summary>
    private const int Busy = 2_000;

    private static readonly DateTimeOffset Begin = DateTimeOffset.UtcNow.AddDays(-3 * 365),
        End = DateTimeOffset.UtcNow.AddMinutes(-5);

    private readonly Random _random = new(20120601);
    private readonly Guid[] _accounts = new Guid[Accounts],
        _channels = new Guid[Channels],
        _topics = new Guid[topics],
        _latest = new Guid[topics];
    private long _made;

    public IReadOnlyList<Guid> Topics => _topics;

    public IReadOnlyList<Guid> LongTopics => _topics[1..(LongTopicCount + 1)];

    public IReadOnlyList<Guid> People => _accounts;

    /// <summary>Some posts from all parts of the big topic, in their order.</summary>
    public List<Guid> BigTopicSamples { get; } = [];

    /// <summary>A word that only the last post contains.</summary>
    public string LastWord => "zuletzt" + posts.ToString(CultureInfo.InvariantCulture);

    public static string SlugOf(int channel) => $"channel-{channel}";

    /// <exception cref="DatabaseUnavailableException">The server refused the rows.</exception>
    public async Task FillAsync(RingMember node, TextWriter progress, CancellationToken cancel)
    {
        using var database = node.OpenDatabase(driverSeconds: 60);
        await FillAsync(database, progress, cancel);
    }

    /// <exception cref="DatabaseUnavailableException">The server refused the rows.</exception>
    public async Task FillAsync(Database database, TextWriter progress, CancellationToken cancel)
    {
        for (var i = 0; i < Accounts; i++)
            _accounts[i] = NextId(0);
        for (var i = 0; i < Channels; i++)
            _channels[i] = NextId(0);
        await BulkRows.InsertAsync(
            database,
            "account (id, node, name, name_key)",
            _accounts.Select((id, i) => $"({Hex(id)},{Origin},'person{i}','person{i}')"),
            cancel
        );
        await BulkRows.InsertAsync(
            database,
            "channel (id, node, author_id, slug, title)",
            _channels.Select((id, i) => $"({Hex(id)},{Origin},{Hex(_accounts[0])},'{SlugOf(i)}','Channel {i}')"),
            cancel
        );
        var (topicRows, postRows, decisionRows, mentionRows) = (
            new List<string>(),
            new List<string>(),
            new List<string>(),
            new List<string>()
        );
        // Topics are opened at regular intervals. All other posts are replies.
        var (every, opened) = (posts / (double)topics, 0);
        for (var made = 0; made < posts; made++)
        {
            var opens = opened < topics && made >= opened * every;
            var id = NextId(made / (double)posts);
            var author = _accounts[_random.Next(Accounts)];
            if (opens)
                topicRows.Add(
                    $"({Hex(_topics[opened++] = NextId(made / (double)posts))},{Origin},{Hex(_channels[_random.Next(Channels)])},"
                        + $"{Hex(author)},'{Sentence(3 + _random.Next(8))}')"
                );
            var place = opens ? opened - 1 : PlaceOfReply(opened);
            var topic = _topics[place];
            if (place == 0 && _random.Next(bigTopicPosts / 500 + 1) == 0)
                BigTopicSamples.Add(id);
            var answers = !opens && _random.Next(5) == 0;
            postRows.Add(
                $"({Hex(id)},{Origin},{Hex(topic)},{Hex(author)},{(answers ? Hex(_latest[place]) : "NULL")},"
                    + $"'{Body()}{(made == posts - 1 ? " " + LastWord : "")}')"
            );
            _latest[place] = id;
            if (answers && _random.Next(10) == 0)
                mentionRows.Add(
                    $"({Hex(NextId(made / (double)posts))},{Origin},{Hex(id)},{Hex(id)},{Hex(topic)},"
                        + $"{Hex(_accounts[_random.Next(Accounts)])},{Hex(author)},'reply','')"
                );
            if (opens && _random.Next(50) == 0)
                decisionRows.Add(Decision(made, topic, "locked", "1", _accounts[0]));
            if (!opens && _random.Next(100) == 0)
                decisionRows.AddRange([Decision(made, id, "waits", "wait:new", author), Decision(made, id, "waits", "", _accounts[0])]);
            if (postRows.Count < PerTransaction && made < posts - 1)
                continue;
            await BulkRows.InsertAsync(
                database,
                "decision (id, node, subject_id, property, value, author_id, reason)",
                decisionRows,
                cancel
            );
            // Insert topics first: the board hides a topic without posts, but a post without a topic would be an error.
            await BulkRows.InsertAsync(database, "topic (id, node, channel_id, author_id, title)", topicRows, cancel);
            await BulkRows.InsertAsync(database, "post (id, node, topic_id, author_id, in_reply_to, body)", postRows, cancel);
            await BulkRows.InsertAsync(
                database,
                "mention (id, node, text_id, post_id, topic_id, account_id, author_id, kind, named)",
                mentionRows,
                cancel
            );
            decisionRows.Clear();
            topicRows.Clear();
            postRows.Clear();
            mentionRows.Clear();
            if ((made + 1) % (PerTransaction * 40) == 0)
                await progress.WriteLineAsync($"{made + 1:n0} posts", cancel);
        }
    }

    /// <param name="opened">The number of topics that exist.</param>
    /// <returns>The index of the topic that gets the next reply.</returns>
    private int PlaceOfReply(int opened)
    {
        var kind = _random.NextDouble() * (posts - topics);
        if (kind < bigTopicPosts)
            return 0;
        if (kind < bigTopicPosts + posts / 10)
            return Math.Min(opened - 1, 1 + _random.Next(LongTopicCount));
        return Math.Max(0, opened - 1 - (int)(Busy * Math.Pow(_random.NextDouble(), 3)));
    }

    private string Decision(int made, Guid subject, string property, string value, Guid by) =>
        $"({Hex(NextId(made / (double)posts))},{Origin},{Hex(subject)},'{property}','{value}',{Hex(by)},'')";

    /// <summary>Ids always increase, also if the time does not.</summary>
    private Guid NextId(double when)
    {
        var milliseconds = (Begin + when * (End - Begin)).ToUnixTimeMilliseconds() + _made / 4096;
        var counter = _made++ % 4096;
        return BulkRows.Id(milliseconds, counter, _random);
    }

    private string Body() => new GeneratedText(_random).Paragraphs(1 + _random.Next(3));

    private string Sentence(int words) => new GeneratedText(_random).Sentence(words);

    private static string Hex(Guid id) => $"x'{id:N}'";
}
