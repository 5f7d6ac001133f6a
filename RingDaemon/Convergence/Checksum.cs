using Connect.Node.Ring;

namespace Connect.RingDaemon.Convergence;

/// <summary>Compares all replicas and finds the rows that differ. Steps: every member updates its digests; where tables differ, their
/// digest trees are compared down to small ranges, and then the rows of these ranges. Differing rows are read again after every member has
/// executed all transactions seen so far. Rows that are still being replicated are therefore no differences.</summary>
public sealed class Checksum(Func<IReplica[]> replicas, TimeProvider time)
{
    /// <summary>The maximum number of comparisons, if digests differ only because of new rows or outdated digests.</summary>
    private const int Rounds = 4;

    /// <summary>The maximum number of ranges per table whose rows are compared. With <see cref="DigestTree.MaxRows"/> rows each, these are
    /// a million rows.</summary>
    private const int MaxRanges = 256;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>If digests are not proven to be newer than this, the member reads the whole table again.</summary>
    private static readonly TimeSpan MaxProofAge = TimeSpan.FromSeconds(3);

    /// <summary>As <see cref="MaxProofAge"/>, for a comparison <see cref="InBackground"/> while rows keep arriving.</summary>
    public static readonly TimeSpan MaxBusyProofAge = TimeSpan.FromMinutes(10);

    /// <summary>Takes one round, and does not read all rows only because writes leave no quiet moment for a proof. Missing rows are still
    /// found by their number.</summary>
    public bool InBackground { get; init; }

    /// <param name="whole">Every member reads all rows again.</param>
    /// <param name="cancel">Ends the comparison.</param>
    public async Task<ChecksumReport> CompareAsync(bool whole, CancellationToken cancel)
    {
        var alive = replicas();
        for (var round = 1; ; round++)
        {
            var began = time.GetUtcNow();
            var asked = await DigestsAsync(alive, whole && round == 1, cancel);
            var answers = asked.OfType<NodeDigests>().ToArray();
            var answering = alive.Where(r => answers.Any(a => a.Node == r.Name)).ToArray();
            var unheard = alive.Select(r => r.Name).Except(answers.Select(a => a.Node)).ToArray();
            var tables = TablesOf(answers);
            var found = new List<RowDifference>();
            var (more, notes) = (false, new List<string>());
            foreach (var table in tables.Where(t => !t.Equal))
            {
                var part = await RowsAsync(table.Table, answering, cancel);
                found.AddRange(part.Differences);
                more |= part.More;
                if (part.Note.Length > 0)
                    notes.Add($"{table.Table}: {part.Note}");
            }
            // The digests differ but no rows do. Either rows were being replicated, or a digest was outdated. Compare again.
            var settled = found.Count > 0 || more || notes.Count > 0 || tables.All(t => t.Equal);
            if (!settled && round < Rounds && !InBackground)
            {
                await Task.Delay(RetryInterval, time, cancel);
                continue;
            }
            if (unheard.Length > 0)
                notes.Insert(0, $"{string.Join(", ", unheard)} did not answer");
            var equal = answers.Length > 0 && notes.Count == 0 && found.Count == 0 && !more;
            if (equal && !settled)
                notes.Add("new rows arrived during the comparison; all rows that were missing at first have arrived on all nodes");
            var unproven = answers.Length == 0 ? TimeSpan.Zero : answers.Max(a => a.Unproven);
            if (unproven > MaxProofAge)
                notes.Add(
                    $"manual changes in the last {unproven.TotalSeconds:0} s may not be detected, because rows are written all the time"
                );
            more |= found.Count > ChecksumReport.MaxDifferences;
            return new(
                equal,
                tables,
                equal ? began - unproven : null,
                [.. found.Take(ChecksumReport.MaxDifferences)],
                more,
                unheard,
                string.Join("; ", notes)
            );
        }
    }

    /// <summary>The members' digests. One whose counters cannot prove that they are current reads all rows.</summary>
    private async Task<NodeDigests?[]> DigestsAsync(IReplica[] alive, bool whole, CancellationToken cancel)
    {
        var first = await Task.WhenAll(alive.Select(r => r.DigestsAsync(whole, cancel)));
        if (whole)
            return first;
        var isBusy = InBackground && !TablesOf([.. first.OfType<NodeDigests>()]).All(t => t.Equal);
        var maxAge = isBusy ? MaxBusyProofAge : MaxProofAge;
        return await Task.WhenAll(
            alive.Zip(first, (r, digests) => digests?.Unproven > maxAge ? r.DigestsAsync(whole: true, cancel) : Task.FromResult(digests))
        );
    }

    /// <summary>Only tables that all members have. During an upgrade, some lack the newest ones, which are empty then.</summary>
    private static TableComparison[] TablesOf(NodeDigests[] answers) =>
        [
            .. answers
                .SelectMany(a => a.Tables.Select(t => (a.Node, t)))
                .GroupBy(x => x.t.Table)
                .Where(g => g.Count() == answers.Length)
                .OrderBy(g => g.Key, StringComparer.Ordinal)
                .Select(g => new TableComparison(
                    g.Key,
                    g.Select(x => (x.t.Digest, x.t.Rows)).Distinct().Count() == 1,
                    g.ToDictionary(x => x.Node, x => x.t.Digest),
                    g.ToDictionary(x => x.Node, x => x.t.Rows),
                    g.ToDictionary(x => x.Node, x => x.t.OldestRead)
                )),
        ];

    private sealed record TableDifferences(IReadOnlyList<RowDifference> Differences, bool More, string Note)
    {
        public static readonly TableDifferences Silent = new([], false, "a member stopped answering during the comparison");
    }

    /// <summary>The differing rows of a table, after they were read again.</summary>
    private static async Task<TableDifferences> RowsAsync(string table, IReplica[] nodes, CancellationToken cancel)
    {
        var walk = await TreeWalk.DifferingAsync(
            prefixes => Task.WhenAll(nodes.Select(n => n.ChildrenAsync(table, prefixes, cancel))),
            MaxRanges
        );
        if (walk is not var (ranges, more))
            return TableDifferences.Silent;
        var suspects = new List<RowDifference>();
        foreach (var range in ranges)
        {
            var rows = await Task.WhenAll(nodes.Select(async n => (n.Name, Rows: await MissingRowCopy.AllOf(n, table, range, cancel))));
            if (rows.Any(r => r.Rows is null))
                return TableDifferences.Silent;
            suspects.AddRange(
                RowDifferences.Among(table, rows.ToDictionary(r => r.Name, r => (IReadOnlyList<TableRows.KeyDigest>)r.Rows!))
            );
            if (suspects.Count <= ChecksumReport.MaxDifferences)
                continue;
            more = true;
            break;
        }
        if (suspects.Count == 0)
        {
            await Task.WhenAll(nodes.Select(n => n.RereadAsync(table, ranges, cancel)));
            return new([], more, "");
        }
        var found = await LookAgainAsync(table, nodes, suspects, more, cancel);
        // A deletion can have reached only some nodes during that look. The next one waits for it.
        return found is { Differences.Count: > 0, Note: "" } ? await LookAgainAsync(table, nodes, found.Differences, more, cancel) : found;
    }

    private static async Task<TableDifferences> LookAgainAsync(
        string table,
        IReplica[] nodes,
        IReadOnlyList<RowDifference> suspects,
        bool more,
        CancellationToken cancel
    )
    {
        // Read the positions after the rows. They then include every transaction that wrote or deleted these rows.
        var positions = await Task.WhenAll(nodes.Select(n => n.PositionAsync(cancel)));
        if (positions.Any(p => p is null))
            return TableDifferences.Silent;
        var fence = positions.Aggregate((a, b) => a!.Union(b!))!;
        var keys = suspects.Take(ChecksumReport.MaxDifferences + 1).Select(s => s.Key).ToArray();
        var seen = await Task.WhenAll(nodes.Select(async n => (n.Name, Seen: await n.LookAsync(table, keys, fence, cancel))));
        if (seen.Any(s => s.Seen is null))
            return TableDifferences.Silent;
        var behind = seen.Where(s => !s.Seen!.Reached).Select(s => s.Name).ToHashSet(StringComparer.Ordinal);
        var now = RowDifferences.Among(table, seen.ToDictionary(s => s.Name, s => s.Seen!.Rows)).ToArray();
        // Nodes that are behind may still receive the rows that only they lack, or the deletion of those that only they have.
        var certain = now.Where(d => d.Conflict || (!behind.IsSupersetOf(d.Missing) && !behind.IsSupersetOf(d.Contents.Keys))).ToArray();
        var note =
            behind.Count == 0
                ? ""
                : $"{string.Join(", ", behind)} had not caught up with the other members after {RowReader.MaxWait.TotalSeconds:0} s: "
                    + $"{now.Length - certain.Length} rows may still be on their way";
        return new(certain, more, note);
    }
}
