using System.Text;
using CsvHelper;

namespace Connect.LoadTests.ScenarioFiles.Syntax;

/// <summary>Reads the columns of a CSV file that a scenario uses. The header is the first row that has all of them, which also tells the
/// separator.</summary>
internal static class CsvTable
{
    /// <summary>Spreadsheets can have a title, notes and empty rows above the header.</summary>
    private const int MaxRowsAboveHeader = 20;

    /// <summary>The first one is for files with one column. A comma is part of their values.</summary>
    private static readonly char[] Separators = ['\u001F', ',', ';', '\t', '|'];

    private sealed record Row(int Line, string[] Fields, bool HasOpenQuote);

    /// <param name="path">The file.</param>
    /// <param name="named">The place that names the file.</param>
    /// <param name="columns">The columns, each with the place of its first use.</param>
    /// <returns>At least one row, with the values in the order of the columns.</returns>
    /// <exception cref="ScenarioFileException">The file cannot be read, lacks a column, or has a broken row.</exception>
    public static string[][] Read(string path, FileNode named, IReadOnlyList<(string Name, FileNode Use)> columns)
    {
        var text = TextFile.Read(path, cause => named.Mistake($"{path} cannot be read. {cause}"));
        var candidates = Separators.SelectMany(s => Rows(text, s, padded: true).Take(MaxRowsAboveHeader + 1).Select(row => (s, row)));
        var (separator, header) = candidates
            .OrderByDescending(c => columns.Count(column => Places(c.row, column.Name).Length > 0))
            .ThenBy(c => c.row.Line)
            .ThenByDescending(c => c.row.Fields.Length)
            .FirstOrDefault();
        if (header is null)
            throw named.Mistake($"{path} is empty.");
        int[] places = [.. columns.Select(column => Place(path, header, column.Name, column.Use))];
        // Spaces belong to a value, unless the header shows that they only align the columns.
        var isPadded = Rows(text, separator, padded: false).FirstOrDefault(r => r.Line == header.Line)?.Fields.Any(f => f != f.Trim());
        var rows = Rows(text, separator, isPadded ?? true).Where(row => row.Line > header.Line);
        string[][] values = [.. rows.Select(row => Values(path, row, header, places))];
        return values.Length > 0 ? values : throw new ScenarioFileException(path, header.Line, "There are no rows below the header.");
    }

    private static int[] Places(Row header, string column) =>
        [.. header.Fields.Index().Where(f => f.Item.Trim().Equals(column, StringComparison.OrdinalIgnoreCase)).Select(f => f.Index)];

    // The message does not list the columns. Without a header, they would be the first row, which can have a password.
    private static int Place(string path, Row header, string column, FileNode use) =>
        Places(header, column) switch
        {
            [var place] => place,
            [] => throw use.Mistake(
                $"{path} has no column '{column}'.{Section.Suggestion(column, header.Fields)} Its first row must name the columns."
            ),
            _ => throw new ScenarioFileException(path, header.Line, $"The header has the column '{column}' twice."),
        };

    private static string[] Values(string path, Row row, Row header, int[] places)
    {
        if (row.HasOpenQuote)
            throw new ScenarioFileException(
                path,
                row.Line,
                "A value begins with a quote, and does not end with one. Write \" in it as \"\"."
            );
        if (row.Fields.Skip(header.Fields.Length).Any(field => field.Length > 0) || places.Any(place => place >= row.Fields.Length))
            throw new ScenarioFileException(
                path,
                row.Line,
                $"The header has {header.Fields.Length} columns, and this row has {row.Fields.Length}. "
                    + "Put a value with the separator or a line break in quotes."
            );
        return [.. places.Select(place => row.Fields[place])];
    }

    /// <summary>The rows that are not empty.</summary>
    private static IEnumerable<Row> Rows(string text, char separator, bool padded)
    {
        var format = new CsvReaderOptions
        {
            Separator = separator,
            HasHeader = false,
            DetectSeparatorHint = false,
            TrackLineNumbers = true,
            TrimWhitespace = padded,
            WhitespaceCharacters = " ",
        };
        using var reader = CsvReader.FromText(text, format);
        while (reader.Read())
        {
            var fields = reader.Current.ToArray();
            if (!fields.All(string.IsNullOrWhiteSpace))
                yield return new((int)reader.LineNumber, fields, fields.Where(HasOpenQuote).Any());
        }

        // A quote inside of a value without quotes is an ordinary character. OnMalformedRecord would name only a row's first fault.
        bool HasOpenQuote(string value, int index) =>
            reader.GetRawSpan(index) is [(byte)'"', ..] raw
            && Encoding.UTF8.GetString(padded ? raw.TrimEnd((byte)' ') : raw)
                != $"\"{value.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }
}
