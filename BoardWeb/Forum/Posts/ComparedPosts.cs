using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The latest text of a post, also of a deleted one. It is only compared, and never shown.</summary>
/// <param name="Review">The <see cref="Approval.Value"/> of the post or of the topic that it opens; null if it has none.</param>
/// <param name="FirstReview">Why it was held at first.</param>
internal sealed record ComparedPost(
    string Body,
    bool OpensTopic,
    string? Review,
    string? FirstReview,
    bool IsDeleted,
    bool IsRemoved,
    bool HasClosedAuthor
)
{
    /// <summary>Its words are not those that were reviewed.</summary>
    public bool IsEditedSinceReview { get; init; }

    public string Original { get; init; } = Body;

    /// <summary>The first edit of each person who has contributed to a shared post, the latest first.</summary>
    public IReadOnlyList<(Guid Id, Guid By, bool IsOpen)> Contributions { get; init; } = [];
}

/// <summary>Reads the latest posts of all places, whoever may see them.</summary>
internal static class ComparedPosts
{
    /// <summary>Oldest first.</summary>
    public static List<(Guid Id, Guid Topic, Guid Author)> Between(DbConnection connection, Guid first, Guid last, int limit)
    {
        var sql = $"SELECT id, topic_id, author_id FROM post WHERE id BETWEEN 0x{first:N} AND 0x{last:N} ORDER BY id DESC LIMIT {limit}";
        var rows = connection.QueryOnce<(byte[] Id, byte[] Topic, byte[] Author)>(sql);
        return [.. rows.Select(row => (Ids.Of(row.Id), Ids.Of(row.Topic), Ids.Of(row.Author))).Reverse()];
    }

    /// <summary>The lowest id above this one; null if there is none.</summary>
    public static Guid? FirstAfter(DbConnection connection, Guid id) =>
        connection.QueryOnce<byte[]>($"SELECT id FROM post WHERE id > 0x{id:N} ORDER BY id LIMIT 1") is [var next] ? Ids.Of(next) : null;

    /// <summary>Erased posts, and those that have moved away, are left out.</summary>
    public static Dictionary<Guid, ComparedPost> Read(DbConnection connection, DecisionReader decisions, Guid[] posts)
    {
        var sql = $"""
            SELECT p.id, IF({FirstPost.Is("p")}, p.topic_id, p.id) AS subject, LEFT(p.body, {PostRules.MaxBodyBytes}) AS body,
              ({Removal.Spares("p")}) AS is_spared, ({NameQueries.IsOpen("p.author_id")}) AS is_open
            FROM post p WHERE p.id IN ({string.Join(',', posts.Select(id => $"0x{id:N}"))}) AND {ValidId.Is("p.id")}
            """;
        var rows = connection.QueryOnce<(byte[] Id, byte[] Subject, string Body, bool IsSpared, bool IsOpen)>(sql);
        var states = PostRevisions.Of(connection, [.. posts], null);
        var reviews = decisions.History(connection, rows.Select(r => Ids.Of(r.Subject)), DecisionProperty.Review).ToLookup(d => d.Subject);
        var edits = PostEdits.Of(connection, [.. states.Values.Select(state => state.Edit?.Post).OfType<Guid>()]);
        var found = new Dictionary<Guid, ComparedPost>();
        foreach (var row in rows)
        {
            var (id, subject) = (Ids.Of(row.Id), Ids.Of(row.Subject));
            var state = states.GetValueOrDefault(id, PostState.AsWritten);
            if (state.Erasure is not null || state.Deleted is { IsMoveAway: true })
                continue;
            found[id] = new(
                state.Edit?.Body ?? row.Body,
                OpensTopic: subject != id,
                Review: reviews[subject].LastOrDefault()?.Value,
                FirstReview: reviews[subject].FirstOrDefault()?.Value,
                IsDeleted: state.Deleted is not null,
                IsRemoved: !row.IsSpared,
                HasClosedAuthor: !row.IsOpen
            )
            {
                IsEditedSinceReview = RowOrder.IsAfter(edits.SourceOf(state.Edit), reviews[subject].LastOrDefault()?.Id ?? Guid.Empty),
                Original = row.Body,
                Contributions = [.. edits.ContributionsTo(state.Edit?.Post ?? id)],
            };
        }
        return found;
    }
}
