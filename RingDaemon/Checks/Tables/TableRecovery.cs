using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Checks.Tables;

/// <summary>Repairs rows of this node after the definition of a table was wrong for a while.</summary>
public sealed class TableRecovery(
    NodeSettings settings,
    IMembership membership,
    Checksum checksum,
    TableRows own,
    ConflictResolver resolver,
    LogWatch log
)
{
    /// <summary>The largest difference between the clocks of members. 30 s.</summary>
    private static readonly TimeSpan MaxClockDifference = TimeSpan.FromSeconds(30);

    /// <summary>The longest time in which a replicated ALTER TABLE ends on all nodes. 1 h. Rows of other nodes wait meanwhile. If columns
    /// have another order then, these rows are damaged when they are applied.</summary>
    public static readonly TimeSpan LongestStatement = TimeSpan.FromHours(1);

    /// <summary>The maximum number of rounds of <see cref="RestoreAsync"/>, each for up to <see cref="ChecksumReport.MaxDifferences"/>
    /// rows.</summary>
    private const int MaxRounds = 20;

    /// <summary>This node is in the ring again, so its rows can be compared.</summary>
    public bool CanRestore => membership.Current.Find(settings.Name)?.Facts is { Phase: Phase.Serving, MysqlUp: true };

    /// <summary>Lets the node return by a resync. That fills tables that were created again, and discards transactions that were logged
    /// with the wrong definitions, which other nodes cannot apply.</summary>
    /// <param name="emptied">The tables that were created again.</param>
    public void Resync(IReadOnlyCollection<string> emptied) =>
        log.NeedsResync(
            "its table definitions were wrong for a while",
            emptied,
            emptied.Count > 0 ? DamageKind.ChangedByHand : DamageKind.Skipped
        );

    /// <summary>
    /// Until the wrong definition was found, rows were replicated to and from this node with their columns in the wrong order. The node
    /// that wrote such a row has the right version, because it inserts by column names. So the others get that version.
    /// </summary>
    /// <param name="tables">Tables that had a wrong definition.</param>
    /// <param name="since">When that was found.</param>
    /// <param name="serverId">The server id that this node had then.</param>
    /// <param name="cancel">Ends the call.</param>
    public async Task RestoreAsync(IReadOnlySet<string> tables, DateTimeOffset since, uint serverId, CancellationToken cancel)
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
                    var writer = membership.Current.Members.FirstOrDefault(m =>
                        rows.Key == serverId ? m.Name == settings.Name : m.Facts.ServerId == rows.Key
                    );
                    if (writer is not { IsTrustworthy: true })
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
