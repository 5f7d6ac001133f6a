namespace Connect.BoardWeb.Reading.Activity;

/// <summary>Whole days in UTC, up to the end of today.</summary>
/// <param name="Step">The days of one point in a chart.</param>
public sealed record GrowthPeriod(int Days, int Step, DateTime Today)
{
    /// <summary>The lengths that can be chosen.</summary>
    public static readonly IReadOnlyList<(int Days, int Step)> Choices = [(7, 1), (30, 1), (90, 3), (365, 5)];

    public DateTime First => Today.AddDays(1 - Days);

    public int Points => Days / Step;

    /// <param name="days">Any number that is no choice stands for 30.</param>
    public static GrowthPeriod Of(int? days, DateTimeOffset now)
    {
        var (length, step) = Choices.FirstOrDefault(choice => choice.Days == days, Choices[1]);
        return new(length, step, now.UtcDateTime.Date);
    }

    /// <summary>The point of a time in this period; null for other times.</summary>
    public int? PointOf(DateTimeOffset time) => (time.UtcDateTime.Date - First).Days is >= 0 and var day && day < Days ? day / Step : null;

    /// <summary>Adds up a number that each day has.</summary>
    public Trend Sum(Func<DateTime, int> of)
    {
        var days = Enumerable.Range(-Days, 2 * Days).Select(day => of(First.AddDays(day))).ToList();
        return new(days.Skip(Days).Sum(), days.Take(Days).Sum(), [.. days.Skip(Days).Chunk(Step).Select(point => point.Sum())]);
    }
}

/// <summary>A figure of a period, the same of the period before, and its chart.</summary>
public sealed record Trend(int Value, int Before, IReadOnlyList<int> Points);
