using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Convergence;

/// <summary>
/// Copies missing rows: each node looks for rows that other nodes have and it lacks, and copies them. Nothing is deleted or changed, so a
/// repair can be repeated, and it can run during replication.
/// </summary>
public sealed class Repair(
    NodeSettings settings,
    IMembership membership,
    TableRows own,
    MissingRowCopy ranges,
    MemberClient members,
    AuditLog audit
)
{
    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The maximum number of conflicts listed.</summary>
    private const int MaxConflicts = 100;

    /// <summary>The reason for the audit log; null if an operator requested the repair.</summary>
    /// <param name="afterReset">True for the repair that follows the resync of a server whose binary log was reset.</param>
    public static string? Reason(bool afterReset) =>
        afterReset ? "the binary log of a member was reset, so replication may have skipped rows" : null;

    /// <summary>Asks every member, including this one, to repair itself.</summary>
    /// <param name="afterReset">As for <see cref="Reason"/>.</param>
    public async Task<RepairReport> AllAsync(bool dryRun, CancellationToken cancel, bool afterReset = false)
    {
        var request = new { dryRun, afterReset };
        var alive = Alive();
        var asked = await Task.WhenAll(
            alive.Select(async m =>
                m.Name == settings.Name
                    ? await SelfAsync(dryRun, cancel, Reason(afterReset))
                    : await members.PostAsync<NodeRepair>(m.Facts.DaemonUrl, "/v1/repair/self", request, MemberTimeout, cancel)
            )
        );
        var answers = asked.OfType<NodeRepair>().ToArray();
        return new(dryRun, answers, [.. alive.Select(m => m.Name).Except(answers.Select(a => a.Node))]);
    }

    /// <summary>Copies the rows that this node lacks.</summary>
    /// <param name="dryRun">Only reports what would be copied.</param>
    /// <param name="cancel">Ends the repair. Copied rows are kept.</param>
    /// <param name="because">The reason, for the audit log; null if an operator requested it.</param>
    /// <param name="isReplicating">As for <see cref="MissingRowCopy.FromAsync"/>.</param>
    public async Task<NodeRepair> SelfAsync(bool dryRun, CancellationToken cancel, string? because = null, bool isReplicating = true)
    {
        var added = new SortedDictionary<string, int>(StringComparer.Ordinal);
        var conflicts = new List<string>();
        var unheard = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var donor in Alive().Where(m => m.Name != settings.Name))
        {
            if (
                !await ranges.FromAsync(
                    new RemoteReplica(donor, settings.Database.Engine, members),
                    From(donor.Facts.DaemonUrl, cancel),
                    dryRun,
                    added,
                    conflicts,
                    cancel,
                    isReplicating
                )
            )
                unheard.Add(donor.Name);
        }
        if (!dryRun && added.Values.Sum() > 0)
            audit.Add(
                "repair",
                because ?? Requester.Reason,
                string.Join(", ", added.Where(a => a.Value > 0).Select(a => $"{RowCount.Text(a.Value)} of {a.Key}"))
            );
        return new(settings.Name, added, conflicts, [.. unheard]);
    }

    /// <summary>Copies all rows that one member has and this node lacks.</summary>
    /// <param name="logged">As for <see cref="TableRows.AddAsync"/>.</param>
    /// <returns>The number of copied rows, and the conflicts that were not changed; null if the member stopped answering.</returns>
    public async Task<(long Rows, IReadOnlyList<string> Conflicts)?> CopyFromAsync(
        string donorUrl,
        string donor,
        bool logged,
        CancellationToken cancel
    )
    {
        var (rows, conflicts) = (0L, new List<string>());
        foreach (var table in BoardSchema.Tables)
        {
            if (await FromAsync(donorUrl, donor, table, logged, conflicts, cancel) is not { } count)
                return null;
            rows += count;
        }
        return (rows, conflicts);
    }

    /// <returns>The number of copied rows; null if the member stopped answering.</returns>
    private async Task<int?> FromAsync(
        string donorUrl,
        string donor,
        string table,
        bool logged,
        List<string> conflicts,
        CancellationToken cancel
    )
    {
        var count = 0;
        string? after = null;
        while (true)
        {
            var theirs = await members.PostAsync<List<TableRows.KeyDigest>>(
                donorUrl,
                "/v1/rows/keys",
                new { table, after },
                PageTimeout,
                cancel
            );
            if (theirs is null)
                return null;
            if (theirs.Count == 0)
                return count;
            var mine = await KeysUpToAsync(table, after, theirs[^1].Key, cancel);
            foreach (var differs in theirs.Where(t => mine.TryGetValue(t.Key, out var digest) && digest != t.Digest))
                if (conflicts.Count < MaxConflicts)
                    conflicts.Add($"{table} {differs.Key} ({donor})");
            var missing = theirs.Where(t => !mine.ContainsKey(t.Key)).Select(t => t.Key);
            if (await own.FetchAsync(table, missing, From(donorUrl, cancel), logged, cancel) is not { } added)
                return null;
            count += added;
            after = theirs[^1].Key;
        }
    }

    private Func<string, string[], Task<List<Row>?>> From(string donorUrl, CancellationToken cancel) =>
        (table, keys) => members.PostAsync<List<Row>>(donorUrl, "/v1/rows/read", new { table, keys }, PageTimeout, cancel);

    private async Task<Dictionary<string, string>> KeysUpToAsync(string table, string? after, string last, CancellationToken cancel)
    {
        var keys = new Dictionary<string, string>(StringComparer.Ordinal);
        while (true)
        {
            var page = await own.KeysAsync(table, after, cancel);
            foreach (var key in page)
                keys[key.Key] = key.Digest;
            if (page.Count < TableRows.KeyPage || string.CompareOrdinal(page[^1].Key, last) >= 0)
                return keys;
            after = page[^1].Key;
        }
    }

    private Member[] Alive() => [.. membership.Current.Members.Where(m => m.HasServer)];
}
