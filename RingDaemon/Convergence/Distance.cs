using Connect.Node.Ring;

namespace Connect.RingDaemon.Convergence;

/// <summary>
/// Measures how far each node is from the union of all nodes. It does not wait, so rows that are still being replicated count as missing.
/// </summary>
public sealed class Distance(Func<IReplica[]> replicas, TimeProvider time)
{
    /// <summary>The maximum number of ranges whose rows are compared. Other ranges are compared only by their number of rows.</summary>
    private const int RangesByRow = 24;

    /// <summary>The maximum number of differing ranges to find in one table.</summary>
    private const int MaxRanges = 1024;

    public async Task<DistanceReport> LookAsync(CancellationToken cancel)
    {
        var alive = replicas();
        var at = time.GetUtcNow();
        var positions = await Task.WhenAll(alive.Select(r => r.PositionAsync(cancel)));
        var digests = await Task.WhenAll(alive.Select(r => r.DigestsAsync(whole: false, cancel)));
        var heard = Enumerable.Range(0, alive.Length).Where(i => positions[i] is not null && digests[i] is not null).ToArray();
        if (heard.Length == 0)
            return new(at, false, [], 0, false, [.. alive.Select(r => r.Name)]);
        var nodes = heard.Select(i => alive[i]).ToArray();
        var union = heard.Select(i => positions[i]!).Aggregate((a, b) => a.Union(b));
        var missing = nodes.ToDictionary(n => n.Name, _ => 0L, StringComparer.Ordinal);
        var (conflicts, atLeast) = (0L, false);
        // During an upgrade, not all nodes know the newest tables.
        foreach (var table in heard.Select(i => digests[i]!.Tables.Select(t => t.Table)).Aggregate((a, b) => a.Intersect(b)))
        {
            var sums = heard.Select(i => digests[i]!.Tables.First(t => t.Table == table)).ToArray();
            if (sums.Select(s => (s.Rows, s.Digest)).Distinct().Count() == 1)
                continue;
            var walk = await TreeWalk.DifferingAsync(
                prefixes => Task.WhenAll(nodes.Select(n => n.ChildrenAsync(table, prefixes, cancel))),
                MaxRanges
            );
            if (walk is not var (ranges, more))
            {
                atLeast = true;
                continue;
            }
            foreach (var range in ranges.Take(RangesByRow))
            {
                var rows = await Task.WhenAll(nodes.Select(n => MissingRowCopy.AllOf(n, table, range, cancel)));
                if (rows.Any(r => r is null))
                {
                    atLeast = true;
                    continue;
                }
                foreach (
                    var difference in RowDifferences.Among(
                        table,
                        Enumerable
                            .Range(0, nodes.Length)
                            .ToDictionary(i => nodes[i].Name, i => (IReadOnlyList<TableRows.KeyDigest>)rows[i]!)
                    )
                )
                {
                    if (difference.Conflict)
                        conflicts++;
                    foreach (var node in difference.Missing)
                        missing[node]++;
                }
            }
            if (!more && ranges.Count <= RangesByRow)
                continue;
            // There are too many differences to compare rows. The largest number of rows on any node is a lower bound for all rows.
            atLeast = true;
            var most = sums.Max(s => s.Rows);
            for (var i = 0; i < nodes.Length; i++)
                missing[nodes[i].Name] = Math.Max(missing[nodes[i].Name], most - sums[i].Rows);
        }
        var unheard = alive.Select(r => r.Name).Except(nodes.Select(n => n.Name)).ToArray();
        var distances = heard
            .Select(i => new NodeDistance(alive[i].Name, union.Except(positions[i]!).Count, missing[alive[i].Name]))
            .ToArray();
        return new(
            at,
            unheard.Length == 0 && conflicts == 0 && !atLeast && distances.All(d => d.Rows == 0),
            distances,
            conflicts,
            atLeast,
            unheard
        );
    }
}
