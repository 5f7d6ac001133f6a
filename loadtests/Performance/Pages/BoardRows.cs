using System.Security.Cryptography;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>
/// The statements with which a server generates years of a board, with the numbers of a <see cref="BoardSize"/>. Each row is a function of
/// the number <c>n</c> of a post, so boards of one size differ only in their dates.
/// </summary>
/// <param name="end">The time of the last post.</param>
public sealed partial class BoardRows(BoardSize size, DateTimeOffset end)
{
    /// <summary>The server id in all rows.</summary>
    public const int Origin = 4_000_000;

    /// <summary>The topics after the first one that together have a tenth of all posts.</summary>
    public const int LongTopics = 20;

    /// <summary>The numbers of some people. The member has read a third of the topics, and the thorough one all. The follower follows a
    /// channel and the largest tag, and mutes a channel.</summary>
    public const int Administrator = 0,
        Member = 1,
        Thorough = 2,
        Moderator = 3,
        Follower = 4;

    /// <summary>Only the last post has this word.</summary>
    public const string LastWord = "zuletzt0";

    /// <summary>One post in 5 has this word in the channels of moderators, and one in 50 in the others.</summary>
    public const string StaffWord = "internal0";

    /// <summary>The rows of one statement, and of each temporary table.</summary>
    private const int AtOnce = 50_000;

    private const string Conversations = "0x000000000000700080006d6573736167";
    private const string Decisions = "decision (id, node, subject_id, property, value, author_id, reason)";
    private const string Posts = "post (id, node, topic_id, author_id, in_reply_to, body)";
    private const string Topics = "topic (id, node, channel_id, author_id, title)";
    private const string Reactions = "reaction (id, node, post_id, author_id, kind, given)";
    private const string Levels = "attention (id, node, account_id, topic_id, level)";
    private const string Marks = "read_mark (id, node, account_id, subject_id, up_to)";

    private readonly long _step = (long)TimeSpan.FromDays(size.Years * 365).TotalMilliseconds / size.Posts;

    /// <summary>Rows of one time differ in this part of their ids. Topics come before posts, and those before all others.</summary>
    private int _kind = 3;

    /// <summary>The number of topics that get replies at the same time.</summary>
    private int Busy => size.IsLopsided ? size.Topics / 10 : 2000;

    private int Numbers => Math.Min(AtOnce, size.Posts);

    private long Begin => end.ToUnixTimeMilliseconds() - (_step * size.Posts);

    /// <summary>The number of the topic of the post. Topics begin at regular intervals, and most replies are in recent ones.</summary>
    private string Place => size.HasEqualTopics ? $"GREATEST(0, {Opened} - n % {size.PostsPerTopic})" : UnequalPlace;

    private string UnequalPlace =>
        $"""
            CAST(CASE WHEN n % {size.PostsPerTopic} = 0 THEN {Opened} WHEN {Chance(1)} < {(int)(size.BigShare * 1e6)}e-6 THEN 0
              WHEN {Chance(1)} > 0.9 THEN LEAST({Opened}, 1 + {Pick(2, LongTopics)})
              ELSE {Opened} - FLOOR(LEAST({Opened}, {Busy}) * POW({Chance(2)}, 3)) END AS SIGNED)
            """;

    private string Opened => $"(n DIV {size.PostsPerTopic})";

    private string Post => IdAt("n", 2);

    private string Topic => TopicAt(Place);

    private string Author => size.IsLopsided ? $"IF({Chance(13)} < 2 / 15, {Person($"{Heavy}")}, {Somebody(3)})" : Somebody(3);

    private string Group => Id($"{Begin}", 3);

    /// <summary>They must run in one session, which may create temporary tables.</summary>
    public IEnumerable<string> Statements() =>
        [.. Texts(), .. People(), .. Discussion(), .. Moderation(), .. Private(), .. Reading(), .. Lopsided()];

    /// <summary>A number from 0 to 1. Each purpose has its own sequence.</summary>
    private static string Chance(int purpose) => $"(CRC32((n + 1) * {1_000_003 + (purpose * 7_919_771L)}) / 4294967296e0)";

    /// <param name="skew">With more than 1, low numbers are frequent.</param>
    private static string Pick(int purpose, int count, int skew = 1) => $"CAST(FLOOR({count} * POW({Chance(purpose)}, {skew})) AS SIGNED)";

    private static string Id(string milliseconds, int kind) =>
        $"UNHEX(CONCAT(LPAD(HEX({milliseconds}), 12, '0'), '7{kind:x3}80000000', LPAD(HEX(CRC32({milliseconds} + {kind})), 8, '0')))";

    private string Text(string table, int purpose) => $"(SELECT text FROM {table} WHERE i = CRC32(n * {purpose}999983) % {Numbers})";

    /// <summary>Posts are made of two of these paragraphs, so that words meet in ever new pairs.</summary>
    private IEnumerable<string> Texts()
    {
        var (text, numbers) = (new GeneratedText(new(20120601), size.HasEnglishTexts), Enumerable.Range(0, Numbers));
        yield return "CREATE TEMPORARY TABLE numbers (i INT PRIMARY KEY)";
        yield return $"INSERT INTO numbers VALUES {string.Join(',', numbers.Select(i => $"({i})"))}";
        (string Table, Func<int, string> Of)[] tables =
        [
            ("titles", i => $"'{text.Sentence(3 + (i % 8))}'"),
            ("beginnings", _ => $"'{text.Paragraphs(1)}'"),
            ("endings", i => i % 3 == 0 ? "NULL" : $"'{text.Paragraphs(i % 3)}'"),
        ];
        foreach (var (table, of) in tables)
        {
            yield return $"CREATE TEMPORARY TABLE {table} (i INT PRIMARY KEY, text VARCHAR(2000)) CHARSET utf8mb4";
            foreach (var some in numbers.Chunk(5000))
                yield return $"INSERT INTO {table} VALUES {string.Join(',', some.Select(i => $"({i},{of(i)})"))}";
        }
    }

    private IEnumerable<string> People()
    {
        var admin = Person($"{Administrator}");
        var (name, all) = ("CONCAT('person', n)", size.Accounts);
        return
        [
            .. Insert("account (id, node, name, name_key)", Person("n"), $"{name}, {name}", to: all),
            .. Insert(
                "channel (id, node, author_id, slug, title)",
                Channel("n"),
                $"{admin}, CONCAT('channel-', n), CONCAT('Channel ', n)",
                to: size.Channels
            ),
            .. Insert(
                Decisions,
                New(),
                $"{Channel("n")}, 'audience', IF(n = {size.PublicChannels}, 'members', 'moderators'), {admin}, ''",
                from: size.PublicChannels,
                to: size.Channels
            ),
            .. Insert(
                Decisions,
                New(),
                $"{Person("n")}, 'role', IF(n = 0, 'administrator', 'moderator'), {admin}, ''",
                Moderator,
                to: Moderator + 1
            ),
            // Every second writer has applied, and the last three still wait.
            .. Insert(Decisions, New(), $"{Person("n")}, 'role', 'reader', {Person("n")}, ''", 2, 10, size.Writers),
            .. Insert(Decisions, New(), $"{Person("n")}, 'role', 'member', {admin}, ''", 2, 10, size.Writers - 6),
            .. Insert(Decisions, Group, $"{Group}, 'group', 'Regulars', {admin}, ''", to: 1),
            .. Insert(
                "group_member (id, node, group_id, account_id, present, author_id)",
                New(),
                $"{Group}, {Person("n")}, 1, {admin}",
                size.IsLopsided ? 5 : 3,
                1,
                all
            ),
        ];
    }

    private IEnumerable<string> Discussion()
    {
        const string Revisions = "post_revision (id, node, post_id, author_id, kind, body, reason)";
        const string Tagged = "topic_tag (id, node, topic_id, author_id, name, given)";
        var (first, each) = (IdAt($"{Place} * {size.PostsPerTopic}", 2), size.PostsPerTopic);
        var staffWord = $"IF({Chance(12)} < IF({ChannelOf(Place)} > {size.PublicChannels}, 0.2, 0.02), '{StaffWord}', NULL)";
        var ending = size.HasShortTexts ? staffWord : Text("endings", 2);
        var body = $"CONCAT_WS('\\n\\n', {Text("beginnings", 1)}, {ending}{(size.IsLopsided ? $", {FileLink}" : "")})";
        var (edited, deleted, liked) = size.IsLopsided ? (20, 100, 3) : (25, 200, 7);
        var tag = size.IsLopsided ? $"n DIV {2 * each} % {size.Tags}" : Pick(6, size.Tags, skew: 3);
        return
        [
            .. Insert(Topics, IdAt("n", 1), $"{Channel(ChannelOf(Opened))}, {Author}, {Text("titles", 3)}", each),
            .. Insert(Posts, Post, $"{Topic}, {Author}, IF(n % 5 = 3 AND n % {each} > 0, {first}, NULL), {body}"),
            .. Insert(Posts, Post, $"{TopicAt("0")}, {Author}, NULL, '{LastWord}'", from: size.Posts, to: size.Posts + 1),
            .. Insert(Revisions, New(), $"{Post}, {Author}, 'edit', {Text("beginnings", 4)}, ''", edited, 2),
            .. Insert(Revisions, New(), $"{Post}, {Author}, 'delete', NULL, ''", deleted, 11),
            .. Insert(Reactions, New(), $"{Post}, {Somebody(4)}, 'like', 1", liked),
            .. Insert(
                "mention (id, node, text_id, post_id, topic_id, account_id, author_id, kind, named)",
                New(),
                $"{Post}, {Post}, {Topic}, {OftenMember(5)}, {Author}, 'reply', ''",
                25,
                3
            ),
            .. Insert(
                "accepted_answer (id, node, post_id, topic_id, question_id, author_id, accepted)",
                New(),
                $"{Post}, {Topic}, {first}, {Person($"{Moderator}")}, 1",
                200,
                9,
                where: $"{Place} > {LongTopics}"
            ),
            .. Insert(Tagged, New(), $"{Topic}, {Author}, CONCAT('tag', {tag}), 1", 2 * each),
            .. Insert(Tagged, New(), $"{Topic}, {Author}, CONCAT('tag', {Pick(7, size.Tags, skew: 3)}), 1", 2 * each),
        ];
    }

    /// <summary>The last five held posts and the last three reports still wait. On a lopsided board, five in six do.</summary>
    private IEnumerable<string> Moderation()
    {
        var (moderator, report) = (Person($"{Moderator}"), New());
        var (handled, reported) = (size.IsLopsided ? 6 : 1, size.PostsPerReport);
        return
        [
            .. Insert(Decisions, New(), $"{Topic}, 'locked', '1', {moderator}, ''", 50 * size.PostsPerTopic, 33 * size.PostsPerTopic),
            .. Insert(Decisions, New(), $"{Post}, 'waits', 'wait:new', {Author}, ''", 100, 7),
            .. Insert(Decisions, New(), $"{Post}, 'waits', '', {moderator}, ''", 100 * handled, 7, size.Posts - 500),
            .. Insert("report (id, node, post_id, author_id, reason)", report, $"{Post}, {Somebody(8)}, 'rude'", reported, 19),
            .. Insert(Decisions, New(), $"{report}, 'handled', '1', {moderator}, ''", reported * handled, 19, size.Posts - (3 * reported)),
        ];
    }

    /// <summary>Conversations of two people with three messages, and bookmarks.</summary>
    private IEnumerable<string> Private()
    {
        const string Participants = "participant (id, node, topic_id, account_id, present, author_id)";
        var (every, saved) = (size.PostsPerConversation, size.IsLopsided ? 25 : 100);
        var (topic, one, other) = (New(), OftenMember(9), Person($"10 + {Pick(10, size.Writers - 20)}"));
        return
        [
            .. Insert(Topics, topic, $"{Conversations}, {one}, {Text("titles", 5)}", every),
            .. new[] { one, other }.SelectMany(person => Insert(Participants, New(), $"{topic}, {person}, 1, {one}", every)),
            .. new[] { one, other, one }.SelectMany(
                (by, i) => Insert(Posts, New(), $"{topic}, {by}, NULL, {Text("beginnings", 6 + i)}", every)
            ),
            .. Insert("bookmark (id, node, account_id, post_id, saved)", New(), $"{OftenMember(11)}, {Post}, 1", saved, 1),
        ];
    }

    private IEnumerable<string> Reading()
    {
        var tag = $"0x000000746167{Convert.ToHexString(SHA256.HashData("tag0"u8), 0, 10)}";
        var follower = Person($"{Follower}");
        return
        [
            .. Insert(Marks, New(), $"{Author}, {Topic}, {Post}", 11),
            .. Insert(Levels, New(), $"{Author}, {Topic}, 'joined'", 23),
            .. Insert(Levels, New(), $"{Person($"{Member}")}, {Topic}, 'joined'", size.TopicsPerFollowed * size.PostsPerTopic),
            .. Insert(Levels, New(), $"{follower}, {tag}, 'follow'", to: 1),
            .. Insert(Levels, New(), $"{follower}, {Channel("n")}, IF(n = 0, 'follow', 'mute')", to: 2),
            ReadToTheEnd(Member, every: 3),
            ReadToTheEnd(Thorough, every: 1),
        ];

        string ReadToTheEnd(int person, int every) =>
            $"""
                INSERT INTO {Marks}
                SELECT CONCAT(LEFT(latest, 6), 0x7{++_kind:x3}, RIGHT(latest, 8)), {Origin}, {Person($"{person}")}, topic_id, latest
                FROM (SELECT topic_id, MAX(id) AS latest, ROW_NUMBER() OVER (ORDER BY topic_id) AS n FROM post GROUP BY topic_id) t
                WHERE n % {every} = 0
                """;
    }

    /// <summary>One row for some numbers <c>n</c>.</summary>
    /// <param name="values">The columns after the id and the node.</param>
    /// <param name="to">The first number that is too high; null for the number of posts.</param>
    private IEnumerable<string> Insert(
        string into,
        string id,
        string values,
        int every = 1,
        int from = 0,
        int? to = null,
        string where = "TRUE"
    )
    {
        for (long start = from, stop = to ?? size.Posts; start < stop; start += (long)AtOnce * every)
            yield return $"""
                INSERT INTO {into} SELECT {id}, {Origin}, {values}
                FROM (SELECT {start} + i * {every} AS n FROM numbers WHERE i < {(stop - start + every - 1) / every}) x WHERE {where}
                """;
    }

    private string IdAt(string post, int kind) => Id($"{Begin} + ({post}) * {_step}", kind);

    /// <summary>The id of a further row with the time of the post.</summary>
    private string New() => IdAt("n", ++_kind);

    private string TopicAt(string number) => IdAt($"{number} * {size.PostsPerTopic}", 1);

    private string ChannelOf(string topic) => size.IsLopsided ? LopsidedChannelOf(topic) : $"{topic} % {size.Channels}";

    private string Channel(string number) => Id($"{Begin - size.Channels} + ({number})", 1);

    private string Person(string number) => Id($"{Begin - size.Channels - size.Accounts} + ({number})", 0);

    /// <summary>A few people do most of everything.</summary>
    private string Somebody(int purpose) => Person(Pick(purpose, size.Writers, skew: 3));

    private string OftenMember(int purpose) =>
        $"IF({Chance(purpose + 20)} < {size.MemberPercent}e-2, {Person($"{Member}")}, {Somebody(purpose)})";
}
