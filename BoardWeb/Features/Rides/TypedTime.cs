using System.Globalization;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>A day with a time, as programs send it or people type it: <c>2027-01-02T14:30:00Z</c>, <c>2.1.2027 um 14.30 Uhr</c>,
/// <c>Jan 2, 2027 2:30 pm</c>. Seconds are dropped.</summary>
/// <param name="Day">The text for <see cref="TypedDay"/>.</param>
/// <param name="Offset">From UTC; null if the text has none.</param>
internal sealed partial record TypedTime(string Day, TimeOnly Time, TimeSpan? Offset)
{
    /// <summary>The largest offset of a time zone.</summary>
    private static readonly TimeSpan MaxOffset = TimeSpan.FromHours(14);

    /// <summary>Null if the text does not end with a valid time.</summary>
    public static TypedTime? Split(string typed)
    {
        if (TypedDay.Plain(typed) is not { } text || Pattern().Match(text) is not { Success: true } match)
            return null;
        var (day, hour, half) = (match.Groups["day"].Value, Number("hour"), match.Groups["half"].Value);
        if (!Has("minute") && !Has("half") && !Has("unit"))
            return null;
        if (half.Length > 0 ? hour is < 1 or > 12 : hour > 23)
            return null;
        if (half.Length > 0)
            hour = (hour % 12) + (half == "p" ? 12 : 0);
        var offset = new TimeSpan(Number("hours"), Number("minutes"), 0);
        // In "2.1.2027 8:00-10:00", the end is no offset.
        if (offset > MaxOffset || (Has("sign") && !Has("utc") && !IsoDay().IsMatch(day)))
            return null;
        if (match.Groups["sign"].Value == "-")
            offset = -offset;
        return new(day, new(hour, Number("minute")), Has("utc") || Has("sign") ? offset : null);

        bool Has(string group) => match.Groups[group].Success;

        int Number(string group) => Has(group) ? int.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    [GeneratedRegex(
        """
            \A(?<day>.+?) ((?<=[0-9])t | [\ ,]+((at|um)\ )?)
            (?<hour>[0-9]{1,2}) ([:.](?<minute>[0-5][0-9]) (:[0-5][0-9]([.,][0-9]+)?)?)?
            (\ ?((?<half>[ap])\.?m\.? | (?<unit>uhr|h)))?
            (\ ?(?<utc>z|utc|gmt))? (\ ?(?<sign>[+-])(?<hours>[0-9]{1,2})(:?(?<minutes>[0-5][0-9]))?)?\z
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Pattern();

    [GeneratedRegex(@"\A[0-9]{4}-[0-9]{2}-[0-9]{2}\z")]
    private static partial Regex IsoDay();
}
