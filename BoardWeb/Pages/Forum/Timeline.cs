using System.Globalization;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>A day, month or year in a long topic.</summary>
/// <param name="Post">Its first post.</param>
/// <param name="Number">The number of this post.</param>
/// <param name="At">A time in it, from which the browser's script finds the reader's day, month or year.</param>
/// <param name="Format">The format of the label.</param>
public sealed record TimelineMark(string Label, Guid Post, int Number, DateTimeOffset At, string Format);

/// <summary>Divides a long topic into days, months or years, so that readers can jump to a time.</summary>
public static class Timeline
{
    /// <summary>Shorter topics need no timeline.</summary>
    public const int MinPosts = 12;

    /// <summary>The maximum number of marks. With more days, months or years, some are left out.</summary>
    public const int MaxMarks = 10;

    /// <summary>Topics up to this age are divided into days, older ones into months or years.</summary>
    private static readonly TimeSpan MaxForDays = TimeSpan.FromDays(40),
        MaxForMonths = TimeSpan.FromDays(4 * 365);

    /// <returns>The marks from the first to the last post; none if all posts are from one day.</returns>
    public static IReadOnlyList<TimelineMark> Of(PostPositions posts)
    {
        if (posts.Count == 0)
            return [];
        var span = posts.TimeOf(posts.Count) - posts.TimeOf(1);
        var (format, next) =
            span <= MaxForDays ? (T["Format.Day"], (Func<DateTime, DateTime>)(t => t.Date.AddDays(1)))
            : span <= MaxForMonths ? (T["Format.Month"], t => new DateTime(t.Year, t.Month, 1).AddMonths(1))
            : ("yyyy", t => new DateTime(t.Year + 1, 1, 1));
        var marks = new List<TimelineMark>();
        for (var number = 1; number <= posts.Count; )
        {
            var time = posts.TimeOf(number).UtcDateTime;
            // West of Greenwich, the first hours of a month belong to the one before.
            var at = span > MaxForDays && time.Day == 1 ? time.Date.AddDays(1) : time;
            marks.Add(new(time.ToString(format, CultureInfo.CurrentCulture), posts[number], number, new(at, TimeSpan.Zero), format));
            number = posts.NumberFrom(Uuid7.LowestAt(new DateTimeOffset(next(time), TimeSpan.Zero)));
        }
        var every = (marks.Count + MaxMarks - 1) / MaxMarks;
        return marks.Count < 2 ? [] : [.. marks.Where((_, i) => i % every == 0)];
    }
}
