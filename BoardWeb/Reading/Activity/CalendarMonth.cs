using System.Globalization;

namespace Connect.BoardWeb.Reading.Activity;

/// <summary>A month in UTC.</summary>
/// <param name="Number">The months since January of the year 0.</param>
public readonly record struct CalendarMonth(int Number)
{
    /// <summary>Some browsers have no control for months, so people type them.</summary>
    private static readonly string[] Formats = ["yyyy-M", "yyyy-M-d", "yyyy/M", "M/yyyy", "M.yyyy"];

    public DateTime FirstDay => new(Number / 12, (Number % 12) + 1, 1, 0, 0, 0, DateTimeKind.Utc);

    public static CalendarMonth Of(DateTimeOffset time) => Of(time.UtcDateTime);

    /// <summary>Null unless the text names a month since 1970, the earliest time of an id.</summary>
    public static CalendarMonth? Parse(string? text) =>
        DateTime.TryParseExact(text?.Trim(), Formats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var day)
        && day >= DateTime.UnixEpoch
            ? Of(day)
            : null;

    /// <summary>This month, the last one, and all between them.</summary>
    public IEnumerable<CalendarMonth> Through(CalendarMonth last) =>
        Enumerable.Range(Number, Math.Max(0, last.Number - Number + 1)).Select(number => new CalendarMonth(number));

    /// <summary>Like <c>2026-03</c>.</summary>
    public override string ToString() => FirstDay.ToString("yyyy-MM", CultureInfo.InvariantCulture);

    private static CalendarMonth Of(DateTime day) => new((day.Year * 12) + day.Month - 1);
}
