using System.Security.Cryptography;
using System.Text;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>The rows that only a board of <see cref="BoardSize.Lopsided"/> has. Each crowd is a fixed share of the accounts.</summary>
public sealed partial class BoardRows
{
    /// <summary>The numbers of two more people. One moderates <see cref="ModeratedChannel"/>, and the other has written two posts in
    /// fifteen.</summary>
    public const int ChannelModerator = 5,
        Heavy = 6;

    public const int ModeratedChannel = 1;

    /// <summary>The number of the topic that a tenth of all accounts follow.</summary>
    public const int FollowedTopic = 1;

    public const string FileName = "notes.txt";

    /// <summary>The post with this remainder of its number has a file.</summary>
    private const int PostsPerFile = 15,
        WithFile = 4;

    /// <summary>The newest topics begin with a poll, an event, and a post with many reactions.</summary>
    private const int CrowdedTopics = 3;

    private string File => IdAt("n", 0);

    private string IsSilent => $"n >= {size.Writers}";

    private string FileLink
    {
        get
        {
            var id = ((int[])[9, 14, 19, 24]).Aggregate($"LOWER(HEX({File}))", (text, at) => $"INSERT({text}, {at}, 0, '-')");
            return $"IF(n % {PostsPerFile} = {WithFile}, CONCAT('[{FileName}](/f/', {id}, '/{FileName})'), NULL)";
        }
    }

    /// <summary>The property and the value of a decision that gives an account or a group a right in a channel.</summary>
    private static string Naming(string prefix, string id)
    {
        var letters = Enumerable.Range(1, 13).Select(i => $"97 + ORD(SUBSTR(UNHEX(SHA2({id}, 256)), {i}, 1)) % 26");
        return $"CONCAT('{prefix}', CHAR({string.Join(", ", letters)} USING ascii)), CONCAT('+', LOWER(HEX({id})))";
    }

    /// <summary>The first channel has a third of all topics, and the crowded ones.</summary>
    private string LopsidedChannelOf(string topic) =>
        $"IF({topic} % 3 = 0 OR {topic} >= {size.Topics - CrowdedTopics}, 0, {topic} DIV 3 % {size.Channels})";

    private IEnumerable<string> Lopsided() => size.IsLopsided ? [.. Rights(), .. SilentPeople(), .. Crowds(), .. Files()] : [];

    /// <summary>Every second private channel is for the group.</summary>
    private IEnumerable<string> Rights()
    {
        var (admin, from, to) = (Person($"{Administrator}"), size.PublicChannels + 1, size.Channels);
        var moderator = Naming("mod-", Person($"{ChannelModerator}"));
        return
        [
            .. Insert(Decisions, New(), $"{Channel($"{ModeratedChannel}")}, {moderator}, {admin}, ''", to: 1),
            .. Insert(Decisions, New(), $"{Channel("n")}, 'audience', 'people', {admin}, ''", 2, from, to),
            .. Insert(Decisions, New(), $"{Channel("n")}, {Naming("reader-", Group)}, {admin}, ''", 2, from, to),
            .. ((string[])["group-visibility", "group-member-list", "group-mention"]).SelectMany(property =>
                Insert(Decisions, New(), $"{Group}, '{property}', 'members', {admin}, ''", to: 1)
            ),
        ];
    }

    /// <summary>Three accounts in five want mail. Some of those that never write are banned, and the last ones are closed.</summary>
    private IEnumerable<string> SilentPeople()
    {
        const string WantsMail = "n % 5 < 3";
        var (person, moderator, all) = (Person("n"), Person($"{Moderator}"), size.Accounts);
        var address = $"{person}, CONCAT('person', n, '@example.org'), 1";
        return
        [
            .. Insert("mail_address (id, node, account_id, address, confirmed)", New(), address, to: all, where: WantsMail),
            .. Insert("mail_choice (id, node, account_id, enabled, language)", New(), $"{person}, 1, ''", to: all, where: WantsMail),
            .. Insert(Decisions, New(), $"{person}, 'banned', '{end.AddYears(5):O}', {moderator}, 'spam'", 18, all / 10, all, IsSilent),
            .. Insert(Decisions, New(), $"{person}, 'erased', 'account', {person}, ''", 1, all - (all / 500), all, IsSilent),
        ];
    }

    private IEnumerable<string> Crowds()
    {
        const string Question = "Which day?";
        const string Polls = "poll (id, node, post_id, author_id, kind, question, choices, multiple, max_choices, closes_at, voters)";
        const string Events = "topic_event (id, node, post_id, author_id, state, starts_at, ends_at, all_day, time_zone, place)";
        var (poll, meeting, liked) = (OpeningOf(size.Topics - 1), OpeningOf(size.Topics - 2), OpeningOf(size.Topics - CrowdedTopics));
        var wording = $"{Post}, {Author}, 'open', '{Question}', 'Monday\\nFriday', 0, 0, 0, 0";
        var plan = $"{Post}, {Author}, 'planned', {end.AddYears(1).ToUnixTimeMilliseconds()}, 0, 0, '', 'Town hall'";
        return
        [
            .. Insert(Polls, New(), wording, from: poll, to: poll + 1),
            .. Crowd("vote (id, node, post_id, author_id, choices)", poll, $"IF(n % 3 = 0, '{IdOf("Monday")}', '{IdOf("Friday")}')", 10),
            .. Insert(Events, New(), plan, from: meeting, to: meeting + 1),
            .. Crowd("event_answer (id, node, post_id, author_id, answer)", meeting, "IF(n % 3 = 0, 'maybe', 'going')", 50),
            .. Crowd(Reactions, liked, "'like', 1", 20),
            .. Insert(Levels, New(), $"{Person("n")}, {TopicAt($"{FollowedTopic}")}, 'follow'", 10, Member, size.Accounts),
            .. Insert("topic_view (id, node, topic_id, views)", New(), $"{Topic}, 1 + n % 9", 10),
        ];

        int OpeningOf(int topic) => topic * size.PostsPerTopic;

        static string IdOf(string choice) =>
            Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"one\n{Question}\n{choice}")), 0, 16);

        // The people answer one millisecond after the other.
        IEnumerable<string> Crowd(string into, int post, string values, int every) =>
            Insert(
                into,
                Id($"{Begin + (post * _step)} + n", ++_kind),
                $"{IdAt($"{post}", 2)}, {Person("n")}, {values}",
                every,
                Member,
                size.Accounts
            );
    }

    private IEnumerable<string> Files()
    {
        const string Columns =
            "id, node, author_id, name, type, source_hash, content_id, size, width, height, shown_size, shown_width, shown_height";
        const string Uses = "file_use (id, node, file_id, topic_id, author_id)";
        const string Bytes = "CONCAT('Notes ', n)";
        const string Type = "text/plain; charset=utf-8";
        var content = New();
        var file = $"{Author}, '{FileName}', '{Type}', UNHEX(SHA2({Bytes}, 256)), {content}, LENGTH({Bytes}), 0, 0, 0, 0, 0";
        return
        [
            .. Each($"file ({Columns})", File, file),
            .. Each("file_part (id, node, content_id, number, bytes)", New(), $"{content}, 0, {Bytes}"),
            .. Each(Uses, $"CONCAT(LEFT({New()}, 8), RIGHT({File}, 8))", $"{File}, 0x{Guid.Empty:N}, {Author}"),
            .. Each(Uses, New(), $"{File}, {Topic}, {Author}"),
        ];

        IEnumerable<string> Each(string into, string id, string values) => Insert(into, id, values, PostsPerFile, WithFile);
    }
}
