using System.Collections.Immutable;
using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Forum;

/// <summary>Since when a subject waits, and where it is.</summary>
/// <param name="Since">The id of the report, or of the decision that holds it.</param>
/// <param name="Post">The reported post, the first post of a held topic, or else the subject itself.</param>
/// <param name="Topic">The empty id if the post had not arrived, and for an applicant.</param>
public sealed record QueueEntry(Guid Since, Guid Post, Guid Topic);

/// <summary>The subjects that may wait for a moderator. Queries still check each of them.</summary>
/// <param name="Held">Posts and topics that are held for review.</param>
/// <param name="Reports">Reports that are not closed.</param>
/// <param name="Applicants">Accounts that wait for approval.</param>
/// <param name="Topics">What all moderators can read. They share the lists and their count.</param>
public sealed record Undecided(UndecidedIds Held, UndecidedIds Reports, UndecidedIds Applicants, TopicSql Topics)
{
    /// <summary>The maximum number of counted entries of each kind, and of listed posts.</summary>
    public const int MaxCounted = 100;

    /// <summary>The number of subjects in one statement: a few more than are counted, because some can be deleted.</summary>
    private const int CheckedAtOnce = MaxCounted + 20;

    /// <summary>By subject.</summary>
    public ImmutableDictionary<Guid, QueueEntry> Entries { get; init; } = [];

    /// <summary>Whose queue it is. If they have an account, queries need it as <c>@me</c>.</summary>
    public Viewer Viewer { get; init; } = Viewer.Staff;

    /// <summary>The accounts that were merged into the reader's. Their posts are the reader's own.</summary>
    public IReadOnlyList<Guid> OwnParts { get; init; } = [];

    /// <summary>The open reports that were written while their topic was closed to the reader, or are about their edits.</summary>
    public IReadOnlyList<Guid> ForOthers { get; init; } = [];

    /// <summary>Posts that <see cref="HeldPosts"/> leaves out.</summary>
    public IReadOnlyList<Guid> Skipped { get; init; } = [];

    private string SkippedPosts => string.Join(',', Skipped.Append(Guid.Empty).Select(id => $"0x{id:N}"));

    private string ReportsForOthers => string.Join(',', ForOthers.Append(Guid.Empty).Select(id => $"0x{id:N}"));

    private string OwnAccounts => string.Join(',', OwnParts.Select(id => $"0x{id:N}").Prepend("@me"));

    /// <summary>
    /// SQL for the posts that are held for review, oldest first: <c>subject_id</c>, <c>value</c> and <c>post</c>. A topic is represented by
    /// its first post. Posts that were deleted or removed need no decision.
    /// </summary>
    public string HeldPosts =>
        $"""
            SELECT x.subject_id, x.value, x.post FROM (
              SELECT d.id, d.subject_id, d.value, COALESCE({FirstPost.In("d.subject_id")}, d.subject_id) AS post
              FROM decision d WHERE {Held.MayInclude("d.subject_id")} AND {Approval.IsWaiting}) x
            WHERE {Topics.Shows(PostSql.Public.Without(PostFacts.Review | PostFacts.HeldTopic), "x.post")}
              AND {IsModerated("x.post", "x.post")} AND x.post NOT IN ({SkippedPosts})
            ORDER BY x.id LIMIT {MaxCounted}
            """;

    /// <summary>An SQL condition: the report <c>r</c> is open, and moderators can read its post, which can be a duplicate.</summary>
    public string IsOpenReport =>
        $"{Reports.MayInclude("r.id")} AND {OpenReports.Condition} AND {Topics.Shows(new(Viewer.Staff, Facts: default), "r.post_id")}"
        + $" AND {IsModerated("r.post_id", "r.id")}";

    private string IsReportedPost => $"{IsOpenReport} AND {new PostSql(Viewer.Staff, PostFacts.Duplicate).Admits("r.post_id")}";

    /// <summary>SQL for what <see cref="Count"/> counts: 0 for a reported post, 1 for a held one or 2 for an applicant, and an id that
    /// stays the same while it waits.</summary>
    public string Waiting =>
        $"""
            (SELECT 0, MIN(r.id) FROM report r
                WHERE {IsReportedPost}
                GROUP BY r.post_id ORDER BY 2 DESC LIMIT {MaxCounted})
            UNION ALL (SELECT 1, b.subject_id FROM ({HeldPosts}) b)
            UNION ALL (SELECT 2, d.id FROM decision d
                WHERE {Applicants.MayInclude("d.subject_id")} AND {DecisionReader.IsReaderByChoice} ORDER BY 2 DESC LIMIT {MaxCounted})
            """;

    /// <summary>The rows of <see cref="HeldPosts"/>. It checks the oldest subjects, and further ones only until it has enough.</summary>
    /// <param name="examined">Gets the entries that were checked.</param>
    public List<(byte[] Subject, string Value, byte[] Post)> ReadHeld(DbConnection connection, List<QueueEntry>? examined = null) =>
        [
            .. OldestFirst(Held, examined)
                .SelectMany(some => connection.QueryOnce<(byte[], string, byte[])>((this with { Held = some }).HeldPosts, Viewer.Account))
                .Take(MaxCounted),
        ];

    /// <summary>The ids of the open reports, at most <see cref="MaxCounted"/>. It checks them as <see cref="ReadHeld"/> does.</summary>
    public List<Guid> ReadReports(DbConnection connection) =>
        [
            .. OldestFirst(Reports, null)
                .Select(some => $"SELECT r.id FROM report r WHERE {(this with { Reports = some }).IsOpenReport} ORDER BY r.id")
                .SelectMany(sql => connection.QueryOnce<byte[]>(sql, Viewer.Account))
                .Select(Ids.Of)
                .Take(MaxCounted),
        ];

    /// <summary>The number of reported posts, held posts and applicants that the page shows.</summary>
    /// <returns>Also the entries that were checked. Of all posts and topics, only theirs can change the number.</returns>
    public (int Number, List<QueueEntry> Examined) Count(DbConnection connection)
    {
        var examined = new List<QueueEntry>();
        var reported = OldestFirst(Reports, examined)
            .SelectMany(some => IdsOf($"SELECT r.post_id FROM report r WHERE {(this with { Reports = some }).IsReportedPost}"))
            .Distinct();
        var applicants = OldestFirst(Applicants, null)
            .SelectMany(some =>
                IdsOf($"SELECT d.id FROM decision d WHERE {some.MayInclude("d.subject_id")} AND {DecisionReader.IsReaderByChoice}")
            );
        return (reported.Take(MaxCounted).Count() + applicants.Take(MaxCounted).Count() + ReadHeld(connection, examined).Count, examined);

        List<Guid> IdsOf(string sql) => connection.QueryOnce<byte[]>(sql, Viewer.Account).ConvertAll(Ids.Of);
    }

    /// <summary>An SQL condition: the reader gets the post, and has <see cref="Right.Review"/> for it. It is always true
    /// for moderators of the board.</summary>
    /// <param name="post">A column with its id: a constant, never input.</param>
    /// <param name="row">A column with the id of the held post or the report.</param>
    public string IsModerated(string post, string row) =>
        Viewer.May(Right.ReadWholeQueue)
            ? "TRUE"
            : $"""
                ({Topics.Shows(new(Viewer, PostFacts.Absence & ~PostFacts.Duplicate), post)} AND {row} NOT IN ({ReportsForOthers})
                  AND (SELECT 1 FROM post theirs WHERE theirs.id = {post} AND theirs.author_id NOT IN ({OwnAccounts})
                    AND {TopicSql.Handles(Viewer.Channels, "theirs.topic_id", row)}) IS NOT NULL)
                """;

    private IEnumerable<UndecidedIds> OldestFirst(UndecidedIds subjects, List<QueueEntry>? examined)
    {
        foreach (var some in subjects.All.OrderBy(subject => Entries.GetValueOrDefault(subject)?.Since).Chunk(CheckedAtOnce))
        {
            examined?.AddRange(some.Select(subject => Entries[subject]));
            yield return new([.. some]);
        }
    }
}

/// <summary>The subjects of one kind.</summary>
public sealed record UndecidedIds(ImmutableHashSet<Guid> All)
{
    /// <summary>With more, a query is faster without their list.</summary>
    private const int MaxListed = 2000;

    /// <summary>An SQL condition that is true for all of them.</summary>
    /// <param name="column">A constant, never input.</param>
    public string MayInclude(string column) =>
        All.Count switch
        {
            0 => "FALSE",
            > MaxListed => "TRUE",
            _ => $"{column} IN ({string.Join(',', All.Select(id => $"0x{id:N}"))})",
        };
}
