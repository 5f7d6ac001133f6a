using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Database;

namespace Connect.LoadTests.Performance.Speed;

/// <summary>Inserts posts directly into a node's server, each with a transaction of its own.</summary>
public static class SingleRows
{
    /// <summary>The origin of imported rows. The board does not look for new ones, so it leaves the processors to the server.</summary>
    private const int Origin = 0;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <param name="text">Needs no escapes in SQL.</param>
    /// <returns>The number of rows, and the seconds that they took.</returns>
    /// <exception cref="DatabaseUnavailableException">The server refused a connection or took too long.</exception>
    public static async Task<(long Rows, double Seconds)> InsertAsync(
        RingMember node,
        string text,
        int clients,
        TimeSpan during,
        CancellationToken cancel
    )
    {
        var connections = Enumerable.Range(0, clients).Select(_ => node.OpenDatabase()).ToList();
        try
        {
            foreach (var connection in connections)
                await connection.RunAsync(_ => { }, Timeout, cancel);
            var rest = $",{Origin},x'{Guid.CreateVersion7():N}',x'{Guid.CreateVersion7():N}','{text}')";
            var began = Clock.Now;
            var end = Clock.After(began, during);
            var rows = await Task.WhenAll(connections.Select(d => d.RunAsync(c => Insert(c, rest, end), during + Timeout, cancel)));
            return (rows.Sum(), Clock.Milliseconds(began, Clock.Now) / 1000);
        }
        finally
        {
            connections.ForEach(c => c.Dispose());
        }
    }

    private static long Insert(System.Data.Common.DbConnection connection, string rest, long end)
    {
        using var command = connection.CreateCommand();
        var rows = 0L;
        while (Clock.Now < end)
        {
            var id = BulkRows.Id(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), 0, Random.Shared);
            command.CommandText = $"INSERT INTO post (id, node, topic_id, author_id, body) VALUES (x'{id:N}'{rest}";
            rows += command.ExecuteNonQuery();
        }
        return rows;
    }
}
