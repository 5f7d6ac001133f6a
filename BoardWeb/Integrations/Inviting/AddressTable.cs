using System.Text.RegularExpressions;
using CsvHelper;

namespace Connect.BoardWeb.Integrations.Inviting;

/// <param name="Line">Where it begins, from 1.</param>
/// <param name="Text">As it was written.</param>
internal sealed record TableRow(int Line, string[] Cells, string Text)
{
    /// <summary>The indexes of the cells with a valid address.</summary>
    public int[] WithAddress => field ??= [.. Cells.Index().Where(cell => AddressText.HasValid(cell.Item)).Select(cell => cell.Index)];

    public int Filled => Cells.Count(cell => cell.Length > 0);

    public string this[int index] => Cells.ElementAtOrDefault(index) ?? "";
}

/// <summary>A table and its columns with email addresses. Some of these can have the addresses of other people.</summary>
/// <param name="Header">Null if the table has no headings.</param>
/// <param name="Above">The titles and remarks above the headings.</param>
/// <param name="Rows">Those below the headings.</param>
/// <param name="Columns">Their indexes. A plain "Email" comes first, and "Manager's email" last.</param>
internal sealed partial record AddressTable(TableRow? Header, List<TableRow> Above, List<TableRow> Rows, List<int> Columns)
{
    private const int MaxRowsAbove = 20,
        MaxColumns = 500;

    private static readonly char[] Delimiters = ['\t', ';', ',', '|'];

    /// <summary>The heading has no others beside it, so whole lines belong to it.</summary>
    public bool IsAlone => Header?.Cells.Length == 1;

    /// <summary>It can also be the recipients of an email, in several lines.</summary>
    public bool MayBeRecipients =>
        Header is null
        && !Rows.Exists(row => row.Text.Contains('\t'))
        && (Rows.Exists(row => row.Text.Contains('<')) || Rows.TrueForAll(row => row.WithAddress.Length is 0 || IsFull(row)));

    /// <summary>That the row above is the headings: known ones come first, then those with as many cells as a row below.</summary>
    private int Likelihood { get; init; }

    /// <summary>Null if the text is a list: it has neither a known heading nor several columns with addresses.</summary>
    public static AddressTable? In(string text)
    {
        var readings = Array.ConvertAll(Delimiters, delimiter => RowsOf(text, delimiter));
        var headed = readings
            .SelectMany(rows => Enumerable.Range(0, Math.Min(rows.Count, MaxRowsAbove)).Select(index => Below(rows, index)))
            .OfType<AddressTable>()
            .OrderByDescending(table => table.Likelihood)
            .ThenByDescending(table => table.Header!.Filled)
            .ThenByDescending(table => table.Header!.Cells.Length)
            .ThenBy(table => table.Header!.Line)
            .FirstOrDefault();
        return headed is { IsAlone: false }
            ? headed
            : readings.Select(WithoutHeadings).FirstOrDefault(table => table is not null) ?? headed;
    }

    /// <summary>No two columns have the same one. Without a heading, its first address stands for a column.</summary>
    public string TitleOf(int column)
    {
        var title = Header?[column].Replace('\n', ' ').Trim() ?? "";
        if (title.Length > 0 && Header!.Cells.Count(cell => cell == Header[column]) == 1)
            return title;
        var example = Rows.Find(row => AddressText.IsAttempt(row[column]))![column];
        return $"{column + 1}: {(title.Length > 0 ? title : AddressText.In(example, hasNames: true).FirstOrDefault().Text)}";
    }

    private static bool IsFull(TableRow row) => row.WithAddress.Length == row.Filled;

    /// <summary>Null if the row with this index is not the headings of the rows below.</summary>
    private static AddressTable? Below(List<TableRow> rows, int index)
    {
        var header = rows[index];
        if (AddressText.IsMentionedIn(header.Text))
            return null;
        var (above, below) = (rows[..index], rows[(index + 1)..]);
        var sample = below.Take(AddressList.MaxAddresses).ToList();
        var known = Enumerable
            .Range(0, Math.Min(header.Cells.Length, MaxColumns))
            .Where(i => Heading().IsMatch(header[i]) && !AddressText.IsAttempt(header[i]))
            .Where(i => sample.Exists(row => AddressText.IsAttempt(header.Cells.Length == 1 ? row.Text : row[i])))
            .ToList();
        var columns = header.Cells.Length == 1 ? known : [.. known.Union(ColumnsIn(below)).Order()];
        // Among the rows of people, a cell can say "no email".
        var isFirst = !above.Exists(row => header.Cells.Length == 1 ? row.WithAddress.Length > 0 : IsOfPerson(row));
        var isHeader =
            known.Count > 0
                ? isFirst || known.Count > 1 || known.Exists(i => PlainHeading().IsMatch(header[i]))
                : isFirst && columns.Count > 1 && header.Filled > 1 && columns.TrueForAll(i => i < header.Cells.Length);
        if (!isHeader)
            return null;
        var ranked = columns
            .OrderBy(i => OfOthers().IsMatch(header[i]))
            .ThenByDescending(i => PlainHeading().IsMatch(header[i]))
            .ThenByDescending(known.Contains);
        var likelihood = (known.Count > 0 ? 2 : 0) + (known.Count == 0 && below[^1].Cells.Length == header.Cells.Length ? 1 : 0);
        return new(header, above, below, [.. ranked]) { Likelihood = header.Cells.Length == 1 ? 0 : likelihood };

        bool IsOfPerson(TableRow row) => row.Filled >= header.Filled && row.WithAddress.Any(i => !row[i].Contains(' '));
    }

    /// <summary>In a list, a comma in a name moves the address to another cell. So that alone makes no second column.</summary>
    private static AddressTable? WithoutHeadings(List<TableRow> rows)
    {
        var people = rows.FindAll(row => row.WithAddress.Length > 0);
        var isRegular = people.Exists(row => row.WithAddress.Length > 1) || people.DistinctBy(row => row.Cells.Length).Count() == 1;
        return people.Count > 1 && isRegular && ColumnsIn(people) is [_, _, ..] columns ? new(null, [], rows, columns) : null;
    }

    private static List<int> ColumnsIn(List<TableRow> rows) =>
        [.. rows.SelectMany(row => row.WithAddress).Distinct().Order().Take(MaxColumns)];

    private static List<TableRow> RowsOf(string text, char delimiter)
    {
        var format = new CsvReaderOptions
        {
            Separator = delimiter,
            HasHeader = false,
            DetectSeparatorHint = false,
            TrackLineNumbers = true,
            TrimWhitespace = true,
            WhitespaceCharacters = " ",
        };
        using var reader = CsvReader.FromText(text, format);
        var rows = new List<TableRow>();
        while (reader.Read())
            if (reader.Current.ToString() is var written && written.Any(char.IsLetterOrDigit))
                rows.Add(new((int)reader.LineNumber, reader.Current.ToArray(), written.Trim()));
        return rows;
    }

    [GeneratedRegex(
        @"(?<![a-df-z])mail(?!\.\w)|courriel|messagerie|corre[oi]|e-?post|sähköposti|почта|メール|邮箱|邮件|郵件|이메일|principal ?name",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex Heading();

    [GeneratedRegex(@"\A(e-?)?mail([ _-]?add?resse?)?\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex PlainHeading();

    [GeneratedRegex(
        "parent|guardian|father|manager|supervisor|emergency|second|alternat|other|proxy|alias|recovery"
            + "|eltern|padre|madre|tutor|responsáve|保護者|緊急|家长|家長",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex OfOthers();
}
