using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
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
/// </summary>
public sealed class ReactionTable(Uuid7 ids) : IPostPart
{
    public static readonly Table Declaration = new()
    {
        Name = "reaction",
        Step = 1,
        Columns = [Column.Id("post_id"), Column.Id("author_id"), Column.Text("kind", 10, TextForm.Word), Column.Flag("given")],
        Owner = "author_id",
        Place = Place.Post("post_id"),
        Export = new("reaction"),
        Erasure = [],
        Move = Move.WithPost("post_id", "author_id", "kind"),
        Followed = ["post_id"],
    };

    internal static readonly string IsLatest = Folding.IsLatest("reaction", "r", "post_id", "author_id", "kind");

    /// <summary>An SQL condition: the reaction <c>r</c> is given and not removed.</summary>
    internal static readonly string IsGiven = $"r.given AND {Removal.Spares("r")}";

    public Type Component => typeof(ReactionLinks);

    /// <summary>The counts in the order of <see cref="ReactionKind.All"/>. Unknown kinds of later versions are left out.</summary>
    public IEnumerable<(Guid Post, object Detail)> Read(DbConnection connection, IReadOnlyCollection<Guid> posts)
    {
        var rows = connection.Query<(byte[] Post, string Kind, int People, byte[] Latest)>(
            $"""
            SELECT r.post_id, r.kind, CAST(SUM({IsGiven}) AS SIGNED), MAX(r.id) FROM reaction r
            WHERE r.post_id IN @posts AND {IsLatest} GROUP BY r.post_id, r.kind
            """,
            new { posts = posts.Select(Ids.Bytes) }
        );
        // The next click must win, even if the clock of another node is ahead.
        foreach (var row in rows)
            ids.Observe(Ids.Of(row.Latest));
        return from kind in ReactionKind.All
            from row in rows
            where row.Kind == kind.Name && row.People > 0
            select (Ids.Of(row.Post), (object)new ReactionCount(kind, row.People));
    }

    /// <summary>The reactions of this person to a post by name. The value is false if a reaction was removed.</summary>
    public static Dictionary<string, bool> ChosenBy(DbConnection connection, Guid author, Guid post) =>
        connection
            .Query<(string Kind, bool Given)>(
                $"SELECT r.kind, r.given FROM reaction r WHERE r.post_id = @post AND r.author_id = @author AND {IsLatest}",
                new { post = Ids.Bytes(post), author = Ids.Bytes(author) }
            )
            .ToDictionary(r => r.Kind, r => r.Given);
}
