using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Harness;

/// <summary>Rows for the table of posts, without topics and authors. They are written on one node, and replicated.</summary>
public static class BulkPosts
{
    private const int PerTransaction = 10_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    public static async Task FillAsync(
        RingMember node,
        int origin,
        int posts,
        DateTimeOffset from,
        TimeSpan apart,
        CancellationToken cancel
    )
    {
        using var database = node.OpenDatabase(driverSeconds: 60);
        var random = new Random(1);
        for (var made = 0; made < posts; made += PerTransaction)
        {
            var rows = Enumerable
                .Range(made, Math.Min(PerTransaction, posts - made))
                .Select(n =>
                {
                    var id = BulkRows.Id((from + n * apart).ToUnixTimeMilliseconds(), n % 4096, random);
                    return $"(x'{id:N}',{origin},x'{n % 1000:x32}',x'{n % 300:x32}',"
                        + $"REPEAT('{random.NextInt64():x16}{random.NextInt64():x16} ', {1 + n % 16}))";
                });
            await BulkRows.InsertAsync(database, "post (id, node, topic_id, author_id, body)", rows, cancel);
        }
    }

    /// <summary>Waits until each node has at least so many posts.</summary>
    public static async Task ArrivedAsync(RingUnderTest ring, int posts, CancellationToken cancel)
    {
        var interval = TimeSpan.FromMilliseconds(200);
        foreach (var node in ring.Nodes)
            if (!await Poll.WithinAsync(Timeout, interval, async () => await node.CountAsync("post", cancel) >= posts, cancel))
                throw new MeasurementException($"{node.Name} did not have all posts after {Timeout.TotalMinutes:0} minutes.");
    }
}
