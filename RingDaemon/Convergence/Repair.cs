using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication.Tables;

namespace Connect.RingDaemon.Convergence;

/// <summary>
/// Copies missing rows: each node looks for rows that other nodes have and it lacks, and copies them. No row is changed, and deleted ones
/// are left out (<see cref="IDeletionGuard"/>). So a repair can be repeated, and it can run during replication.
/// </summary>
public sealed class Repair(
    NodeSettings settings,
    IMembership membership,
    TableRows own,
    MissingRowCopy ranges,
    RowGate gate,
    IDeletionGuard deletions,
    MemberClient members,
    AuditLog audit
)
{
    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The maximum number of conflicts listed.</summary>
    private const int MaxConflicts = 100;

    private const int JudgedAtOnce = 2000;

    /// <summary>Runs after this node has copied rows that it lacked. Its binary log lacks them too.</summary>
    public Func<CancellationToken, Task> Copied { get; set; } = _ => Task.CompletedTask;

    /// <summary>The reason for the audit log; null if an operator requested the repair.</summary>
    /// <param name="afterReset">True for the repair that follows the resync of a server whose binary log or identity was reset.</param>
    public static string? Reason(bool afterReset) =>
        afterReset ? "the binary log or the identity of a member was reset, so replication may have skipped rows" : null;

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
    /// <param name="donors">The members to copy from; null for all whose servers are up.</param>
    public async Task<NodeRepair> SelfAsync(
        bool dryRun,
        CancellationToken cancel,
        string? because = null,
        IEnumerable<Member>? donors = null
    )
    {
        var added = new SortedDictionary<string, int>(StringComparer.Ordinal);
        var conflicts = new List<string>();
        var unheard = new SortedSet<string>(StringComparer.Ordinal);
        var deleted = new HashSet<(string, string)>();
        foreach (var donor in donors ?? Alive().Where(m => m.Name != settings.Name))
        {
            if (
                !await ranges.FromAsync(
                    new RemoteReplica(donor, settings.Database.Engine, members),
                    (table, keys) => FetchAsync(donor, table, keys, deleted, cancel),
                    dryRun,
                    added,
                    conflicts,
                    cancel,
                    (table, keys) => CountAsync(table, keys, deleted, cancel)
                )
            )
                unheard.Add(donor.Name);
        }
        if (!dryRun && added.Values.Sum() > 0)
        {
            audit.Add(
                "repair",
                because ?? Requester.Reason,
                string.Join(", ", added.Where(a => a.Value > 0).Select(a => $"{RowCount.Text(a.Value)} of {a.Key}"))
            );
            await Copied(cancel);
            await AnnounceAsync(cancel);
        }
        return new(settings.Name, added, conflicts, [.. unheard]) { Deleted = deleted.Count };
    }

    /// <summary>Tells all members that rows were repaired. Others may lack the same rows, so they compare soon. And the node that had
    /// them may have got them by hand, without its board knowing.</summary>
    public Task AnnounceAsync(CancellationToken cancel) =>
        Task.WhenAll(Alive().Select(m => members.PostAsync<object>(m.Facts.DaemonUrl, "/v1/repair/done", new { }, PageTimeout, cancel)));

    /// <summary>Copies all rows that one member has and this node lacks.</summary>
    /// <param name="logged">As for <see cref="TableRows.AddAsync"/>. False is for the resync of this node, which then skips the donor's
    /// transactions. So the rows that only this node has are reviewed: they may have been deleted since they were saved.</param>
    /// <returns>The number of copied rows, and the conflicts that were not changed; null if the member stopped answering.</returns>
    public async Task<(long Rows, IReadOnlyList<string> Conflicts)?> CopyFromAsync(Member donor, bool logged, CancellationToken cancel)
    {
        var (rows, conflicts) = (0L, new List<string>());
        // A member with an older release does not know the newest tables.
        foreach (var table in TableRows.CopyOrder.Intersect(ExpectedTables.NamesAfter(donor.Facts.SchemaStep)))
        {
            if (await FromAsync(donor, table, logged, conflicts, cancel) is not { } count)
                return null;
            await own.DeleteRemovedAsync(table, cancel);
            rows += count;
        }
        return (rows, conflicts);
    }

    /// <returns>The number of copied rows; null if the member stopped answering.</returns>
    private async Task<int?> FromAsync(Member donor, string table, bool logged, List<string> conflicts, CancellationToken cancel)
    {
        var count = 0;
        string? after = null;
        await foreach (var theirs in KeyPages.AfterAsync(null, AskAsync))
        {
            if (theirs is null)
                return null;
            var mine = await KeysUpToAsync(table, after, theirs[^1].Key, cancel);
            foreach (var differs in theirs.Where(t => mine.TryGetValue(t.Key, out var digest) && digest != t.Digest))
                if (conflicts.Count < MaxConflicts)
                    conflicts.Add($"{table} {differs.Key} ({donor.Name})");
            var missing = theirs.Where(t => !mine.ContainsKey(t.Key)).Select(t => t.Key);
            if (
                await own.FetchAsync(table, missing, (_, keys) => FetchAsync(donor, table, keys, deleted: null, cancel), logged, cancel)
                is not { } added
            )
                return null;
            var onlyHere = mine.Keys.Where(key => string.CompareOrdinal(key, theirs[^1].Key) < 0).Except(theirs.Select(t => t.Key));
            if (!logged && !await ReviewAsync(onlyHere))
                return null;
            count += added;
            after = theirs[^1].Key;
        }
        if (logged)
            return count;
        await foreach (var last in KeyPages.AfterAsync(after, async key => await own.KeysAsync(table, key, cancel)))
            if (!await ReviewAsync(last!.Select(row => row.Key)))
                return null;
        return count;

        async Task<bool> ReviewAsync(IEnumerable<string> keys)
        {
            foreach (var page in keys.Chunk(TableRows.RowPage))
                if (await deletions.ReviewAsync(table, page, donor.Name, cancel) is null)
                    return false;
            return true;
        }

        Task<List<TableRows.KeyDigest>?> AskAsync(string? key) =>
            members.PostAsync<List<TableRows.KeyDigest>>(
                donor.Facts.DaemonUrl,
                "/v1/rows/keys",
                new { table, after = key },
                PageTimeout,
                cancel
            );
    }

    /// <param name="deleted">Gets the keys of rows that do not count.</param>
    private async Task<int> CountAsync(string table, string[] keys, HashSet<(string, string)> deleted, CancellationToken cancel)
    {
        var count = 0;
        foreach (var page in keys.Chunk(JudgedAtOnce))
        {
            var wanted = await deletions.NotDeletedAsync(table, page, cancel);
            deleted.UnionWith(page.Except(wanted).Select(key => (table, key)));
            count += wanted.Length;
        }
        return count;
    }

    /// <param name="deleted">Gets the keys of rows that the donor does not send.</param>
    private async Task<List<Row>?> FetchAsync(
        Member donor,
        string table,
        string[] keys,
        HashSet<(string, string)>? deleted,
        CancellationToken cancel
    )
    {
        var rows = await gate.FetchAsync(donor, table, keys, settings.Name, cancel);
        if (rows is [])
            deleted?.UnionWith(keys.Select(key => (table, key)));
        return rows;
    }

    private async Task<Dictionary<string, string>> KeysUpToAsync(string table, string? after, string last, CancellationToken cancel)
    {
        var keys = new Dictionary<string, string>(StringComparer.Ordinal);
        await foreach (var page in KeyPages.AfterAsync(after, async key => await own.KeysAsync(table, key, cancel)))
        {
            foreach (var key in page!)
                keys[key.Key] = key.Digest;
            if (string.CompareOrdinal(page[^1].Key, last) >= 0)
                break;
        }
        return keys;
    }

    private Member[] Alive() => [.. membership.Current.Members.Where(m => m.HasServer)];
}
