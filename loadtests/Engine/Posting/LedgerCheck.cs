using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Posting;

/// <summary>Reads the measured topic from every node and compares it with the ledger.</summary>
public static class LedgerCheck
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan QueryDeadline = TimeSpan.FromSeconds(30);

    /// <summary>Reads the topic from each node's own database server.</summary>
    /// <param name="ring">The ring to read, with each node's board account.</param>
    /// <param name="topic">The topic with the measured posts.</param>
    /// <param name="ledger">The acknowledged posts.</param>
    /// <param name="timeout">Posts that are still missing after this time count as lost.</param>
    /// <param name="reading">The time limit for reading all posts from one server; half a minute by default.</param>
    /// <exception cref="DatabaseUnavailableException">A server does not answer, so there is no result.</exception>
    public static Task<LedgerVerdict> RunAsync(
        RingUnderTest ring,
        Guid topic,
        Ledger ledger,
        TimeSpan timeout,
        CancellationToken cancel,
        TimeSpan? reading = null
    ) =>
        RunAsync(
            async () =>
            {
                var stored = new Dictionary<string, IReadOnlyCollection<StoredPost>>();
                var deadline = reading ?? QueryDeadline;
                foreach (var node in ring.Nodes)
                {
                    using var database = node.OpenDatabase((int)deadline.TotalSeconds);
                    stored[node.Name] = await ReadAsync(database, topic, deadline, cancel);
                }
                return stored;
            },
            ledger,
            timeout,
            cancel
        );

    /// <param name="read">Reads the topic from each node. The keys are the names of the nodes.</param>
    /// <param name="ledger">The acknowledged posts.</param>
    /// <param name="timeout">Posts that are still missing after this time count as lost.</param>
    public static async Task<LedgerVerdict> RunAsync(
        Func<Task<IReadOnlyDictionary<string, IReadOnlyCollection<StoredPost>>>> read,
        Ledger ledger,
        TimeSpan timeout,
        CancellationToken cancel
    )
    {
        var promised = ledger.Acknowledged.ToArray();
        var deadline = Clock.After(Clock.Now, timeout);
        int? missingAtFirst = null;
        while (true)
        {
            var stored = await read();
            var missing = stored.SelectMany(s => LedgerJudge.Missing(s.Key, promised, s.Value)).ToArray();
            missingAtFirst ??= missing.Length;
            if (missing.Length > 0 && Clock.Now < deadline)
            {
                await Task.Delay(PollInterval, cancel);
                continue;
            }
            var there = stored.Values.SelectMany(s => s).Select(s => LedgerJudge.TokenOf(s.Body)).OfType<string>().ToHashSet();
            return new(
                promised.Length,
                missing,
                [.. stored.SelectMany(s => LedgerJudge.Doubled(s.Key, s.Value))],
                missingAtFirst.Value - missing.Length,
                ledger.GivenUp.Count,
                ledger.GivenUp.Count(there.Contains),
                promised.Length - promised.Select(p => p.Id).Distinct().Count()
            )
            {
                Nodes = [.. stored.Keys.Order()],
            };
        }
    }

    /// <summary>Reads the posts of a topic from one server.</summary>
    /// <exception cref="DatabaseUnavailableException">The server does not answer in time.</exception>
    public static Task<StoredPost[]> ReadAsync(Database database, Guid topic, TimeSpan deadline, CancellationToken cancel) =>
        database.RunAsync(
            connection =>
                connection
                    .Query<(byte[] Id, string Body, string? RequestKey)>(
                        "SELECT id, body, HEX(request_key) FROM post WHERE topic_id = @topic",
                        new { topic = Uuid7.ToBytes(topic) }
                    )
                    .Select(row => new StoredPost(Uuid7.FromBytes(row.Id), row.Body, row.RequestKey))
                    .ToArray(),
            deadline,
            cancel
        );
}
