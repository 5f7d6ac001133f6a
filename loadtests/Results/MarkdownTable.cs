using System.Text;

namespace Connect.LoadTests.Results;

/// <summary>A table with one column for each measured thing, and one row for each value.</summary>
/// <param name="columns">The measured things.</param>
/// <param name="heading">The heading of a column.</param>
public sealed class MarkdownTable<T>(IReadOnlyList<T> columns, Func<T, string> heading)
{
    private readonly StringBuilder _text = new(
        $"| |{string.Concat(columns.Select(c => $" {heading(c)} |"))}\n| --- |{string.Concat(columns.Select(_ => " ---: |"))}\n"
    );

    /// <param name="name">The name of the value, with its unit.</param>
    /// <param name="cell">The value in a column; null if there is none.</param>
    public void Row(string name, Func<T, string?> cell) =>
        _text.Append($"| {name} |{string.Concat(columns.Select(c => $" {cell(c) ?? "-"} |"))}\n");

    public override string ToString() => _text.ToString();
}
