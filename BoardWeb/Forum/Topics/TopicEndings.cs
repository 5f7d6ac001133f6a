using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>The latest public post of a topic that is not by the topic's author. The accounts are the stored ones.</summary>
/// <param name="Post">The empty id if nobody else has written.</param>
public sealed record LastReply(Guid Topic, Guid TopicAuthor, Guid Post, Guid Author);

/// <summary>A post that is public unless it <paramref name="IsRemoved"/>.</summary>
/// <param name="IsImported">An import has brought it, and nobody has moved it since.</param>
public sealed record LatePost(Guid Id, Guid Author, bool IsRemoved, bool IsImported);

/// <summary>Reads who wrote at the end of topics. It checks no reader, and the earlier posts of a topic cost nothing.</summary>
public static class TopicEndings
{
    /// <summary>The maximum number of topics in one call.</summary>
    public const int AtOnce = 500;

    private const int IdBytes = 16;

    private static readonly PostSql Posts = PostSql.Public;

    /// <summary>The topics that are in these channels, or once were.</summary>
    /// <param name="channels">At least one.</param>
    public static List<Guid> EverIn(DbConnection connection, IReadOnlyCollection<Guid> channels) =>
        connection
            .QueryOnce<byte[]>(
                $"""
                SELECT id FROM topic WHERE channel_id IN ({ListOf(channels)})
                UNION SELECT subject_id FROM decision
                WHERE property = '{DecisionProperty.Channel}' AND UNHEX(REPLACE(value, '-', '')) IN ({ListOf(channels)})
                """
            )
            .ConvertAll(Ids.Of);

    /// <summary>Merged accounts are one author. Topics that have not arrived are left out.</summary>
    /// <param name="topics">At least one.</param>
    public static List<LastReply> LastReplies(DbConnection connection, IEnumerable<Guid> topics, MergedAccounts merged) =>
        LastNotBy(connection, topics, "t.author_id")
            .ConvertAll(reply =>
                merged.Resolve(reply.TopicAuthor) is var person && person == merged.Resolve(reply.Author)
                    ? LastNotBy(connection, [reply.Topic], ListOf(merged.WithParts(person))).FirstOrDefault(reply)
                    : reply
            );

    /// <summary>By topic, its posts after an id, oldest first.</summary>
    public static ILookup<Guid, LatePost> PostsAfter(DbConnection connection, IEnumerable<(Guid Topic, Guid After)> topics)
    {
        var ranges = topics.Select(each => $"p.topic_id = 0x{each.Topic:N} AND {RowOrder.IsAfter("p.id", $"0x{each.After:N}")}");
        return connection
            .QueryOnce<(byte[] Topic, byte[] Id, byte[] Author, bool IsRemoved, bool IsImported)>(
                $"""
                SELECT p.topic_id, p.id, p.author_id, {Posts.Removal}.id IS NOT NULL,
                  p.node = {ImportedRow.Origin} AND (SELECT 1 FROM post_revision moved FORCE INDEX (by_post) WHERE moved.post_id = p.id
                    AND moved.kind = '{RevisionKind.Move}' AND moved.node <> {ImportedRow.Origin} LIMIT 1) IS NULL
                FROM post p FORCE INDEX (by_topic) {Posts.Joins}
                WHERE ({string.Join(" OR ", ranges.DefaultIfEmpty("FALSE"))}) AND {Posts.Without(PostFacts.Removal).Condition}
                """
            )
            .OrderBy(row => Ids.Of(row.Id))
            .ToLookup(row => Ids.Of(row.Topic), row => new LatePost(Ids.Of(row.Id), Ids.Of(row.Author), row.IsRemoved, row.IsImported));
    }

    /// <param name="authors">SQL for the accounts whose posts are skipped.</param>
    private static List<LastReply> LastNotBy(DbConnection connection, IEnumerable<Guid> topics, string authors) =>
        connection
            .QueryOnce<(byte[] Topic, byte[] Author, byte[]? Reply)>(
                $"""
                SELECT t.id, t.author_id, (SELECT CONCAT(p.id, p.author_id) FROM post p FORCE INDEX (by_topic) {Posts.Joins}
                  WHERE p.topic_id = t.id AND p.author_id NOT IN ({authors}) AND {Posts.Condition}
                  ORDER BY p.topic_id DESC, p.id DESC LIMIT 1)
                FROM topic t WHERE t.id IN ({ListOf(topics)}) AND {ValidId.Is("t.id")}
                """
            )
            .ConvertAll(row =>
                row.Reply is { } reply
                    ? new LastReply(Ids.Of(row.Topic), Ids.Of(row.Author), Ids.Of(reply[..IdBytes]), Ids.Of(reply[IdBytes..]))
                    : new LastReply(Ids.Of(row.Topic), Ids.Of(row.Author), Guid.Empty, Guid.Empty)
            );

    private static string ListOf(IEnumerable<Guid> ids) => string.Join(',', ids.Select(id => $"0x{id:N}"));
}
