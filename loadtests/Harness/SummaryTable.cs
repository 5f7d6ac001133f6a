using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Harness;

/// <summary>A table of distributions.</summary>
public static class SummaryTable
{
    /// <param name="heading">That of the names, with the unit.</param>
    public static string Of(string heading, params (string Name, Summary Values)[] rows) =>
        MarkdownTable.Of(rows, $"{heading} | min | median | p90 | p99 | max | n", row => $"{row.Name} | {Cells(row.Values)}");

    private static string Cells(Summary s) =>
        s.Count == 0 ? "- | - | - | - | - | 0" : $"{s.Min:0.##} | {s.P50:0.##} | {s.P90:0.##} | {s.P99:0.##} | {s.Max:0.##} | {s.Count}";
}
