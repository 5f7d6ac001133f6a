using System.Globalization;
using System.Text.RegularExpressions;
using CsvHelper;
using CsvHelper.Configuration;

namespace Connect.BoardWeb.Integrations.Inviting;

/// <param name="Line">Where it begins, from 1.</param>
/// <param name="Text">As it was written.</param>
internal sealed record TableRow(int Line, string[] Cells, string Text);

/// <summary>The column of a table whose heading says that it has email addresses. Other columns can have those of other people.</summary>
/// <param name="Rows">Those below the heading.</param>
internal sealed partial record AddressColumn(TableRow Header, int Index, List<TableRow> Rows)
{
    /// <summary>Titles and remarks can stand above the headings.</summary>
    private const int MaxRowsAbove = 20;

    private const int MaxColumns = 500;

    private static readonly string[] Delimiters = ["\t", ";", ",", "|"];

    public string Title => Header.Cells[Index].Replace('\n', ' ').Trim();

    /// <summary>The heading has no others beside it, so whole lines belong to it.</summary>
    public bool IsAlone => Header.Cells.Length == 1;

    /// <summary>Those of the most likely row of headings. A plain "Email" comes first, and "Manager's email" last.</summary>
    public static IEnumerable<AddressColumn> In(string text) =>
        Delimiters
            .SelectMany(delimiter => Candidates(RowsOf(text, delimiter)))
            .OrderByDescending(column => column.Header.Cells.Count(cell => cell.Length > 0))
            .ThenByDescending(column => column.Header.Cells.Length)
            .ThenBy(column => column.Header.Line)
            .ThenBy(column => OfOthers().IsMatch(column.Title))
            .ThenByDescending(column => PlainHeading().IsMatch(column.Title))
            .GroupBy(column => column.Header)
            .Take(1)
            .SelectMany(columns => columns);

    public string CellOf(TableRow row) => IsAlone ? row.Text : row.Cells.ElementAtOrDefault(Index) ?? "";

    private static IEnumerable<AddressColumn> Candidates(List<TableRow> rows) =>
        from header in rows.Take(MaxRowsAbove).TakeWhile(row => !AddressText.IsAttempt(row.Text)).Index()
        let below = rows[(header.Index + 1)..]
        from cell in header.Item.Cells.Take(MaxColumns).Index()
        where Heading().IsMatch(cell.Item)
        select new AddressColumn(header.Item, cell.Index, below) into column
        where column.Rows.Take(AddressList.MaxAddresses).Any(row => AddressText.IsAttempt(column.CellOf(row)))
        select column;

    private static List<TableRow> RowsOf(string text, string delimiter)
    {
        var format = new CsvConfiguration(CultureInfo.InvariantCulture)
        {
            Delimiter = delimiter,
            BadDataFound = null,
            IgnoreBlankLines = false,
            TrimOptions = TrimOptions.Trim,
        };
        using var parser = new CsvParser(new StringReader(text), format);
        var rows = new List<TableRow>();
        for (var line = 1; parser.Read(); line += parser.RawRecord.AsSpan().Count('\n'))
            if (parser.RawRecord.Any(char.IsLetterOrDigit))
                rows.Add(new(line, parser.Record!, parser.RawRecord.Trim()));
        return rows;
    }

    [GeneratedRegex(
        @"(?<![a-df-z])mail(?!\.\w)|courriel|corre[oi]|e-?post|sähköposti|почта|メール|邮箱|邮件|郵件|이메일",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex Heading();

    [GeneratedRegex(@"\A(e-?)?mail([ _-]?add?resse?)?\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex PlainHeading();

    [GeneratedRegex(
        "parent|guardian|manager|supervisor|emergency|secondary|eltern",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex OfOthers();
}
