using System.Data.Common;
using System.Runtime.CompilerServices;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Forum.Moves;

/// <summary>Reads <see cref="PostFamily"/>s. It checks no reader.</summary>
public static class PostFamilies
{
    /// <summary>The number of posts whose families are read within one deadline.</summary>
    private const int AtOnce = 200;

    /// <summary>How many copies in a row are followed. Each needs a query.</summary>
    private const int MaxMoves = 100;

    /// <summary>The decisions on a post, its topic or its channel that a family depends on.</summary>
    private static readonly string[] Properties =
    [
        DecisionProperty.Review,
        DecisionProperty.Hidden,
        DecisionProperty.Channel,
        DecisionProperty.TopicAudience,
        DecisionProperty.ChannelAudience,
    ];

    private const string IsLink = $"(r.kind = '{RevisionKind.Move}' OR r.kind = '{RevisionKind.Delete}' AND r.body <> '')";

    /// <summary>An SQL condition: the post in this column has been moved away. It can have returned.</summary>
    public static string WasMoved(string post) =>
        $"((SELECT 1 FROM post_revision m WHERE m.post_id = {post} AND m.kind = '{RevisionKind.Delete}' "
        + "AND m.body <> '' LIMIT 1) IS NOT NULL)";

    /// <summary>The families of these posts and of all their relatives, by id. Posts that have not arrived are left out.</summary>
    public static Dictionary<Guid, PostFamily> Of(DbConnection connection, IEnumerable<Guid> posts)
    {
        var (read, rows) = (new HashSet<Guid>(), new List<Revision>());
        var fresh = posts.Distinct().ToList();
        for (var moves = 0; moves <= MaxMoves && fresh.Count > 0; moves++)
        {
            read.UnionWith(fresh);
            var found = PostRevisions.All(connection, fresh);
            rows.AddRange(found);
            fresh = [.. found.SelectMany(LinkIn).Except(read)];
        }
        if (read.Count == 0)
            return [];
        var stored = Stored(connection, read, withTexts: rows.Exists(r => r.Kind == RevisionKind.Edit));
        var decisions = Decisions(connection, read.Concat(stored.Values.SelectMany(p => new[] { p.Topic, p.Channel })));
        var (revisions, channels) = (rows.ToLookup(r => r.Post), new ChannelRestrictions(decisions));
        return stored.Keys.ToDictionary(id => id, FamilyOf);

        // Links are followed only forwards, so that a family does not depend on which other posts are read.
        PostFamily FamilyOf(Guid id)
        {
            var (linked, open) = (new HashSet<Guid>(), new Queue<Guid>([id]));
            while (open.TryDequeue(out var post))
                foreach (var other in linked.Add(post) && IsRelated(post) ? revisions[post].SelectMany(LinkIn) : [])
                    open.Enqueue(other);
            List<Guid> related = [.. linked.Where(IsRelated).Order()];
            List<StoredPost> members = [.. related.Select(stored.GetValueOrDefault).OfType<StoredPost>()];
            var subjects = related.Union(members.Select(post => post.Topic));
            return new(
                id,
                linked,
                members,
                [.. RowOrder.LatestFirst(related.SelectMany(post => revisions[post]), r => r.Id).Reverse()],
                [.. RowOrder.LatestFirst(subjects.SelectMany(subject => decisions[subject]), d => d.Id).Reverse()],
                channels
            );

            // An import can link any posts. A move keeps the author and the conversation, so any other post counts as missing.
            bool IsRelated(Guid post) =>
                !stored.TryGetValue(post, out var row) || (row.Conversation == stored[id].Conversation && row.Author == stored[id].Author);
        }
    }

    /// <summary>What <see cref="OfMovedAsync"/> needs to find the families that can change with these rows.</summary>
    public static List<Guid> SubjectsOf(IEnumerable<RowChange> changes) =>
        [
            .. changes
                .Where(c =>
                    c.Table == CoreTables.PostRevision || (c.Table == CoreTables.Decision && Properties.Contains(c.TextIn("property")))
                )
                .Select(SubjectOf)
                .Distinct(),
        ];

    /// <summary>The families of those of these posts that were moved, of the moved posts in these topics, and of all their
    /// relatives.</summary>
    /// <param name="subjects">Posts and topics. The id of a channel's restriction stands for all posts that it could hold back.</param>
    public static async IAsyncEnumerable<IReadOnlyCollection<PostFamily>> OfMovedAsync(
        BoardDatabase database,
        IEnumerable<Guid> subjects,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        const string Sql = $"""
            SELECT r.post_id FROM post_revision r FORCE INDEX (by_post) WHERE r.post_id IN @ids AND {IsLink}
            UNION SELECT p.id FROM post p FORCE INDEX (by_topic) STRAIGHT_JOIN post_revision r FORCE INDEX (by_post) ON r.post_id = p.id
              WHERE p.topic_id IN @ids AND {IsLink}
            UNION SELECT r.post_id FROM post_revision r FORCE INDEX (PRIMARY) WHERE r.id > @since AND {IsLink}
            """;
        foreach (var some in subjects.Chunk(AtOnce))
        {
            var since = some.Min(id => ReadersMark.Of(id) is null ? Guid.AllBitsSet : ChannelRestrictions.FirstMoveOf(id));
            var parameters = new { ids = some.Select(Ids.Bytes), since = Ids.Bytes(since) };
            var moved = await database.ReadAsync(c => c.Query<byte[]>(Sql, parameters), cancel);
            foreach (var posts in moved.Select(Ids.Of).Chunk(AtOnce))
                yield return (await database.ReadAsync(c => Of(c, posts), cancel)).Values;
        }
    }

    /// <summary>The posts whose state can change with these rows although they are not about them, and some others.</summary>
    public static async Task<List<Guid>> RelativesAsync(BoardDatabase database, IEnumerable<RowChange> changes, CancellationToken cancel)
    {
        var posts = new List<Guid>();
        await foreach (var families in OfMovedAsync(database, SubjectsOf(changes), cancel))
            posts.AddRange(families.Select(family => family.Id));
        return posts;
    }

    /// <summary>The copies among the next posts that have revisions.</summary>
    /// <returns>Last is null at the end.</returns>
    public static (List<Guid> Copies, Guid? Last) CopiesAfter(DbConnection connection, Guid after, int limit)
    {
        var rows = connection
            .Query<(byte[] Post, bool IsCopy)>(
                $"""
                SELECT post_id, MAX(kind = '{RevisionKind.Move}') FROM post_revision FORCE INDEX (by_post)
                WHERE post_id > @after GROUP BY post_id ORDER BY post_id LIMIT {limit}
                """,
                new { after = Ids.Bytes(after) }
            )
            .AsList();
        return ([.. rows.Where(r => r.IsCopy).Select(r => Ids.Of(r.Post))], rows.Count < limit ? null : Ids.Of(rows[^1].Post));
    }

    private static Guid SubjectOf(RowChange change)
    {
        if (change.Table != CoreTables.Decision)
            return change.IdIn("post_id");
        // A decision that opens a channel has no mark, but it can arrive after a later move and end a claim on it. So it gets one here.
        return change.TextIn("property") == DecisionProperty.ChannelAudience
            ? new ReadersMark(Audience.Moderators).On(change.Id)
            : change.IdIn("subject_id");
    }

    private static IEnumerable<Guid> LinkIn(Revision revision) =>
        revision is { Kind: RevisionKind.Move or RevisionKind.Delete, Other: { } other } && !IdMarks.IsDerived(revision.Id) ? [other] : [];

    private static Dictionary<Guid, StoredPost> Stored(DbConnection connection, IEnumerable<Guid> posts, bool withTexts) =>
        connection
            .Query<(
                byte[] Id,
                byte[] Topic,
                byte[] Author,
                string Body,
                byte[]? Earlier,
                bool IsInDuplicate,
                byte[]? Channel,
                byte[]? Conversation
            )>(
                $"""
                SELECT p.id, p.topic_id, p.author_id, LEFT(p.body, {(withTexts ? PostRules.MaxBodyBytes : 0)}),
                  (SELECT MIN(e.id) FROM post e WHERE e.request_key = p.request_key AND e.id < p.id AND {ValidId.Is("e.id")}),
                  {Folding.HasEarlier("topic", "t", "request_key")}, t.channel_id,
                  IF(t.channel_id = X'{Conversations.Channel:N}',
                    COALESCE((SELECT MIN(o.id) FROM topic o WHERE o.request_key = t.request_key), t.id), NULL)
                FROM post p LEFT JOIN topic t ON t.id = p.topic_id WHERE p.id IN @posts AND {ValidId.Is("p.id")}
                """,
                new { posts = posts.Select(Ids.Bytes) }
            )
            .Select(p => new StoredPost(Ids.Of(p.Id), Ids.Of(p.Topic), Ids.Of(p.Author), p.Body, Ids.OrNull(p.Earlier), p.IsInDuplicate)
            {
                Channel = Ids.OrNull(p.Channel) ?? Guid.Empty,
                Conversation = Ids.OrNull(p.Conversation),
            })
            .ToDictionary(post => post.Id);

    /// <summary>Those on these subjects, and on the channels that they name.</summary>
    private static ILookup<Guid, Decision> Decisions(DbConnection connection, IEnumerable<Guid> subjects)
    {
        var (asked, found) = (new HashSet<Guid>(), new List<Decision>());
        while (subjects.Where(asked.Add).ToList() is { Count: > 0 } fresh)
        {
            found.AddRange(DecisionsOn(connection, fresh));
            subjects = found.Select(ChannelRestrictions.ChannelIn).OfType<Guid>();
        }
        return found.ToLookup(d => d.Subject);
    }

    /// <summary>They have no names of their authors.</summary>
    private static IEnumerable<Decision> DecisionsOn(DbConnection connection, List<Guid> subjects) =>
        connection
            .Query<(byte[] Id, byte[] Subject, string Property, string Value, byte[] By, string Reason, uint Node)>(
                $"""
                SELECT d.id, d.subject_id, d.property, d.value, d.author_id, d.reason, d.node FROM decision d FORCE INDEX (by_subject)
                WHERE d.subject_id IN @subjects AND d.property IN @Properties AND {ValidId.Is("d.id")}
                """,
                new { subjects = subjects.Select(Ids.Bytes), Properties }
            )
            .Select(d => new Decision(Ids.Of(d.Id), Ids.Of(d.Subject), d.Property, d.Value, Ids.Of(d.By), "", d.Reason)
            {
                IsImported = d.Node == ImportedRow.Origin,
            });
}
