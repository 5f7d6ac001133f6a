using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Activity;

namespace Connect.BoardWeb.Moderation.Figures;

/// <summary>Reads the figures by month and channel, for the page and the API (docs/use/administration.md).</summary>
public sealed class FigureReader(BoardGrowth growth, BoardDatabase database, ChannelReader channels, TimeProvider time)
{
    public static Refusal StillCounting => new(StatusCodes.Status503ServiceUnavailable, T["Figures.StillCounting"]);

    /// <summary>Returns either the report or the reason why there is none.</summary>
    /// <param name="slug">Of a channel; blank for all.</param>
    /// <param name="from">The first month; blank for the first one with a post or a new member.</param>
    /// <param name="to">The last month; blank or a future one for the present month.</param>
    public async Task<(FigureReport? Report, Refusal? Refusal)> ReadAsync(
        ClaimsPrincipal user,
        string? slug,
        string? from,
        string? to,
        CancellationToken cancel
    )
    {
        if (!user.MaySomewhere(Right.ReadFigures))
            return (null, Refusal.Forbidden(T["Figures.NotAllowed"]));
        if (Refusal.OfFields(("from", FaultOf(from)), ("to", FaultOf(to))) is { } invalid)
            return (null, invalid);
        var now = CalendarMonth.Of(time.GetUtcNow());
        var first = CalendarMonth.Parse(from);
        var last = CalendarMonth.Parse(to) is { } wanted && wanted.Number < now.Number ? wanted : now;
        if (first?.Number > last.Number)
            return (null, Refusal.Invalid("from", T["Figures.Backwards", $"{last}"]));
        ChannelView? channel = null;
        if (!string.IsNullOrWhiteSpace(slug) && (channel = await channels.FindAsync(slug, user, cancel)) is null)
            return (null, Refusal.NotFound(T["ChannelNotFound"]));
        return await ReportAsync(user, channel, first, last, cancel) is { } report ? (report, null) : (null, StillCounting);
    }

    private static string? FaultOf(string? month) =>
        string.IsNullOrWhiteSpace(month) || CalendarMonth.Parse(month) is not null ? null : T["Figures.NoMonth", month];

    private async Task<FigureReport?> ReportAsync(
        ClaimsPrincipal user,
        ChannelView? channel,
        CalendarMonth? asked,
        CalendarMonth last,
        CancellationToken cancel
    )
    {
        var isComplete = growth.IsComplete;
        // The index and the database server work at the same time.
        var counting = growth.ByMonthAsync(user, channel?.IdsWithSubchannels(user) ?? [], cancel);
        var solving = growth.SolvedAsync(cancel);
        var joining = JoinedAsync(isWanted: channel is null && user.May(Right.ReadRecords), cancel);
        await Task.WhenAll(counting, solving, joining);
        if (await counting is not { } tally)
            return null;
        var (solved, joined) = (await solving, await joining);
        int?[] beginnings = [last.Number, tally.FirstPoint, joined?.Keys.Min(month => (int?)month.Number)];
        var first = asked ?? new CalendarMonth(beginnings.Min().GetValueOrDefault());
        var each = (await channels.AllAsync(user, cancel)).Select(one => SeriesOf(one, (a, b) => Count(one.Id, a, b)));
        return new(
            SeriesOf(channel, (a, b) => Count(null, a, b) with { NewMembers = JoinedIn(a.Through(b)) }),
            [.. each.Where(series => series.Total.Posts > 0).OrderByDescending(series => series.Total.Posts)],
            isComplete
        );

        PeriodFigures Count(Guid? only, CalendarMonth begin, CalendarMonth end) => tally.Of(only, begin.Number, end.Number, solved);

        int? JoinedIn(IEnumerable<CalendarMonth> months) => joined is null ? null : months.Sum(month => joined.GetValueOrDefault(month));

        FigureSeries SeriesOf(ChannelView? shown, Func<CalendarMonth, CalendarMonth, PeriodFigures> count) =>
            new(shown, count(first, last), first.Through(last).Select(month => (month, count(month, month))));
    }

    /// <summary>The new accounts of the months that have some; null if they are not wanted.</summary>
    private async Task<Dictionary<CalendarMonth, int>?> JoinedAsync(bool isWanted, CancellationToken cancel)
    {
        if (!isWanted)
            return null;
        var days = await database.ReadAsync(JoinedAccounts.ByDay, cancel);
        return days.GroupBy(each => CalendarMonth.Of(each.Day)).ToDictionary(month => month.Key, month => month.Sum(each => each.Count));
    }
}
