using System.Buffers.Binary;
using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Answers;

/// <summary>What the rows say about the answer of one topic.</summary>
/// <param name="Question">Its first post.</param>
/// <param name="Chosen">The accepted post, also while it is deleted, held or moved away; null if there is none.</param>
/// <param name="IsShown">All readers of the topic can read that post.</param>
/// <param name="Latest">The id of the latest row.</param>
/// <param name="Marked">The posts that are or were accepted.</param>
public sealed record TopicAnswer(Guid Question, Guid? Chosen, bool IsShown, Guid Latest, IReadOnlyList<Guid> Marked)
{
    public static readonly TopicAnswer None = new(Guid.Empty, null, false, Guid.Empty, []);

    public Guid? Shown => IsShown ? Chosen : null;

    /// <summary>When the latest choice was made in this topic; null if it came with a move.</summary>
    public DateTimeOffset? ChosenAt { get; init; }
}

/// <summary>
/// Accepting and taking back both insert a row, and the latest one of a topic counts, also after a partition. A moved post takes its row
/// along. In another topic the row counts only if the question has moved too, and begins that topic.
/// </summary>
public static class AnswerTable
{
    public static readonly Table Declaration = new()
    {
        Name = "accepted_answer",
        Step = 16,
        Columns = [Column.Id("post_id"), Column.Id("topic_id"), Column.Id("question_id"), Column.Id("author_id"), Column.Flag("accepted")],
        Key = ["topic_id"],
        Owner = "author_id",
        Needs = (Right.AcceptAnswer, "topic_id"),
        Place = Place.Post("post_id"),
        Export = new("accepted-answer"),
        Erasure = [],
        Move = Move.WithPost("post_id"),
        Followed = ["post_id", "topic_id"],
    };

    private static readonly RowOrder Order = new(Declaration) { KeepsCopies = true };

    /// <summary>An SQL condition: the row <c>r</c> accepts its post, and no later choice has replaced it.</summary>
    internal static readonly string IsAccepted = $"r.accepted AND {Removal.Spares("r")} AND {Order.IsLatest("r")}";

    /// <summary>The posts that have rows, and their topics.</summary>
    /// <param name="topics">Null for all.</param>
    public static List<(Guid Topic, Guid Post)> Marked(DbConnection connection, IEnumerable<Guid>? topics) =>
        connection
            .Query<(byte[] Topic, byte[] Post)>(
                topics is null
                    ? "SELECT COALESCE(p.topic_id, a.topic_id), a.post_id FROM accepted_answer a LEFT JOIN post p ON p.id = a.post_id"
                    : "SELECT p.topic_id, p.id FROM post p JOIN accepted_answer a ON a.post_id = p.id WHERE p.topic_id IN @topics",
                new { topics = topics?.Select(Ids.Bytes) ?? [] }
            )
            .Select(row => (Ids.Of(row.Topic), Ids.Of(row.Post)))
            .ToList();

    public static List<Guid> TopicsBetween(DbConnection connection, Guid first, Guid last) =>
        connection
            .QueryOnce<byte[]>(
                $"SELECT p.topic_id FROM accepted_answer a JOIN post p ON p.id = a.post_id WHERE a.id BETWEEN 0x{first:N} AND 0x{last:N}"
            )
            .ConvertAll(Ids.Of);

    /// <summary>The answers by topic.</summary>
    /// <param name="posts">All posts of these topics that have rows.</param>
    public static Dictionary<Guid, TopicAnswer> Read(DbConnection connection, IEnumerable<Guid> posts) =>
        connection
            .QueryAmong(
                $"""
                SELECT a.id, q.topic_id, q.id, a.accepted,
                  {FirstPost.In("q.topic_id")},
                  IF(a.topic_id = q.topic_id, NULL, a.question_id),
                  {new PostSql(Viewer.Guest, PostFacts.All).Admits("q.id")}
                FROM accepted_answer a JOIN post q ON q.id = a.post_id
                WHERE a.post_id IN {PreparedSql.List} AND {ValidId.Is("a.id")} AND {ValidId.Is("q.id")}
                """,
                [.. posts],
                row =>
                    (
                        Id: (byte[])row[0],
                        Topic: (byte[])row[1],
                        Post: (byte[])row[2],
                        Accepted: row.GetBoolean(3),
                        First: (row[4] as byte[])!,
                        MovedFrom: row[5] as byte[],
                        IsPublic: row.GetInt64(6) != 0
                    )
            )
            .Where(row => row.MovedFrom is null || TimeOf(row.MovedFrom) == TimeOf(row.First))
            .GroupBy(row => Ids.Of(row.Topic))
            .ToDictionary(
                rows => rows.Key,
                rows =>
                {
                    // A move on both sides of a partition makes two copies, of which one is public.
                    var all = RowOrder.LatestFirst(rows, row => Ids.Of(row.Id)).ToList();
                    var latest = all.FirstOrDefault(row => row.IsPublic && TimeOf(row.Id) == TimeOf(all[0].Id), all[0]);
                    var (question, post) = (Ids.Of(latest.First), Ids.Of(latest.Post));
                    return new TopicAnswer(
                        question,
                        latest.Accepted && post != question ? post : null,
                        latest.IsPublic,
                        Ids.Of(latest.Id),
                        [.. rows.Select(row => Ids.Of(row.Post)).Distinct()]
                    )
                    {
                        ChosenAt = latest.MovedFrom is null ? Uuid7.TimeOf(Ids.Of(latest.Id)) : null,
                    };
                }
            );

    /// <summary>The part of an id that the copies of a move keep (<see cref="Uuid7.WithTimeOf"/>).</summary>
    private static ulong TimeOf(byte[] id) => BinaryPrimitives.ReadUInt64BigEndian(id);
}
