using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>What a <see cref="TopicTable"/> knows of channels. Those with default values can be left out.</summary>
internal sealed record ChannelEntries(
    Dictionary<Guid, ChannelAudience> Audiences,
    Dictionary<Guid, Guid> Parents,
    Dictionary<Guid, ChannelAudience> Moderators
);

/// <summary>What <see cref="TopicEntryReader"/> has read.</summary>
/// <param name="Channels">They are read last and set first, so that a topic in a new private channel is never public.</param>
internal sealed record TopicEntries(List<TopicEntry> Topics, ChannelEntries Channels)
{
    /// <summary>Replaces the topics that were asked for. Returns those that can have changed.</summary>
    public List<Guid> Replace(IEnumerable<Guid> asked, TopicTable table)
    {
        List<Guid> gone = [.. asked.Except(Topics.Select(t => t.Id)).Where(table.Contains)];
        table.SetChannels(Channels);
        Topics.ForEach(table.Set);
        gone.ForEach(table.Remove);
        return [.. Topics.Select(t => t.Id), .. gone];
    }
}

/// <summary>Reads the current state of topics for a <see cref="TopicTable"/>. Topics that have not arrived are left out.</summary>
internal sealed class TopicEntryReader(GroupTable groups, RowDates dates)
{
    /// <summary>The decisions that a <see cref="TopicEntry"/> depends on.</summary>
    public static readonly string[] Properties =
    [
        DecisionProperty.Channel,
        DecisionProperty.Pinned,
        DecisionProperty.Hidden,
        DecisionProperty.Review,
        DecisionProperty.TopicAudience,
        DecisionProperty.Title,
    ];

    public List<TopicEntry> Of(DbConnection connection, IEnumerable<Guid> topics) =>
        Read(connection, "IN @topics", new(new { topics = topics.Select(Ids.Bytes).ToList() }));

    /// <summary>All topics from <paramref name="first"/> to <paramref name="last"/>. This is faster than a list of their ids.</summary>
    public List<TopicEntry> Between(DbConnection connection, Guid first, Guid last) =>
        Read(connection, "BETWEEN @first AND @last", new(new { first = Ids.Bytes(first), last = Ids.Bytes(last) }));

    /// <summary>Those of these topics that are <see cref="TopicEntry.IsRemoved"/>.</summary>
    public static List<Guid> RemovedAmong(DbConnection connection, IEnumerable<Guid> topics) =>
        connection
            .QueryOnce<byte[]>(
                $"SELECT t.id FROM topic t WHERE t.id IN ({string.Join(',', topics.Select(id => $"0x{id:N}"))}) "
                    + $"AND NOT {Removal.Spares("t")}"
            )
            .ConvertAll(Ids.Of);

    public ChannelEntries ReadChannels(DbConnection connection)
    {
        var rows = connection
            .Query<(byte[] Channel, string Property, string Value, bool HasParent)>(
                $"""
                SELECT d.subject_id, d.property, d.value, d.property = '{DecisionProperty.ChannelAudience}'
                  AND d.value LIKE '%{ChannelRules.In}%'
                  AND EXISTS (SELECT 1 FROM channel c WHERE c.id = UNHEX(RIGHT(d.value, 32)) AND {ValidId.Is("c.id")})
                FROM decision d
                WHERE (d.property IN ('{DecisionProperty.ChannelAudience}', '{DecisionProperty.Deleted}')
                  OR d.property LIKE '{NamedPeople.Prefix}%' OR d.property LIKE '{NamedPeople.OfModerators}%') AND d.value <> ''
                  AND {RowOrder.Decisions.IsLatest("d")}
                """
            )
            .ToList();
        var rules = rows.GroupBy(d => Ids.Of(d.Channel), d => (d.Property, d.Value)).ToDictionary(g => g.Key, ChannelRules.Of);
        var parents = rows.Where(d => d.HasParent).Select(d => ChannelRules.Parse(d.Value).Parent).ToHashSet();
        return new(
            rules.ToDictionary(channel => channel.Key, channel => channel.Value.ReadersWith(RulesOf, groups)),
            // As ChannelView.Parent.
            rules
                .Where(channel => channel.Value.Parent is { } parent && RulesOf(parent) is { Parent: null })
                .ToDictionary(channel => channel.Key, channel => channel.Value.Parent!.Value),
            rules
                .Where(channel => channel.Value.Moderators.Count > 0)
                .ToDictionary(channel => channel.Key, channel => new ChannelAudience(Audience.People, [channel.Value.Moderators], groups))
        );

        ChannelRules? RulesOf(Guid parent) => parents.Contains(parent) ? rules.GetValueOrDefault(parent, ChannelRules.Open) : null;
    }

    /// <param name="isWanted">The SQL that follows the id of a topic in a condition.</param>
    private List<TopicEntry> Read(DbConnection connection, string isWanted, DynamicParameters parameters)
    {
        parameters.AddDynamicParams(new { Properties });
        var rows = connection
            .Query<(
                byte[] Id,
                byte[] Channel,
                byte[] Author,
                byte[]? Latest,
                byte[]? Earlier,
                byte[]? First,
                bool IsRemoved,
                string Title,
                uint Origin,
                bool IsAsWritten
            )>(
                $"""
                SELECT t.id, t.channel_id, t.author_id, {LatestPost.Sql},
                  (SELECT MIN(e.id) FROM topic e WHERE e.request_key = t.request_key AND e.id < t.id AND {ValidId.Is("e.id")}),
                  IF({Folding.HasEarlier("topic", "t", "request_key")}, (SELECT MIN(f.id) FROM post f WHERE f.topic_id = t.id), NULL),
                  removed.id IS NOT NULL, t.title, t.node, (SELECT 1 FROM decision d WHERE d.subject_id = t.id LIMIT 1) IS NULL
                FROM topic t {Removal.Join("removed", "t")} WHERE t.id {isWanted} AND {ValidId.Is("t.id")}
                """,
                parameters
            )
            .ToList();
        // After the topics, so that one that has just arrived is never read without its audience.
        var decisions = connection.Query<(byte[] Topic, string Property, string Value, bool IsDerived, byte[]? Placing)>(
            $"""
            SELECT d.subject_id, d.property, d.value, {IdMarks.IsDerived("d.id")}, IF({TopicSql.IsPlacing("d")}, d.id, NULL)
            FROM decision d FORCE INDEX (by_subject)
            WHERE d.subject_id {isWanted} AND d.property IN @Properties
              AND {RowOrder.Decisions.IsLatest("d")}
            """,
            parameters
        );
        var decided = decisions.ToDictionary(d => (Ids.Of(d.Topic), d.Property), d => d.Value);
        var placings = decisions.Where(d => d.Placing is not null).ToLookup(d => Ids.Of(d.Topic), d => Ids.Of(d.Placing!));
        var ofMerges = decisions.Where(d => d is { Property: DecisionProperty.Hidden, IsDerived: true });
        var merges = MergedTopic.Read(connection, ofMerges.ToDictionary(d => Ids.Of(d.Topic), d => d.Value == DecisionProperty.Yes));
        var people = Participants(connection, [.. rows.Where(r => Ids.Of(r.Channel) == Conversations.Channel).Select(r => r.Id)]);
        var latest = LatestPost.Of(connection, rows.Where(r => r.Latest is not null).Select(r => (Ids.Of(r.Id), r.Latest!)), dates);
        List<Guid> empty = [.. latest.Where(topic => topic.Value.Id == topic.Key).Select(topic => topic.Key)];
        var waiting = empty.Count == 0 ? null : MergedTopic.WaitingIn(connection, empty);
        var found = new List<TopicEntry>(rows.Count);
        foreach (var row in rows)
        {
            var id = Ids.Of(row.Id);
            var channel = DecisionProperty.ChannelOf(decided.GetValueOrDefault((id, DecisionProperty.Channel)), Ids.Of(row.Channel));
            var (post, merge) = (latest.GetValueOrDefault(id), merges.GetValueOrDefault(id));
            var held = merge?.Waiting ?? [.. waiting?[id] ?? []];
            found.Add(
                new(
                    id,
                    channel,
                    post?.Id,
                    Is(id, DecisionProperty.Pinned),
                    merge?.IsHidden(hasPublicPost: post is not null && post.Id != id) ?? Is(id, DecisionProperty.Hidden),
                    row.Earlier is not null,
                    string.IsNullOrEmpty(decided.GetValueOrDefault((id, DecisionProperty.Review))) ? null : Ids.Of(row.Author),
                    Audiences.Of(decided.GetValueOrDefault((id, DecisionProperty.TopicAudience))),
                    channel == Conversations.Channel ? people[id].ToHashSet() : null
                )
                {
                    Repeats = row.Earlier is null ? null : (Ids.Of(row.Earlier), Ids.OrNull(row.First)),
                    IsRemoved = row.IsRemoved,
                    Origin = row.Origin,
                    IsAsWritten = row.IsAsWritten,
                    IsEmpty = post?.Id == id,
                    Title = decided.GetValueOrDefault((id, DecisionProperty.Title)) is { Length: > 0 } renamed ? renamed : row.Title,
                    Author = Ids.Of(row.Author),
                    LatestAuthor = post?.Author ?? Guid.Empty,
                    Skipped = held.Count == 0 ? post?.Skipped ?? [] : [.. post?.Skipped ?? [], .. held.Select(p => p.Author)],
                    Waiting = held.Count == 0 ? [] : [.. held.Where(p => !p.IsRemoved).Select(p => p.Author)],
                    Merge = merge,
                    PlacedAt = RowOrder.Latest(placings[id], placing => placing),
                }
            );
        }
        // A topic from the other side of a partition can be earlier than its duplicates here.
        var duplicates = connection
            .Query<byte[]>(
                $"""
                SELECT l.id
                FROM topic t STRAIGHT_JOIN topic l ON l.request_key = t.request_key AND l.id > t.id
                WHERE t.id {isWanted} AND {ValidId.Is("t.id")}
                """,
                parameters
            )
            .Select(Ids.Of)
            .Except(found.Select(t => t.Id))
            .ToList();
        if (duplicates.Count > 0)
            found.AddRange(Of(connection, duplicates));
        return found;

        bool Is(Guid topic, string property) => decided.GetValueOrDefault((topic, property)) == DecisionProperty.Yes;
    }

    /// <summary>The accounts that take part in these private conversations.</summary>
    private static ILookup<Guid, Guid> Participants(DbConnection connection, IReadOnlyCollection<byte[]> topics) =>
        (
            topics.Count == 0
                ? []
                : connection.Query<(byte[] Topic, byte[] Account)>(
                    $"""
                    SELECT p.topic_id, p.account_id FROM participant p WHERE p.topic_id IN @topics AND p.present
                      AND {RowOrder.Participants.IsLatest("p")} AND {ReportedConversations.Counts("p")}
                    """,
                    new { topics }
                )
        ).ToLookup(p => Ids.Of(p.Topic), p => Ids.Of(p.Account));
}
