using System.Globalization;
using Connect.BoardWeb.Languages;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>On which days an event takes place. They follow from its first day, and no month is skipped.</summary>
/// <param name="Kind">One of <see cref="Kinds"/>.</param>
/// <param name="Weeks">From one date to the next if it is <see cref="Weekly"/>; otherwise 1.</param>
/// <param name="LastDate">No date begins after this day. Null for no end.</param>
public sealed record Repetition(string Kind, int Weeks, DateOnly? LastDate)
{
    public const string Never = "never",
        Weekly = "weekly";

    /// <summary>On the same day, or on the last one of a shorter month; on the same weekday, such as the second Saturday; on the last such
    /// weekday. A fifth weekday is the last one.</summary>
    public const string Monthly = "monthly",
        MonthlyWeekday = "monthly-weekday",
        MonthlyLast = "monthly-last";

    public static readonly IReadOnlyList<string> Kinds = [Weekly, Monthly, MonthlyWeekday, MonthlyLast];

    /// <summary>All series end here, so that no sum of days overflows.</summary>
    public static readonly DateOnly EndOfTime = new(3000, 1, 1);

    private const int Week = 7,
        WeeksInEachMonth = 4;

    /// <summary>The shortest time between two dates.</summary>
    public TimeSpan Period => TimeSpan.FromDays(Week * (Kind == Weekly ? Weeks : WeeksInEachMonth));

    /// <summary>Null for <see cref="Never"/>, and for values that only an import can have.</summary>
    public static Repetition? Of(string kind, long weeks, DateOnly? lastDate) =>
        kind switch
        {
            Weekly => weeks is >= 1 and <= CoreTables.MaxEventWeeks ? new(kind, (int)weeks, lastDate) : null,
            _ => Kinds.Contains(kind) ? new(kind, 1, lastDate) : null,
        };

    /// <summary>Reads a day like <c>2030-05-08</c>; null if it is none.</summary>
    public static DateOnly? DayOf(string? text) =>
        DateOnly.TryParseExact(text, "yyyy-M-d", CultureInfo.InvariantCulture, DateTimeStyles.None, out var day)
        && day.Year >= DateTime.UnixEpoch.Year
        && day <= EndOfTime
            ? day
            : null;

    /// <summary>As in rows, addresses and forms; empty for null.</summary>
    public static string TextOf(DateOnly? day) => day?.ToString("O", CultureInfo.InvariantCulture) ?? "";

    public static string WeekdayOf(DateOnly day) => T["Ride.Weekdays"].Split(' ')[(int)day.DayOfWeek];

    public static bool IsInLastWeek(DateOnly day) => day.AddDays(Week).Month != day.Month;

    /// <summary>The days of a series that are not before <paramref name="from"/>, earliest first.</summary>
    public IEnumerable<DateOnly> Days(DateOnly first, DateOnly from)
    {
        for (var index = IndexNear(first, from); DayAt(first, index) is var day && (index == 0 || day <= (LastDate ?? EndOfTime)); index++)
            if (day >= from)
                yield return day;
    }

    public DateOnly FinalDay(DateOnly first) => Days(first, DayAt(first, Math.Max(0, IndexNear(first, EndOfTime) - 1))).Last();

    /// <summary>Such as "every 2 weeks on Saturday, until 8 May 2030", in the reader's language.</summary>
    public string InWords(DateOnly first)
    {
        var weekday = WeekdayOf(first);
        var rule = (Kind, WeekOf(first)) switch
        {
            (Weekly, _) => Weeks == 1 ? T["Events.EveryWeek", weekday] : T["Events.EveryWeeks", Weeks, weekday],
            (Monthly, _) => T["Events.EveryMonth", first.Day],
            (_, 0) => T["Events.EveryFirst", weekday],
            (_, 1) => T["Events.EverySecond", weekday],
            (_, 2) => T["Events.EveryThird", weekday],
            (_, 3) => T["Events.EveryFourth", weekday],
            _ => T["Events.EveryLast", weekday],
        };
        return LastDate is { } last ? T["Events.Until", rule, Times.Date(new(last, TimeOnly.MinValue, TimeSpan.Zero))] : rule;
    }

    /// <summary>From 0 for the first such weekday of a month, to 4 for the last.</summary>
    private int WeekOf(DateOnly first) => Kind == MonthlyLast ? WeeksInEachMonth : (first.Day - 1) / Week;

    /// <summary>The number of the period that has this day, or the end of the series if that is earlier.</summary>
    private int IndexNear(DateOnly first, DateOnly day)
    {
        var near = DateOnly.FromDayNumber(Math.Min(day.DayNumber, (LastDate ?? EndOfTime).DayNumber));
        var months = ((near.Year - first.Year) * 12) + near.Month - first.Month;
        return Math.Max(0, Kind == Weekly ? (near.DayNumber - first.DayNumber) / (Week * Weeks) : months);
    }

    private DateOnly DayAt(DateOnly first, int index)
    {
        if (Kind == Weekly || index == 0)
            return first.AddDays(index * Week * Weeks);
        if (Kind == Monthly)
            return first.AddMonths(index);
        var month = new DateOnly(first.Year, first.Month, 1).AddMonths(index);
        var day = month.AddDays(((first.DayOfWeek - month.DayOfWeek + Week) % Week) + (Week * WeekOf(first)));
        return day.Month == month.Month ? day : day.AddDays(-Week);
    }
}
