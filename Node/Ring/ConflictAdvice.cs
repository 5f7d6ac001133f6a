namespace Connect.Node.Ring;

/// <summary>What to do about rows that are not the same on all nodes.</summary>
public static class ConflictAdvice
{
    /// <summary>
    /// The next command. Missing rows are copied first. For conflicting rows it shows what would be replaced if the version that most nodes
    /// have is right. If there is no such version, it lists the rows.
    /// </summary>
    public static string Next(IReadOnlyCollection<RowDifference> rows, RingCommands commands) =>
        commands.Verb(NextOrder(rows)?.Verb ?? $"repair --trust {Majority(rows)} --dry-run");

    /// <summary>The next command as an action of the console; null if it would trust a node, which the console does not offer.</summary>
    public static ConsoleOrder? NextOrder(IReadOnlyCollection<RowDifference> rows)
    {
        if (rows.Any(r => r.Missing.Count > 0) || !rows.Any(r => r.Conflict))
            return new(ConsoleAction.Repair);
        return Majority(rows) is null ? new(ConsoleAction.Checksum) : null;
    }

    /// <summary>The first node that has the most common version of every conflicting row; null if there is none.</summary>
    public static string? Majority(IReadOnlyCollection<RowDifference> rows)
    {
        IEnumerable<string>? candidates = null;
        foreach (var row in rows.Where(r => r.Conflict))
        {
            var versions = row.Contents.GroupBy(c => c.Value, c => c.Key).OrderByDescending(g => g.Count()).ToArray();
            if (versions[0].Count() == versions[1].Count())
                return null;
            candidates = candidates?.Intersect(versions[0]) ?? versions[0];
        }
        return candidates?.Order(StringComparer.Ordinal).FirstOrDefault();
    }
}
