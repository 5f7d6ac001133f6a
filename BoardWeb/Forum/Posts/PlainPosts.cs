using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>
/// Reads posts about which <see cref="Access.AccessRule"/> has nothing to decide, as on most pages. It gives up if any of <see
/// cref="Access.PostFacts.Absence"/> may apply to a post, or to one that it replies to. Then only <see cref="Access.PostSql"/> can tell
/// who gets which. People and parts come from memory, so the caller must have waited for the feed. Revisions and reviews do not, because a
/// repair can bring a post together with its deletion before the feed hears of it.
/// </summary>
internal sealed class PlainPosts(Authors authors, TopicRenewal renewal, PostsWithParts attached)
{
    /// <summary>It has only the 16 bytes of the id for an approval without a reason.</summary>
    private const string Review = "CONCAT(d.id, d.value, d.reason)";

    private static readonly string Columns = $"""
        p.id, p.node, p.topic_id, p.author_id, p.in_reply_to, LEFT(p.body, {PostRules.MaxBodyBytes}), {PostRevisions.Exist("p.id")},
        {Folding.Decision("p.id", DecisionProperty.Review, Review)},
        p.request_key IS NOT NULL AND {Folding.HasEarlier("post", "p", "request_key")}
        """;

    /// <summary>The last column. With a parameter, the server looks for the review of the topic only once.</summary>
    private static readonly string OfTopic = Folding.Decision("?", DecisionProperty.Review, Review),
        OfTopics = Folding.Decision("p.topic_id", DecisionProperty.Review, Review);

    /// <param name="bound">Empty, or a condition on <c>p.id</c> with <c>@id</c>.</param>
    /// <returns>One more than fit on a page; null if it gives up.</returns>
    public List<PostRow>? OfPage(DbConnection connection, Guid topic, string bound, Guid id, bool backwards)
    {
        var (isAsWritten, knowsParts, seen) = (renewal.AsWritten(topic) is not null, attached.IsComplete, attached.Seen);
        var which = $"FORCE INDEX (by_topic) WHERE p.topic_id = ? {bound.Replace("@id", "?", StringComparison.Ordinal)}";
        var sql = Sql(knowsParts, isAsWritten ? "NULL" : OfTopic, which, $"{(backwards ? "DESC" : "ASC")} LIMIT {PostReader.PageSize + 1}");
        Guid[] ids = isAsWritten ? [topic] : [topic, topic];
        return WithPeople(connection, connection.QueryPrepared(sql, bound.Length == 0 ? ids : [.. ids, id], row => RowOf(row, seen)));
    }

    /// <returns>Null if it gives up.</returns>
    public List<PostRow>? Among(DbConnection connection, IReadOnlyCollection<Guid> ids) => WithPeople(connection, Read(connection, ids));

    /// <summary>Null if the post is not plain.</summary>
    private PostRow? RowOf(DbDataReader row, Watermarks seen)
    {
        var (own, ofTopic) = (row.GetValue(7), row.GetValue(10));
        if (own is not (DBNull or byte[] { Length: 16 }) || ofTopic is not (DBNull or byte[] { Length: 16 }) || row.GetInt64(8) != 0)
            return null;
        var (post, isChanged) = (row.IdAt(0), row.GetInt64(6) != 0);
        var parts = row.IsDBNull(9) ? attached.Of(post, row.GetInt64(1), seen) : row.GetInt64(9);
        return new(post, row.GetInt64(1), row.IdAt(2), row.IdAt(3), row.IdOrNullAt(4), row.GetString(5), isChanged, parts)
        {
            Review = ApprovalOf(own),
            TopicReview = ApprovalOf(ofTopic),
        };

        static Approval? ApprovalOf(object review) => review is byte[] id ? new(Ids.Of(id), Approval.Approved, "") : null;
    }

    private string Sql(bool knowsParts, string ofTopic, string which, string end = "") =>
        $"SELECT {Columns}, {(knowsParts ? "NULL" : attached.Parts.Bits())}, {ofTopic} "
        + $"FROM post p {which} AND {ValidId.Is("p.id")} ORDER BY p.id {end}";

    private List<PostRow?> Read(DbConnection connection, IReadOnlyCollection<Guid> ids)
    {
        if (ids.Count == 0)
            return [];
        var seen = attached.Seen;
        return connection.QueryAmong(Sql(attached.IsComplete, OfTopics, $"WHERE p.id IN {PreparedSql.List}"), ids, row => RowOf(row, seen));
    }

    private List<PostRow>? WithPeople(DbConnection connection, List<PostRow?> found)
    {
        if (found.Contains(null))
            return null;
        List<PostRow> rows = found!;
        var all = rows.ToDictionary(row => row.Id);
        foreach (var replied in Read(connection, [.. rows.Select(row => row.InReplyTo ?? row.Id).Where(id => !all.ContainsKey(id))]))
        {
            if (replied is null)
                return null;
            all[replied.Id] = replied;
        }
        var people = authors.Of(connection, all.Values.Select(row => row.AuthorId));
        if (all.Values.Any(row => people.GetValueOrDefault(row.AuthorId) is not { HadRemoval: false }))
            return null;
        foreach (var row in rows)
        {
            row.Author = people[row.AuthorId].Name;
            row.StaffRole = people[row.AuthorId].StaffRole;
            if (row.InReplyTo is { } id && all.TryGetValue(id, out var replied) && replied.Topic == row.Topic)
                row.Replied = (replied.AuthorId, people[replied.AuthorId].Name);
        }
        return rows;
    }
}
