namespace Connect.LoadTests.Results;

/// <summary>Writes the tables of reports. Cells are separated by <c>" | "</c>. Columns of numbers are aligned to the right.</summary>
public static class MarkdownTable
{
    /// <summary>A table with one row for each item. It ends with a line break.</summary>
    /// <param name="headings">Like <c>"page | ms"</c>.</param>
    /// <param name="row">Like <c>p => $"{p.Name} | {p.Time:0.0}"</c>.</param>
    public static string Of<T>(IEnumerable<T> items, string headings, Func<T, string> row) => Of(headings, [.. items.Select(row)]);

    /// <summary>A table with these rows. It ends with a line break.</summary>
    public static string Of(string headings, params string[] rows)
    {
        var cells = rows.Select(row => row.Split(" | ")).ToList();
        var rule = headings.Split(" | ").Select((_, i) => i > 0 && HasNumber(cells, i) ? "---:" : "---");
        return string.Concat(rows.Prepend(string.Join(" | ", rule)).Prepend(headings).Select(Line));
    }

    private static bool HasNumber(List<string[]> rows, int column) =>
        rows.Exists(row => row.ElementAtOrDefault(column)?.TrimStart('*', '-', '+') is [>= '0' and <= '9', ..]);

    private static string Line(string cells) => $"| {cells} |\n".Replace("|  |", "| |", StringComparison.Ordinal);
}

/// <summary>A table with one column for each measured thing, and one row for each value.</summary>
/// <param name="columns">The measured things.</param>
/// <param name="heading">The heading of a column.</param>
public sealed class MarkdownTable<T>(IReadOnlyList<T> columns, Func<T, string> heading)
{
    private readonly List<string> _rows = [];

    /// <param name="name">The name of the value, with its unit.</param>
    /// <param name="cell">The value in a column; null if there is none.</param>
    public void Row(string name, Func<T, string?> cell) => _rows.Add(name + string.Concat(columns.Select(c => $" | {cell(c) ?? "-"}")));

    public override string ToString() => MarkdownTable.Of(string.Concat(columns.Select(c => $" | {heading(c)}")), [.. _rows]);
}
