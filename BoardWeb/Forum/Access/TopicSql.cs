using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Access;

/// <summary><see cref="AccessRule.OfTopic(Viewer, Topics.TopicEntry, ChannelAudience)"/> in SQL, for lists that the database pages.
/// <see cref="ReadAccess.SqlAsync"/> creates it. If the reader has an account, the query needs it as <c>@me</c>.</summary>
/// <param name="closed">The channels that the reader cannot see.</param>
public sealed class TopicSql(Viewer viewer, IEnumerable<Guid> closed)
{
    private static readonly string WhileReported = $" AND {ReportedConversations.Counts("part")}";

    /// <summary>As <see cref="Topics.TopicTable.MergedHiddenFrom"/>.</summary>
    public Dictionary<Guid, bool> Merged { get; init; } = [];

    /// <summary>A condition: the reader gets at least this of the topic. False if it has not arrived.</summary>
    /// <param name="topic">A column with its id: a constant, never input.</param>
    /// <param name="hasPost">The query asks for a public post of the topic too. That saves reading all its deleted and moved posts for
    /// each row, to find out whether it is empty.</param>
    public string Is(Visibility least, string topic, bool hasPost = false) =>
        $"{Of(topic, hasPost || least != Visibility.Shown)} >= {(int)least}";

    /// <summary>A condition: the post has arrived, its topic is shown to the reader, and <paramref name="posts"/> admits it.</summary>
    /// <param name="post">A column with its id.</param>
    public string Shows(PostSql posts, string post) =>
        $"((SELECT 1 FROM {posts.From} WHERE {posts.Post}.id = {post} AND {posts.Condition} "
        + $"AND {Is(Visibility.Shown, $"{posts.Post}.topic_id")} LIMIT 1) IS NOT NULL)";

    /// <summary>The <see cref="Visibility"/> of a topic as a number. A duplicate gives no more than its earlier topic.</summary>
    /// <inheritdoc cref="Is"/>
    public string Of(string topic, bool hasPost = false) =>
        $"""
            COALESCE((
              SELECT MIN(IF({IsPresent},
                IF({IsHidden(hasPost)}, {(int)Visibility.Placeholder}, {(int)Visibility.Shown}), {(int)Visibility.Absent}))
              FROM topic asked LEFT JOIN topic twin FORCE INDEX (by_request) ON twin.request_key = asked.request_key
                  AND {ValidId.Is("twin.id")} AND (twin.id = asked.id OR NOT {Folding.HasEarlier("topic", "twin", "request_key")})
                STRAIGHT_JOIN topic seen ON seen.id = COALESCE(twin.id, asked.id)
              WHERE asked.id = {topic} AND {ValidId.Is("asked.id")}
            ), {(int)Visibility.Absent})
            """;

    /// <summary>A condition: the topic is in one of these channels now.</summary>
    /// <inheritdoc cref="Is"/>
    private static string IsIn(ModeratedChannels channels, string topic) =>
        $"((SELECT 1 FROM topic seen WHERE seen.id = {topic} AND {IsIn(channels)}) IS NOT NULL)";

    /// <summary>A condition: the moderators of these channels get a held post, a held topic or a report in the topic, as in <see
    /// cref="Topics.TopicEntry.ChannelOfHeld"/>.</summary>
    /// <param name="topic">A column with the id of the topic.</param>
    /// <param name="row">A column with the id of that row.</param>
    internal static string Handles(ModeratedChannels channels, string topic, string row) =>
        $"({IsIn(channels, topic)} AND NOT {IsPlacedAfter(topic, row)})";

    /// <summary>A condition: the decision moves its topic, or can open it. The first audience of a topic opens nothing.</summary>
    internal static string IsPlacing(string d) =>
        $"""
            ({d}.property = '{DecisionProperty.Channel}' OR {d}.property = '{DecisionProperty.TopicAudience}' AND EXISTS (
              SELECT 1 FROM decision former WHERE former.subject_id = {d}.subject_id AND former.property = {d}.property
                AND {RowOrder.IsAfter($"{d}.id", "former.id")}))
            """;

    internal static string IsPlacedAfter(string topic, string row) =>
        $"""
            EXISTS (SELECT 1 FROM decision placing FORCE INDEX (by_subject) WHERE placing.subject_id = {topic}
              AND {RowOrder.IsAfter("placing.id", row)} AND {ValidId.Is("placing.id")} AND {IsPlacing("placing")})
            """;

    private string HandlesHeld =>
        viewer.Channels.IsEmpty ? "FALSE" : $"({IsIn(viewer.Channels)} AND NOT {IsPlacedAfter("seen.id", "seen.id")})";

    private static string IsIn(ModeratedChannels channels) =>
        channels.IsEmpty ? "FALSE" : $"(seen.channel_id <> X'{Conversations.Channel:N}' AND {channels.Includes(Channel)})";

    private string IsPresent =>
        $"IF(seen.channel_id = X'{Conversations.Channel:N}', {TakesPart}, {IsInAudience} AND {IsInOpenChannel})"
        + (AccessRule.SeesRemoved(viewer) ? "" : $" AND {Removal.Spares("seen")} AND {IsApprovedForReader}");

    private string IsEmptyForReader =>
        $"seen.channel_id <> X'{Conversations.Channel:N}'{(viewer.Account is null ? "" : " AND seen.author_id <> @me")} "
        + $"AND {Topics.LatestPost.IsEmpty("seen.id")}{(viewer is { Account: not null, OnlyPublished: false } ? HasNoOwnPost : "")}";

    /// <summary>In an empty topic, it can only be held or rejected.</summary>
    private string HasNoOwnPost
    {
        get
        {
            var own = new PostSql(viewer, PostFacts.Review | PostFacts.Removal | PostFacts.Deletion, "mine");
            return $" AND (SELECT 1 FROM {own.From} WHERE mine.topic_id = seen.id AND mine.author_id = @me "
                + $"AND {own.Condition} LIMIT 1) IS NULL";
        }
    }

    private string IsApprovedForReader =>
        viewer is { Account: not null, OnlyPublished: false }
            ? $"(seen.author_id = @me OR {Decided(DecisionProperty.Review)} = '' OR {HandlesHeld})"
            : $"{Decided(DecisionProperty.Review)} = ''";

    private string IsInAudience =>
        viewer switch
        {
            { IsModerator: true } => "TRUE",
            { IsMember: true } => $"{Decided(DecisionProperty.TopicAudience)} IN ('', '{Audiences.NameOf(Audience.Everybody)}', "
                + $"'{Audiences.NameOf(Audience.Members)}')",
            _ => $"{Decided(DecisionProperty.TopicAudience)} IN ('', '{Audiences.NameOf(Audience.Everybody)}')",
        };

    private string IsInOpenChannel =>
        string.Join(',', closed.Order().Select(channel => $"X'{channel:N}'")) is { Length: > 0 } list
            ? $"{Channel} NOT IN ({list})"
            : "TRUE";

    /// <summary>The channel as in <see cref="DecisionProperty.ChannelOf"/>.</summary>
    private static string Channel => $"COALESCE(NULLIF({MovedTo}, X'{Conversations.Channel:N}'), seen.channel_id)";

    private static string MovedTo =>
        Folding.Decision("seen.id", DecisionProperty.Channel, "IF(LENGTH(d.value) IN (32, 36), UNHEX(REPLACE(d.value, '-', '')), NULL)");

    private string TakesPart =>
        $"""
            EXISTS (SELECT 1 FROM participant part WHERE part.topic_id = seen.id AND part.present
              AND part.account_id IN ({(viewer.Participant is null ? "NULL" : "@me")}, {AsModerator})
              AND {RowOrder.Participants.IsLatest("part")}{(viewer.IsModerator ? WhileReported : "")})
            """;

    private string AsModerator => viewer.IsModerator ? $"X'{Conversations.Moderators:N}'" : "NULL";

    private string IsHidden(bool hasPost)
    {
        var isDecided = $"{Decided(DecisionProperty.Hidden)} = '{DecisionProperty.Yes}'";
        var isHidden = WithMerged(hasPost ? isDecided : $"({isDecided} OR {IsEmptyForReader})");
        // The cheap condition comes first: finding out whether a topic is empty reads its posts.
        return viewer.IsModerator ? "FALSE" : $"NOT {IsIn(viewer.Channels)} AND {isHidden}";
    }

    private string WithMerged(string isHidden) =>
        Merged.Count == 0
            ? isHidden
            : $"CASE seen.id {string.Concat(Merged.Select(topic => $"WHEN X'{topic.Key:N}' THEN {topic.Value} "))}ELSE {isHidden} END";

    private static string Decided(string property) => Folding.Decided("seen.id", property);
}
