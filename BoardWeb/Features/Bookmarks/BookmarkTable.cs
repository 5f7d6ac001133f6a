using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Dapper;

namespace Connect.BoardWeb.Features.Bookmarks;

/// <summary>Adding and removing both insert a row. The latest row of a person and post counts, also after a partition.</summary>
public static class BookmarkTable
{
    private static readonly string Latest =
        $"FROM bookmark b WHERE b.account_id = @account AND {Folding.IsLatest("bookmark", "b", "post_id", "account_id")}";

    /// <summary>The post was moved, and its copy has got the bookmark. A move on the other side of a partition can miss it.</summary>
    private static readonly string IsCopied =
        $"EXISTS (SELECT 1 FROM bookmark c WHERE c.account_id = @account AND c.post_id = {PostRevisions.MovedTo("b.post_id")})";

    /// <summary>The latest row for a post; the empty id and false if there is none.</summary>
    public static (Guid Id, bool Saved) Find(DbConnection connection, Guid account, Guid post) =>
        connection
            .Query<(byte[] Id, bool Saved)>(
                $"SELECT b.id, b.saved {Latest} AND b.post_id = @post",
                new { account = Ids.Bytes(account), post = Ids.Bytes(post) }
            )
            .Select(row => (Ids.Of(row.Id), row.Saved))
            .SingleOrDefault();

    /// <summary>All bookmarked posts. This reads no other table, so only bookmarks outdate the result.</summary>
    public static HashSet<Guid> Posts(DbConnection connection, Guid account) =>
        [.. connection.Query<byte[]>($"SELECT b.post_id {Latest} AND b.saved", new { account = Ids.Bytes(account) }).Select(Ids.Of)];

    /// <summary>The latest bookmarks with an id below <paramref name="before"/>. A moved post counts once.</summary>
    public static List<(Guid Id, Guid Post)> List(DbConnection connection, Guid account, Guid? before, int limit) =>
        connection
            .Query<(byte[] Id, byte[] Post)>(
                $"SELECT b.id, b.post_id {Latest} AND b.saved AND b.id < @before AND NOT {IsCopied} ORDER BY b.id DESC LIMIT @limit",
                new
                {
                    account = Ids.Bytes(account),
                    before = Ids.Bytes(before ?? Guid.AllBitsSet),
                    limit,
                }
            )
            .Select(row => (Ids.Of(row.Id), Ids.Of(row.Post)))
            .ToList();
}
