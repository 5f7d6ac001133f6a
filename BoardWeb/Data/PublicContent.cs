using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Database;

namespace Connect.BoardWeb.Data;

/// <summary>SQL conditions for content that everybody can see. Columns must be constants, never input.</summary>
public static class PublicContent
{
    /// <summary>The topic is not hidden, not held for review and not removed.</summary>
    /// <param name="topic">A column with its id.</param>
    public static string Topic(string topic) =>
        $"{Without(topic, DecisionProperty.Hidden)} AND {Approved(topic)} AND {NotRemoved(topic, "topic")}";

    /// <summary>The post is not held for review and not removed. Its topic is not checked.</summary>
    /// <param name="post">The column with its id.</param>
    public static string Post(string post) => $"{Approved(post)} AND {NotRemoved(post)}";

    /// <summary>The post or topic is not held for review.</summary>
    /// <param name="subject">A column with its id.</param>
    public static string Approved(string subject) => Without(subject, DecisionProperty.Review);

    /// <summary>No <see cref="Removal"/> covers the row with this id.</summary>
    /// <param name="id">A column with its id.</param>
    public static string NotRemoved(string id, string table = "post") =>
        $"COALESCE((SELECT {Removal.Spares("written")} FROM {table} written WHERE written.id = {id}), 1) = 1";

    /// <summary>The post is not deleted, as in <c>PostState.Deleted</c>.</summary>
    /// <param name="post">A column with its id.</param>
    public static string NotDeleted(string post) =>
        $"""
            COALESCE((SELECT MAX(d.id) {Revisions(post, RevisionKind.Delete)}), '')
              <= COALESCE((SELECT MAX(d.id) {Revisions(post, RevisionKind.Restore)}), '')
              AND NOT EXISTS (SELECT 1 {Revisions(post, RevisionKind.Erase)})
            """;

    private static string Revisions(string post, string kind) =>
        $"FROM post_revision d WHERE d.post_id = {post} AND d.kind = '{kind}' AND {ValidId.Is("d.id")}";

    /// <summary>The latest value of the property is empty, or there is none.</summary>
    /// <remarks>
    /// The index hint is needed: otherwise both engines may scan all decisions by id for each post, which takes seconds with 40,000
    /// decisions.
    /// </remarks>
    internal static string Without(string subject, string property) =>
        $"""
            COALESCE((
              SELECT d.value FROM decision d FORCE INDEX (by_subject)
              WHERE d.subject_id = {subject} AND d.property = '{property}' AND {ValidId.Is("d.id")}
              ORDER BY d.id DESC LIMIT 1
            ), '') = ''
            """;
}
