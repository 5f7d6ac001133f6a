using System.Data.Common;
using Dapper;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>Ids from a board of <see cref="BoardRows"/>, for the addresses of its pages.</summary>
/// <param name="Topics">The public ones, oldest first.</param>
/// <param name="Posts">Public posts from the whole board.</param>
/// <param name="BigPosts">Public posts from the whole first topic.</param>
/// <param name="People">The writers, by their numbers.</param>
public sealed record BoardSamples(List<Guid> Topics, List<Guid> Posts, List<Guid> BigPosts, List<Guid> People, Guid Group)
{
    private const string IsPublic =
        "NOT EXISTS (SELECT 1 FROM decision d WHERE d.subject_id = p.id) "
        + "AND NOT EXISTS (SELECT 1 FROM post_revision r WHERE r.post_id = p.id)";

    public static BoardSamples Read(DbConnection connection, BoardSize size)
    {
        var slugs = Enumerable.Range(0, size.PublicChannels).Select(channel => $"'{BigBoard.SlugOf(channel)}'");
        var inPublic = $"t.channel_id IN (SELECT id FROM channel WHERE slug IN ({string.Join(',', slugs)}))";
        var topics = Ids($"SELECT t.id FROM topic t WHERE {inPublic} AND t.node = {BoardRows.Origin}");
        return new(
            topics,
            Ids(
                $"""
                SELECT p.id FROM bookmark b STRAIGHT_JOIN post p ON p.id = b.post_id STRAIGHT_JOIN topic t ON t.id = p.topic_id
                WHERE {inPublic} AND {IsPublic}
                """
            ),
            Ids($"SELECT p.id FROM post p WHERE p.topic_id = 0x{topics[0]:N} AND CRC32(RIGHT(p.id, 4)) % 10 = 0 AND {IsPublic}"),
            Ids($"SELECT id FROM account WHERE node = {BoardRows.Origin} AND name LIKE 'person%' ORDER BY id LIMIT {size.Writers}"),
            Ids("SELECT subject_id FROM decision WHERE property = 'group'")[0]
        );

        List<Guid> Ids(string sql) => [.. connection.Query<byte[]>(sql).Select(id => new Guid(id, bigEndian: true)).Order()];
    }
}
