global using Connect.BoardWeb.Features.Reactions;
using System.Data.Common;
using Connect.BoardWeb.Data;
using Dapper;

namespace Connect.BoardWeb.Reading.Notifications;

internal readonly record struct Reactors(int People, Guid Latest);

internal static class Reactions
{
    private static readonly string IsLatest = Folding.IsLatest("reaction", "r", "post_id", "author_id", "kind");

    /// <summary>An SQL condition for the parameter <c>@me</c>: somebody else has reacted to the post.</summary>
    /// <param name="post">The column with its id: a constant, never input.</param>
    public static string ByOthers(string post) =>
        $"EXISTS (SELECT 1 FROM reaction r WHERE r.post_id = {post} AND r.author_id <> @me AND r.given AND {IsLatest})";

    /// <summary>Who reacted to each of these posts, except this person. Posts without such reactions are left out.</summary>
    public static Dictionary<Guid, Reactors> OthersOf(DbConnection connection, IReadOnlyCollection<Guid> posts, Guid except) =>
        posts.Count == 0
            ? []
            : connection
                .Query<(byte[] Post, long People, byte[] Latest)>(
                    $"""
                    SELECT x.post_id, x.people, l.author_id
                    FROM (
                      SELECT r.post_id, COUNT(DISTINCT r.author_id) AS people, MAX(r.id) AS latest
                      FROM reaction r
                      WHERE r.post_id IN @posts AND r.author_id <> @except AND r.given AND {IsLatest}
                      GROUP BY r.post_id
                    ) x JOIN reaction l ON l.id = x.latest
                    """,
                    new { posts = posts.Select(Ids.Bytes), except = Ids.Bytes(except) }
                )
                .ToDictionary(r => Ids.Of(r.Post), r => new Reactors((int)r.People, Ids.Of(r.Latest)));
}
