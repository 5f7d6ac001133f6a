using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Reactions;

/// <summary>A kind of reaction to a post.</summary>
public sealed record ReactionKind(string Name, string Sign)
{
    public static readonly IReadOnlyList<ReactionKind> All =
    [
        new("like", "👍"),
        new("thanks", "🙏"),
        new("laugh", "😄"),
        new("wow", "😮"),
        new("sad", "😢"),
    ];

    public static ReactionKind? Named(string? name) => All.FirstOrDefault(k => k.Name == name);
}

/// <summary>The number of people who reacted to a post with the same reaction.</summary>
public sealed record ReactionCount(ReactionKind Kind, int People);

/// <summary>
/// Reads reactions to posts. Each click adds a row. The latest row for a post, person and kind is valid, also after a partition.
/// Merged accounts are one person.
/// </summary>
public sealed class ReactionTable(MergedAccounts merged) : IPostPart
{
    public static readonly Table Declaration = new()
    {
        Name = "reaction",
        Step = 1,
        Columns = [Column.Id("post_id"), Column.Id("author_id"), Column.Text("kind", 10, TextForm.Word), Column.Flag("given")],
        Key = ["post_id", "author_id", "kind"],
        Owner = "author_id",
        Place = Place.Post("post_id"),
        Export = new("reaction"),
        Erasure = [],
        Move = Move.WithPost("post_id", "author_id", "kind"),
        Followed = ["post_id"],
    };

    internal static readonly string IsLatest = new RowOrder(Declaration).IsLatest("r");

    /// <summary>An SQL condition: the reaction <c>r</c> is given and not removed.</summary>
    internal static readonly string IsGiven = $"r.given AND {Removal.Spares("r")}";

    public void AddToFoot(HtmlBuilder html, PostView post) => ReactionLinks.AddTo(html, post);

    public string Condition => "(SELECT 1 FROM reaction r WHERE r.post_id = p.id LIMIT 1) IS NOT NULL";

    /// <summary>The counts in the order of <see cref="ReactionKind.All"/>. Unknown kinds of later versions are left out.</summary>
    public IEnumerable<(Guid Post, object Detail)> Read(DbConnection connection, IReadOnlyCollection<Guid> posts)
    {
        var rows = connection.QueryAmong(
            $"""
            SELECT r.post_id, r.kind, CAST(SUM({IsGiven}) AS SIGNED), {RowOrder.Latest("r.id")},
              IF({merged.MayInclude("r.author_id")}, r.author_id, NULL) AS part
            FROM reaction r WHERE r.post_id IN {PreparedSql.List} AND {IsLatest} GROUP BY r.post_id, r.kind, part
            """,
            posts,
            row => (Post: row.IdAt(0), Kind: row.GetString(1), People: row.GetInt32(2), Latest: row.IdAt(3), Part: row.IdOrNullAt(4))
        );
        var counts = RowOrder
            .LatestFirst(rows, r => r.Latest)
            .DistinctBy(r => (r.Post, r.Kind, r.Part is { } part ? merged.Resolve(part) : r.Part))
            .Where(r => r.People > 0)
            .ToLookup(r => (r.Post, r.Kind), r => r.People);
        return from kind in ReactionKind.All
            from count in counts
            where count.Key.Kind == kind.Name
            select (count.Key.Post, (object)new ReactionCount(kind, count.Sum()));
    }

    /// <summary>The reactions of a person to a post by name. The value is false if a reaction was removed.</summary>
    /// <param name="accounts">All accounts of the person.</param>
    public static Dictionary<string, bool> ChosenBy(DbConnection connection, IEnumerable<Guid> accounts, Guid post) =>
        connection
            .Query<(string Kind, bool Given)>(
                $"SELECT r.kind, r.given FROM reaction r WHERE r.post_id = @post AND r.author_id IN @ids AND {IsLatest} "
                    + $"ORDER BY {RowOrder.LatestFirst("r.id")}",
                new { post = Ids.Bytes(post), ids = accounts.Select(Ids.Bytes) }
            )
            .DistinctBy(r => r.Kind)
            .ToDictionary(r => r.Kind, r => r.Given);
}
