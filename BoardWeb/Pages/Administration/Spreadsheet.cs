using System.Globalization;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Writes CSV in which no text becomes a formula.</summary>
public static partial class Spreadsheet
{
    /// <summary>Without it, Excel does not read the file as UTF-8.</summary>
    private const string ByteOrderMark = "\uFEFF";

    /// <summary>Begins a download with its first line.</summary>
    /// <returns>The separator for the other lines.</returns>
    public static async Task<char> BeginAsync(HttpResponse response, string file, IEnumerable<string> titles, CancellationToken cancel)
    {
        var separator = SeparatorOf(CultureInfo.CurrentCulture);
        response.ContentType = "text/csv; charset=utf-8";
        response.Headers.ContentDisposition = $"attachment; filename=\"{file}\"";
        response.Headers.CacheControl = "no-store";
        await response.WriteAsync(ByteOrderMark + Line(titles, separator), cancel);
        return separator;
    }

    /// <summary>Excel expects semicolons where numbers have a decimal comma.</summary>
    public static char SeparatorOf(CultureInfo language) => language.NumberFormat.NumberDecimalSeparator == "," ? ';' : ',';

    /// <summary>A line with its end. An apostrophe marks what could be a formula as text.</summary>
    public static string Line(IEnumerable<string> cells, char separator) =>
        string.Join(separator, cells.Select(cell => $"\"{Formula().Replace(cell, "'").Replace("\"", "\"\"", StringComparison.Ordinal)}\""))
        + "\r\n";

    /// <summary>The start of a cell, and each place where a program that expects another separator begins one.</summary>
    [GeneratedRegex(@"^(?=[\t\r\n])|(?<=^|[,;\t\r\n])(?=[\s\p{Cc}\p{Cf}""]*[=+\-@\uFF1D\uFF0B\uFF0D\uFF20])")]
    private static partial Regex Formula();
}
