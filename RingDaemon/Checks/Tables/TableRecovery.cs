using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Checks.Tables;

/// <summary>Repairs rows of this node after the definition of a table was wrong for a while.</summary>
public sealed class TableRecovery(
    NodeSettings settings,
    IMembership membership,
    Repair repair,
    Checksum checksum,
    TableRows own,
    ConflictResolver resolver,
    MemberClient client
)
{
    /// <summary>The largest difference between the clocks of members. 30 s.</summary>
    private static readonly TimeSpan MaxClockDifference = TimeSpan.FromSeconds(30);

    /// <summary>The longest time in which a replicated ALTER TABLE ends on all nodes. 1 h. Rows of other nodes wait meanwhile. If columns
    /// have another order then, these rows are damaged when they are applied.</summary>
    public static readonly TimeSpan LongestStatement = TimeSpan.FromHours(1);

    /// <summary>The deadline for reading the first keys of a large table. 5 s.</summary>
    private static readonly TimeSpan TableTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The maximum number of rounds of <see cref="RestoreAsync"/>, each for up to <see cref="ChecksumReport.MaxDifferences"/>
    /// rows.</summary>
    private const int MaxRounds = 20;

    private readonly DateTimeOffset _startedAt = settings.Clock.GetUtcNow();

    /// <summary>This node is in the ring again, so its rows can be compared.</summary>
    public bool CanRestore => membership.Current.Find(settings.Name)?.Facts is { Phase: Phase.Serving, MysqlUp: true };

    /// <summary>
    /// Finds tables that were dropped. After a restart of the server they exist again, but they are empty, and other nodes have rows.
    /// </summary>
    /// <param name="empty">Tables without rows on this node.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <returns>The names of such tables; null if no other node could be asked.</returns>
    public async Task<IReadOnlyList<string>?> LostAsync(IReadOnlyList<string> empty, CancellationToken cancel)
    {
        if (membership.Current.Find(settings.Name) is null)
            return null; // it may still be copying its first data
        var donors = membership.Current.Members.Where(m => m.Name != settings.Name && m is { HasServer: true, Facts.Phase: Phase.Serving });
        foreach (var donor in donors)
        {
            var answers = await Task.WhenAll(
                empty.Select(table =>
                    client.PostAsync<List<TableRows.KeyDigest>>(
                        donor.Facts.DaemonUrl,
                        "/v1/rows/keys",
                        new { table, after = (string?)null },
                        TableTimeout,
                        cancel
                    )
                )
            );
            if (answers.All(rows => rows is not null))
                return [.. empty.Where((_, i) => HasRowsBefore(answers[i]!.Select(row => row.Key), _startedAt))];
        }
        return null;
    }

    /// <summary>If all rows of a table are newer than this daemon, the table was not dropped: its first rows are still being replicated.
    /// This is usual in a new ring.</summary>
    /// <param name="keys">Ids in hexadecimal.</param>
    internal static bool HasRowsBefore(IEnumerable<string> keys, DateTimeOffset time)
    {
        var first = Convert.ToHexString(Uuid7.ToBytes(Uuid7.LowestAt(time)));
        return keys.Any(key => StringComparer.OrdinalIgnoreCase.Compare(key, first) < 0);
    }

    /// <summary>Copies the rows that this node lacks, because a table that was created again is empty.</summary>
    /// <returns>False if an alive node did not send all of its rows, or if no other node is alive.</returns>
    public async Task<bool> CopyAsync(CancellationToken cancel) =>
        membership.Current.Members.Any(m => m.Name != settings.Name && m.Liveness == Liveness.Alive)
        && (await repair.SelfAsync(dryRun: false, cancel, "a table was created again", isReplicating: false)).Unheard.Count == 0;

    /// <summary>
    /// Until the wrong definition was found, rows were replicated to and from this node with their columns in the wrong order. The node
    /// that wrote such a row has the right version, because it inserts by column names. So the others get that version.
    /// </summary>
    /// <param name="tables">Tables that had a wrong definition.</param>
    /// <param name="since">When that was found.</param>
    /// <param name="cancel">Ends the call.</param>
    public async Task RestoreAsync(IReadOnlySet<string> tables, DateTimeOffset since, CancellationToken cancel)
    {
        var first = Convert.ToHexStringLower(Uuid7.ToBytes(Uuid7.LowestAt(since - LongestStatement - MaxClockDifference)));
        for (var round = 0; round < MaxRounds; round++)
        {
            var report = await checksum.CompareAsync(whole: false, cancel);
            var damaged = report
                .Differences.Where(d => d.Conflict && tables.Contains(d.Table) && string.CompareOrdinal(d.Key, first) >= 0)
                .ToLookup(d => d.Table, d => d.Key);
            var restored = 0;
            foreach (var table in damaged)
            {
                var writers = await own.WritersAsync(table.Key, [.. table], cancel);
                foreach (var rows in writers.GroupBy(w => w.Value, w => w.Key))
                {
                    if (membership.Current.Members.FirstOrDefault(m => m.Facts.ServerId == rows.Key) is not { IsTrustworthy: true } writer)
                        continue;
                    var done = await resolver.AllAsync(writer.Name, table.Key, [.. rows], dryRun: false, cancel);
                    restored += done.Nodes.Sum(n => n.Replaced.Count);
                }
            }
            if (restored == 0 || !report.MoreDifferences)
                return;
        }
    }
}
