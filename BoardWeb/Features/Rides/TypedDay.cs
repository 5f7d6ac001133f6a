using System.Globalization;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Reads a day as people type it in English or German (docs/use/rides.md). The result does not depend on the reader's
/// language. A text that can mean two days is refused.</summary>
internal static partial class TypedDay
{
    /// <summary>Other years are typing errors, and could overflow in calculations.</summary>
    public const int FirstYear = 2000,
        LastYear = 2999;

    /// <summary>In characters; twice a day and a time with all words written out.</summary>
    private const int MaxLength = 120;

    /// <summary>A day without a year is the next such day, unless the last one was within this many days.</summary>
    private const int RecentDays = 31;

    /// <summary>The shortest abbreviations, in letters.</summary>
    private const int MinMonth = 3,
        MinWeekday = 2;

    private static readonly (string Name, int Number)[] Months =
    [
        .. NamesOf(language => Texts.In(language, "Format.Months")).Select(month => (month.Name, month.Number + 1)),
        ("janner", 1),
        ("maerz", 3),
        ("mrz", 3),
    ];

    private static readonly (string Name, int Number)[] Weekdays = [.. NamesOf(language => Texts.In(language, "Ride.Weekdays"))];

    /// <summary>The text in lower case with single spaces; null if it is too long.</summary>
    public static string? Plain(string typed) => typed.Length > MaxLength ? null : Spaces().Replace(typed, " ").Trim().ToLowerInvariant();

    /// <param name="isToday">False if <paramref name="today"/> can be wrong by a day. Then words like "tomorrow" are refused.</param>
    /// <returns>The day, or the error.</returns>
    public static (DateOnly? Day, string? Fault) Read(string typed, DateOnly today, bool isToday)
    {
        var text = Plain(typed) ?? "";
        if (isToday && DaysAhead(text) is { } ahead)
            return (today.AddDays(ahead), null);
        int? weekday = null;
        if (FirstWord().Match(text) is { Success: true } first && NumberOf(first.Groups["word"].Value, Weekdays, MinWeekday) is { } named)
            (weekday, text) = (named, text[first.Length..]);
        var days = Meanings(text, today).OfType<DateOnly>().Distinct().ToList();
        return days.FindAll(day => weekday is null || weekday == (int)day.DayOfWeek) switch
        {
            [var day] => (day, null),
            [var one, var other] => (null, T["Ride.DayAmbiguous", Iso(one), Iso(other)]),
            _ => (null, days.Count > 0 ? T["Ride.WeekdayWrong"] : T["Ride.DayInvalid"]),
        };

        static string Iso(DateOnly day) => day.ToString("O", CultureInfo.InvariantCulture);
    }

    private static int? DaysAhead(string text) =>
        Folded(text) switch
        {
            "today" or "heute" => 0,
            "tomorrow" or "morgen" => 1,
            "ubermorgen" or "uebermorgen" => 2,
            _ => null,
        };

    private static IEnumerable<DateOnly?> Meanings(string text, DateOnly today)
    {
        if (OneOrder().Match(text) is { Success: true } match)
            yield return DayOf(match, "day", "month", today);
        if (BothOrders().Match(text) is not { Success: true } both)
            yield break;
        yield return DayOf(both, "one", "other", today);
        yield return DayOf(both, "other", "one", today);
    }

    private static DateOnly? DayOf(Match match, string dayGroup, string monthGroup, DateOnly today)
    {
        var (day, name, year) = (Number(match.Groups[dayGroup].Value), match.Groups["name"], match.Groups["year"].Value);
        var month = name.Success ? NumberOf(name.Value, Months, MinMonth) ?? 0 : Number(match.Groups[monthGroup].Value);
        return year.Length > 0
            ? In(Number(year) + (year.Length == 2 ? FirstYear : 0))
            : Enumerable.Range(today.Year - 1, 3).Select(In).FirstOrDefault(next => next >= today.AddDays(-RecentDays));

        DateOnly? In(int y) =>
            y is >= FirstYear and <= LastYear && month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(y, month)
                ? new DateOnly(y, month, day)
                : null;

        static int Number(string digits) => int.Parse(digits, CultureInfo.InvariantCulture);
    }

    private static int? NumberOf(string typed, (string Name, int Number)[] names, int minLength)
    {
        var word = Folded(typed);
        var numbers = names.Where(n => n.Name.StartsWith(word, StringComparison.Ordinal)).Select(n => n.Number).Distinct().ToList();
        return word.Length >= minLength && numbers is [var only] ? only : null;
    }

    private static IEnumerable<(string Name, int Number)> NamesOf(Func<Wording, string> listIn) =>
        Language.Compiled.SelectMany(language => listIn(language).Split(' ').Select((name, number) => (Folded(name), number)));

    private static string Folded(string text) => SearchWords.Joined(SearchWords.Of(text));

    [GeneratedRegex(@"[\s\p{Cf}]+")]
    private static partial Regex Spaces();

    [GeneratedRegex(@"\A(?<word>\p{L}+)[.,]* ?((den|der|the) )?", RegexOptions.ExplicitCapture)]
    private static partial Regex FirstWord();

    /// <summary>2027-01-02, 20270102, 2.1.2027, 2. Januar 2027, January 2nd, 2027.</summary>
    [GeneratedRegex(
        """
            \A( (?<year>[0-9]{4})[-/.](?<month>[0-9]{1,2})[-/.](?<day>[0-9]{1,2})
              | (?<year>20[2-9][0-9])(?<month>[0-9]{2})(?<day>[0-9]{2})
              | (?<day>[0-9]{1,2})\.\ ?(?<month>[0-9]{1,2})(\.(\ ?(?<year>[0-9]{4})|(?<year>[0-9]{2}))?)?
              | (?<day>[0-9]{1,2})(\.|st|nd|rd|th)?[\ -]?(of\ )?(?<name>[\p{L}\p{M}]+)\.?(,?[\ -](?<year>[0-9]{4}))?
              | (?<name>[\p{L}\p{M}]+)\.?\ ?(?<day>[0-9]{1,2})(st|nd|rd|th)?((,\ ?|\ )(?<year>[0-9]{4}))?
            )\z
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture
    )]
    private static partial Regex OneOrder();

    /// <summary>01/02/2027 is in January in the USA, and in February elsewhere.</summary>
    [GeneratedRegex(
        @"\A(?<one>[0-9]{1,2})(/(?<other>[0-9]{1,2})(/(?<year>[0-9]{4}|[0-9]{2}))?|-(?<other>[0-9]{1,2})-(?<year>[0-9]{4}))\z",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex BothOrders();
}
