using Connect.Node.Database;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Replication.Tables;
using Dapper;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>The ids and digests of a ring's posts, and the ids of its files.</summary>
internal sealed record RestoredRows(Dictionary<Guid, ulong> Posts, HashSet<Guid> Files)
{
    public static Task<RestoredRows> OfAsync(TestRing ring) =>
        ring.Administrator("n1")
            .RunAsync(connection =>
            {
                var shape = RowShape.Of(ExpectedTables.After(BoardSchema.Steps.Count).Single(table => table.Name == "post"));
                var sql = $"SELECT HEX(id), {RangeReader.DigestOf(shape.Digest)} FROM post GROUP BY id";
                return new RestoredRows(
                    connection.Query<(string Id, ulong Digest)>(sql).ToDictionary(row => Guid.Parse(row.Id), row => row.Digest),
                    [.. connection.Query<string>("SELECT HEX(id) FROM file").Select(Guid.Parse)]
                );
            });

    /// <summary>A restored ring has all contents in its database. For these files, its boards would wait for a bucket.</summary>
    public static Task<HashSet<Guid>> EmptyFilesAsync(TestRing ring)
    {
        const string Sql = "SELECT HEX(id) FROM file WHERE content_id NOT IN (SELECT content_id FROM file_part)";
        return ring.Administrator("n1").RunAsync(connection => connection.Query<string>(Sql).Select(Guid.Parse).ToHashSet());
    }

    public bool Has(Guid id) => Posts.ContainsKey(id) || Files.Contains(id);

    public (int Posts, string Digest, int Files) Summary(Func<Guid, bool> counts) =>
        (Posts.Keys.Count(counts), $"{Posts.Keys.Where(counts).Aggregate(0UL, (all, id) => all ^ Posts[id]):x16}", Files.Count(counts));
}
