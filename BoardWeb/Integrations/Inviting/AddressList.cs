using System.Globalization;
using System.Text;
using Connect.Node.Mail;

namespace Connect.BoardWeb.Integrations.Inviting;

/// <summary>Why an entry of a list gets no invitation.</summary>
public enum ListFault
{
    NoAddress,
    Invalid,
    OpenQuote,
    Repeated,
    HasAccount,
    Invited,
}

/// <param name="Line">From 1.</param>
/// <param name="Text">An address in lower case, or what was written instead.</param>
public sealed record ListEntry(int Line, string Text, ListFault? Fault = null);

/// <summary>The addresses in a pasted text or a file: lines, the recipients of an email, a table, or vCards. It has no I/O.</summary>
/// <param name="Columns">The headings of the columns with addresses. Only the first was read. Without any, all was read.</param>
public sealed record AddressList(IReadOnlyList<ListEntry> Entries, IReadOnlyList<string> Columns)
{
    /// <summary>In bytes or characters. 2 MiB: an address book with a hundred columns.</summary>
    public const int MaxSize = 2 << 20;

    /// <summary>The most addresses that are invited at once.</summary>
    public const int MaxAddresses = 1000;

    /// <summary>The distance of the full-width forms, which keyboards for Chinese and Japanese produce, from ASCII.</summary>
    private const int FullWidth = '＠' - '@';

    public IEnumerable<string> Addresses => Entries.Where(entry => entry.Fault is null).Select(entry => entry.Text);

    /// <summary>Null if the file is no text, for example a workbook.</summary>
    public static string? TextOf(byte[] file)
    {
        var text = file switch
        {
            [0xFF, 0xFE, ..] or [> 0, 0, > 0, 0, ..] => Encoding.Unicode.GetString(file),
            [0xFE, 0xFF, ..] or [0, > 0, 0, > 0, ..] => Encoding.BigEndianUnicode.GetString(file),
            _ => MailCharset.Decode(file, null),
        };
        // Exports of databases can have a stray zero. In compressed files, every 256th byte is one.
        return text.AsSpan().Count('\0') > 1 + (text.Length / 1000) || text.StartsWith("%PDF", StringComparison.Ordinal) ? null : text;
    }

    /// <param name="chosen">One of <see cref="Columns"/>; any other text counts as no choice.</param>
    public static AddressList Of(string text, string? chosen = null)
    {
        text = string.Concat(text.ReplaceLineEndings("\n").Where(c => char.GetUnicodeCategory(c) != UnicodeCategory.Format).Select(Plain));
        var isCards = text.TrimStart().StartsWith("BEGIN:VCARD", StringComparison.OrdinalIgnoreCase);
        var columns = isCards ? [] : AddressColumn.In(text).OrderBy(column => column.Title != chosen).ToList();
        var seen = new HashSet<string>();
        var entries = columns.Count == 0 ? InLines(text, isCards) : InColumn(columns[0]);
        return new(
            [.. entries.Select(e => e.Fault is null && !seen.Add(e.Text) ? e with { Fault = ListFault.Repeated } : e)],
            columns.ConvertAll(column => column.Title)
        );
    }

    /// <summary>The list in which these addresses are left out.</summary>
    public AddressList Without(IReadOnlySet<string> addresses, ListFault why) =>
        this with
        {
            Entries = [.. Entries.Select(e => e.Fault is null && addresses.Contains(e.Text) ? e with { Fault = why } : e)],
        };

    private static char Plain(char c) =>
        c switch
        {
            >= '！' and <= '～' => (char)(c - FullWidth),
            '\u2010' or '\u2011' => '-',
            not ('\t' or '\n') when char.IsWhiteSpace(c) || char.IsControl(c) => ' ',
            _ => c,
        };

    private static IEnumerable<ListEntry> InLines(string text, bool isCards) =>
        from line in text.Split('\n').Index()
        where
            isCards
                ? line.Item.Split(':', ';')[0].EndsWith("EMAIL", StringComparison.OrdinalIgnoreCase)
                : line.Item.Any(char.IsLetterOrDigit)
        from entry in EntriesIn(line.Index + 1, line.Item, line.Item, hasNames: true)
        select entry;

    /// <summary>A quote that is never closed makes one cell of the following lines.</summary>
    private static IEnumerable<ListEntry> InColumn(AddressColumn column) =>
        column.Rows.SelectMany(row =>
            row.Text.Contains('\n') && row.Text.AsSpan().Count('"') % 2 == 1
                ? row.Text.Split('\n').Select((line, i) => new ListEntry(row.Line + i, line, ListFault.OpenQuote))
                : EntriesIn(row.Line, column.CellOf(row), row.Text, hasNames: column.IsAlone)
        );

    private static IEnumerable<ListEntry> EntriesIn(int line, string text, string whole, bool hasNames) =>
        AddressText
            .In(text, hasNames)
            .Distinct()
            .Select(found => new ListEntry(line, found.Text, found.IsValid ? null : ListFault.Invalid))
            .DefaultIfEmpty(new(line, whole.Trim(), ListFault.NoAddress));
}
