using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Database;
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

    /// <summary>Up to so many rows are counted here, unless a removal can apply. Grouping them costs the server more.</summary>
    private const int MaxPlain = 200;

    private static readonly string[] Names = [.. ReactionKind.All.Select(kind => kind.Name)];

    private static readonly string Plain = $"""
        SELECT r.post_id, r.kind, r.given <> 0, r.id, r.author_id, {Removal.MayCover("r")}
        FROM reaction r WHERE r.post_id IN {PreparedSql.List} AND {ValidId.Is("r.id")} LIMIT {MaxPlain + 1}
        """;

    private string Grouped =>
        $"""
            SELECT r.post_id, r.kind, CAST(SUM({IsGiven}) AS SIGNED), {RowOrder.Latest("r.id")},
              IF({merged.MayInclude("r.author_id")}, r.author_id, NULL) AS part
            FROM reaction r WHERE r.post_id IN {PreparedSql.List} AND {IsLatest} GROUP BY r.post_id, r.kind, part
            """;

    public void AddToFoot(HtmlBuilder html, PostView post) => ReactionLinks.AddTo(html, post);

    public Table Source => Declaration;

    /// <summary>The counts in the order of <see cref="ReactionKind.All"/>. Unknown kinds of later versions are left out.</summary>
    public IEnumerable<(Guid Post, object Detail)> Read(DbConnection connection, IReadOnlyCollection<Guid> posts, bool counts)
    {
        if (!counts)
            return [];
        var rows = connection.QueryAmong(Plain, posts, row => row.GetInt64(5) == 0 ? Tally.Of(row) : null);
        if (rows.Count > MaxPlain || rows.Contains(null))
            rows = connection.QueryAmong<Tally?>(Grouped, posts, Tally.Of);
        var (people, sums) = (new HashSet<(Guid, int, Guid?)>(), new Dictionary<Guid, int[]>());
        foreach (var row in RowOrder.LatestFirst(rows, row => row!.Latest))
        {
            if (row!.Kind < 0 || !people.Add((row.Post, row.Kind, row.Account is { } account ? merged.Resolve(account) : null)))
                continue;
            sums.TryAdd(row.Post, new int[Names.Length]);
            sums[row.Post][row.Kind] += row.People;
        }
        var details = new List<(Guid, object)>();
        foreach (var (post, ofKinds) in sums)
            for (var kind = 0; kind < ofKinds.Length; kind++)
                if (ofKinds[kind] > 0)
                    details.Add((post, new ReactionCount(ReactionKind.All[kind], ofKinds[kind])));
        return details;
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

    /// <param name="Kind">Its index; negative if it is unknown.</param>
    /// <param name="Account">Null for all accounts that have no part in a merge.</param>
    private sealed record Tally(Guid Post, int Kind, int People, Guid Latest, Guid? Account)
    {
        public static Tally Of(DbDataReader row) =>
            new(row.IdAt(0), Array.IndexOf(Names, row.GetString(1)), row.GetInt32(2), row.IdAt(3), row.IdOrNullAt(4));
    }
}
