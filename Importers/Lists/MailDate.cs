using System.Globalization;
using System.Text.RegularExpressions;
using MimeKit.Utils;

namespace Connect.Importers.Lists;

/// <summary>Reads dates of emails, also in the formats of old and wrong programs.</summary>
internal static partial class MailDate
{
    /// <summary>The time; null if the text is not a date. A time without a zone is read as UTC.</summary>
    public static DateTimeOffset? Of(string text)
    {
        // In 2000, some programs wrote the year as 100.
        text = YearFrom1900().Replace(text.Trim(), year => $"{year.Groups[1].Value} 20{year.Groups[2].Value} ");
        if (Standard(text) is { } time)
            return time;
        // "Mon Jan  5 10:00:00 2004"
        if (MboxReader.TimeOf(text) is { } marked)
            return marked;
        // Without a year, the result would depend on the day of the import.
        const DateTimeStyles utc = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal | DateTimeStyles.AllowWhiteSpaces;
        return Year().IsMatch(text) && DateTime.TryParse(text, CultureInfo.InvariantCulture, utc, out var other) ? other : null;
    }

    /// <summary>
    /// Reads the forms that MimeKit knows. Ids of posts depend on the time, so the result must not change with its version.
    /// </summary>
    public static DateTimeOffset? Standard(string text)
    {
        // Zone names, AM and PM count only in capitals. "?" makes MimeKit ignore the others.
        text = ZoneWord().Replace(text, word => word.Value.Any(char.IsLower) ? "?" : word.Value);
        // An offset can have 60 minutes or more: +0060 becomes +0100.
        text = ZoneOverAnHour().Replace(text, zone => $"{int.Parse(zone.Value, CultureInfo.InvariantCulture) - 60 + 100:D4}");
        return DateUtils.TryParse(text, out var time) ? time : null;
    }

    [GeneratedRegex(@"\b(?:[a-z]|[ap]m|utc?|gmt|[ecmp][sd]t|[jk]st)\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, 1000)]
    private static partial Regex ZoneWord();

    [GeneratedRegex(@"(?:\b(?:0[0-9]|1[0-3])|(?<=\s[+-])[0-9]?)[6-9][0-9]\b", RegexOptions.CultureInvariant, 1000)]
    private static partial Regex ZoneOverAnHour();

    [GeneratedRegex(@"\b(19|20)\d\d\b", RegexOptions.CultureInvariant, 1000)]
    private static partial Regex Year();

    [GeneratedRegex(@"\b(\d{1,2}[ -][A-Z][a-z]{2})[ -]1(\d\d) ", RegexOptions.CultureInvariant, 1000)]
    private static partial Regex YearFrom1900();
}
