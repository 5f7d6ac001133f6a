using Connect.Node.Ring;

namespace Connect.Cli.Output;

/// <summary>What a repair changed and what is left, for a terminal.</summary>
internal static class RepairText
{
    /// <summary>Rows that are named.</summary>
    private const int Named = 20;

    /// <summary>Printed after a dry run that found something to do.</summary>
    private const string WithoutDryRun = "Nothing was changed. To do this, run the same command without --dry-run.";

    public static void Write(TextWriter output, RepairReport report)
    {
        var copied = report
            .Nodes.SelectMany(n => n.Added.Where(a => a.Value > 0).Select(a => (n.Node, Table: a.Key, Rows: a.Value)))
            .ToArray();
        foreach (var (node, table, rows) in copied)
            output.WriteLine($"{node} {(report.DryRun ? "would copy" : "copied")} {RowCount.Text(rows)} of {table}.");
        foreach (var node in report.Nodes.Where(n => n.Deleted > 0))
            output.WriteLine(
                $"{node.Node} {(report.DryRun ? "would" : "did")} not copy {RowCount.Text(node.Deleted)}: deleted, or held back."
            );
        var unfinished = report.Nodes.Where(n => n.Unheard.Count > 0).ToArray();
        var isComplete = unfinished.Length == 0 && report.Unheard.Count == 0;
        if (copied.Length == 0)
            output.WriteLine(isComplete ? "No node lacks a row that another one has." : "No row can be copied now.");
        else if (report.DryRun)
            output.WriteLine(WithoutDryRun);
        // Both sides name a conflict, each with the other one in brackets.
        var conflicts = report.Nodes.SelectMany(n => n.Conflicts).Select(c => c.Split(" (")[0]).Distinct().ToArray();
        if (report.DryRun && conflicts.Length > 0)
            WrappedText.Write(
                output,
                $"{RowCount.Text(conflicts.Length)} with different contents would not be changed: "
                    + string.Join(", ", conflicts.Take(Named))
            );
        Silent(output, report.Unheard);
        foreach (var node in unfinished)
            WrappedText.Write(
                output,
                $"{node.Node} got no answer from {string.Join(", ", node.Unheard)}, or one of them is behind. Try again later."
            );
    }

    public static void Write(TextWriter output, TrustReport report)
    {
        foreach (var node in report.Nodes.Where(n => n.Replaced.Count > 0))
        {
            output.WriteLine(
                $"{node.Node} {(report.DryRun ? "would replace" : "replaced")} {RowCount.Text(node.Replaced.Count)} "
                    + $"with the version of {report.Trusted}:"
            );
            foreach (var row in node.Replaced.Take(Named))
                output.WriteLine($"  {row.Table} {row.Key}  {row.Was[..8]} -> {row.Becomes[..8]}");
            if (node.Replaced.Count > Named)
                output.WriteLine($"  and {node.Replaced.Count - Named} more; --json lists them");
            if (node.Saved is { } file)
                output.WriteLine($"  The old versions are in {file} on {node.Node}.");
        }
        if (report.Nodes.All(n => n.Replaced.Count == 0))
            output.WriteLine("There is no row to replace.");
        else if (report.DryRun)
            output.WriteLine(WithoutDryRun);
        foreach (var (node, row) in report.Nodes.SelectMany(n => n.Left.Select(l => (n.Node, l))))
            WrappedText.Write(output, $"{node} did not change {row}");
        if (report.Note.Length > 0)
            WrappedText.Write(output, $"Note: {report.Note}");
        Silent(output, report.Unheard);
    }

    /// <summary>Whether all nodes are equal now, and otherwise the next command.</summary>
    public static void Left(TextWriter output, Terminal terminal, ChecksumReport now, RingCommands commands)
    {
        if (now.Equal)
        {
            output.WriteLine(
                $"{terminal.Good("equal")}: {(now.NotCompared.Count == 0 ? "all" : "the compared")} nodes have the same rows."
            );
            NotCompared(output, now);
            return;
        }
        var count = $"{RowCount.Text(now.Differences.Count)}{(now.MoreDifferences ? " or more" : "")}";
        string[] reasons = [$"{count} still {(now.Differences.Count == 1 ? "differs" : "differ")}", now.Note];
        WrappedText.Write(
            output,
            $"{terminal.Bad("not equal")}: {string.Join("; ", reasons.Skip(now.Differences.Count == 0 ? 1 : 0).Where(r => r.Length > 0))}"
        );
        NotCompared(output, now);
        foreach (var row in now.Differences.Take(Named))
            WrappedText.Write(output, $"  {row.Table} {row.Key}: {What(row)}");
        if (now.Differences.Count > Named)
            output.WriteLine($"  and {now.Differences.Count - Named} more");
        Next(output, now.Differences, commands);
    }

    /// <summary>Names the members about whose rows a comparison says nothing.</summary>
    public static void NotCompared(TextWriter output, ChecksumReport report)
    {
        if (report.NotComparedText() is { } text)
            WrappedText.Write(output, text);
    }

    /// <summary>The commands that an operator can use next. If no version of the rows is the most common one, the operator has to
    /// choose.</summary>
    public static void Next(TextWriter output, IReadOnlyCollection<RowDifference> rows, RingCommands commands)
    {
        if (rows.Count == 0)
            return;
        if (rows.Any(r => r.Missing.Count > 0) || ConflictAdvice.Majority(rows) is not null)
        {
            output.WriteLine($"Next: {ConflictAdvice.Next(rows, commands)}");
            return;
        }
        output.WriteLine("Choose the node whose version is right. These commands only show what would be replaced:");
        foreach (var node in rows.Where(r => r.Conflict).SelectMany(r => r.Contents.Keys).Distinct().Order(StringComparer.Ordinal))
            output.WriteLine($"  {commands.Verb($"repair --trust {node} --dry-run")}");
    }

    /// <summary>What is different about a row.</summary>
    public static string What(RowDifference row)
    {
        var missing = row.Missing.Count > 0 ? $"missing on {string.Join(", ", row.Missing)}" : "";
        if (!row.Conflict)
            return missing;
        var versions = row
            .Contents.GroupBy(c => c.Value, c => c.Key)
            .OrderByDescending(g => g.Count())
            .ThenBy(g => g.Key, StringComparer.Ordinal)
            .Select(g => $"{string.Join(", ", g)} {(g.Count() == 1 ? "has" : "have")} {g.Key[..8]}");
        return string.Join("; ", versions.Prepend(missing).Where(part => part.Length > 0));
    }

    private static void Silent(TextWriter output, IEnumerable<string> nodes)
    {
        var silent = nodes.Distinct().Order(StringComparer.Ordinal).ToArray();
        if (silent.Length > 0)
            output.WriteLine($"No answer from {string.Join(", ", silent)}.");
    }
}
