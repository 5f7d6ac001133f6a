using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>What can keep a post from a reader. Each costs a join.</summary>
[Flags]
public enum PostFacts
{
    /// <summary>Its <see cref="Approval"/>.</summary>
    Review = 1,

    /// <summary>That of its topic, if it has none. Only with <see cref="Review"/>.</summary>
    TopicReview = 2,
    Removal = 4,

    /// <summary>Without it, placeholders count too.</summary>
    Deletion = 8,

    /// <summary>An earlier post has the same request key. It is the only one that needs the row of the post, not only an index.</summary>
    Duplicate = 16,

    /// <summary>Its topic is held, and somebody else wrote that. It stands for <see cref="TopicReview"/> in what readers share.</summary>
    HeldTopic = 32,

    /// <summary>All that make a post <see cref="Visibility.Absent"/>.</summary>
    Absence = Review | TopicReview | Removal | Duplicate,
    All = Absence | Deletion,
}

/// <summary><see cref="AccessRule.OfPost"/> in SQL. If the reader has an account, the query needs it as <c>@me</c>. Aliases and columns
/// must be constants, never input.</summary>
/// <param name="Facts">What is checked. A query may leave out what it checks elsewhere, and what is no secret.</param>
/// <param name="Post">The alias of the table <c>post</c>.</param>
public sealed record PostSql(Viewer Viewer, PostFacts Facts, string Post = "p")
{
    /// <summary>The posts that all readers of their topic can read.</summary>
    public static readonly PostSql Public = new(Viewer.Guest, (PostFacts.All & ~PostFacts.TopicReview) | PostFacts.HeldTopic);

    /// <summary>The table with its <see cref="Joins"/>.</summary>
    public string From => $"post {Post} {Joins}";

    /// <summary>The rows that <see cref="Condition"/> needs. A post for which it is false can have several.</summary>
    /// <remarks>Subqueries need ten times as long for each post.</remarks>
    public string Joins =>
        string.Join(
            ' ',
            With(PostFacts.Review, ReviewOf(Review, $"{Post}.id")),
            With(PostFacts.TopicReview | PostFacts.HeldTopic, ReviewOf(TopicReview, $"{Post}.topic_id")),
            With(PostFacts.Removal, Data.Removal.Join(Removal, Post)),
            With(PostFacts.Deletion, Deletions),
            With(PostFacts.Duplicate, Duplicates)
        );

    /// <summary>True for the posts that the reader gets.</summary>
    public string Condition =>
        string.Concat(
            ValidId.Is($"{Post}.id"),
            With(PostFacts.Review, $" AND {IsApprovedForReader}"),
            With(PostFacts.HeldTopic, $" AND (COALESCE({TopicReview}.value, '') = '' OR {IsByAuthorOfTopic})"),
            With(PostFacts.Removal, AccessRule.SeesRemoved(Viewer) ? "" : $" AND {Removal}.id IS NULL"),
            With(PostFacts.Deletion, $" AND {Post}_gone.id IS NULL"),
            With(PostFacts.Duplicate, $" AND {Post}_twin.id IS NULL")
        );

    /// <summary>The aliases of the joined decisions.</summary>
    public string Review => $"{Post}_review";
    public string TopicReview => $"{Post}_topic_review";
    public string Removal => $"{Post}_removal";

    public PostSql Without(PostFacts facts) => this with { Facts = Facts & ~facts };

    /// <summary>A condition: the post has arrived, and the reader gets it.</summary>
    /// <param name="post">A column with its id.</param>
    public string Admits(string post)
    {
        var inner = this with { Post = "admitted" };
        return $"((SELECT 1 FROM {inner.From} WHERE admitted.id = {post} AND {inner.Condition} LIMIT 1) IS NOT NULL)";
    }

    private string IsApprovedForReader
    {
        get
        {
            var value = Facts.HasFlag(PostFacts.TopicReview)
                ? $"COALESCE(NULLIF({Review}.value, ''), {TopicReview}.value, '')"
                : $"COALESCE({Review}.value, '')";
            var isOfReview = $"({value} = '{Approval.Rejected}' OR {value} LIKE '{Approval.Waiting}%')";
            return Viewer switch
            {
                { IsModerator: true, OnlyPublished: false } => "TRUE",
                { IsModerator: true } => $"NOT {isOfReview}",
                { Account: not null, OnlyPublished: false } => $"({value} = '' OR {isOfReview} AND {SeesHeld})",
                _ => $"{value} = ''",
            };
        }
    }

    private string SeesHeld =>
        Viewer.Channels.IsEmpty
            ? $"{Post}.author_id = @me"
            : $"({Post}.author_id = @me OR {TopicSql.Handles(Viewer.Channels, $"{Post}.topic_id", $"{Post}.id")})";

    private string IsByAuthorOfTopic => $"{Post}.author_id <=> (SELECT held.author_id FROM topic held WHERE held.id = {Post}.topic_id)";

    /// <summary>As <c>PostState.Deleted</c>, by the own rows of a post. <c>MoveSettlement</c> adds those of its copies.</summary>
    private string Deletions =>
        $"""
            LEFT JOIN post_revision {Post}_gone FORCE INDEX (by_post) ON {Post}_gone.post_id = {Post}.id AND {ValidId.Is($"{Post}_gone.id")}
              AND ({Post}_gone.kind = '{RevisionKind.Erase}' OR {Post}_gone.kind = '{RevisionKind.Delete}' AND NOT EXISTS (
                SELECT 1 FROM post_revision back WHERE back.post_id = {Post}_gone.post_id AND back.kind = '{RevisionKind.Restore}'
                  AND {RowOrder.IsAfter("back.id", $"{Post}_gone.id")} AND {ValidId.Is("back.id")}))
            """;

    private string Duplicates =>
        $"LEFT JOIN post {Post}_twin ON {Post}_twin.request_key = {Post}.request_key AND {Post}_twin.id < {Post}.id "
        + $"AND {ValidId.Is($"{Post}_twin.id")}";

    private static string ReviewOf(string alias, string subject) =>
        $"LEFT JOIN decision {alias} ON {alias}.subject_id = {subject} AND {alias}.property = '{DecisionProperty.Review}' "
        + $"AND {RowOrder.Decisions.IsLatest(alias)}";

    private string With(PostFacts anyOf, string sql) => (Facts & anyOf) != 0 ? sql : "";
}
