using System.Globalization;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Languages;

/// <summary>Formats times for readers, in UTC. The browser's script converts them to local time.</summary>
public static class Times
{
    public static string Format(DateTimeOffset time) => time.UtcDateTime.ToString(T["Format.Time"], CultureInfo.CurrentCulture);

    /// <summary>How long ago something happened, for narrow columns: "now", "3 min", "5 h", "2 d", then the date.</summary>
    public static string Ago(DateTimeOffset time, DateTimeOffset now) =>
        (now - time) switch
        {
            { TotalMinutes: < 1 } => T["Ago.Now"],
            { TotalHours: < 1 } past => T["Ago.Minutes", past.Minutes],
            { TotalDays: < 1 } past => T["Ago.Hours", past.Hours],
            { TotalDays: < 8 } past => T["Ago.Days", past.Days],
            { TotalDays: < 300 } => time.UtcDateTime.ToString(T["Format.Day"], CultureInfo.CurrentCulture),
            _ => time.UtcDateTime.ToString(T["Format.Month"], CultureInfo.CurrentCulture),
        };

    /// <summary>As <see cref="Ago"/>, but older times are complete dates.</summary>
    public static string Recent(DateTimeOffset time, DateTimeOffset now) => (now - time).TotalDays < 8 ? Ago(time, now) : Date(time);

    public static string Date(DateTimeOffset time) => time.UtcDateTime.ToString(T["Format.Date"], CultureInfo.CurrentCulture);

    /// <summary>Hours and minutes, for the heads of columns.</summary>
    public static string Clock(DateTimeOffset time) => time.UtcDateTime.ToString("HH:mm", CultureInfo.InvariantCulture);

    /// <summary>For a date input.</summary>
    public static string Day(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    /// <summary>For a <c>datetime</c> attribute.</summary>
    public static string Iso(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);

    /// <summary>A <c>time</c> element for use in a sentence.</summary>
    public static IHtmlContent Element(DateTimeOffset time) =>
        new HtmlFormattableString("<time datetime=\"{0}\">{1}</time>", Iso(time), Format(time));
}
