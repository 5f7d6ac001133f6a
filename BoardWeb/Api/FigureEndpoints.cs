using Connect.BoardWeb.Moderation.Figures;
using Connect.BoardWeb.Reading.Activity;

namespace Connect.BoardWeb.Api;

/// <summary>The figures of one month in UTC.</summary>
public sealed record MonthFiguresItem : PeriodFigures
{
    internal MonthFiguresItem(CalendarMonth month, PeriodFigures figures)
        : base(figures) => Month = $"{month}";

    /// <summary>Like <c>2026-03</c>.</summary>
    public string Month { get; }
}

/// <summary>The figures of one channel without its subchannels, for all months together.</summary>
public sealed record ChannelFiguresItem : PeriodFigures
{
    internal ChannelFiguresItem(FigureSeries series)
        : base(series.Total) => Channel = series.Channel!.Slug;

    /// <summary>Its slug.</summary>
    public string Channel { get; }
}

/// <param name="Months">The oldest first, also those without a post.</param>
/// <param name="Channels">Those with posts in these months, the one with most posts first.</param>
/// <param name="Total">Of all these months together.</param>
/// <param name="Complete">False while the node is still counting posts, so that figures can be too low.</param>
public sealed record FiguresItem(
    IReadOnlyList<MonthFiguresItem> Months,
    IReadOnlyList<ChannelFiguresItem> Channels,
    PeriodFigures Total,
    bool Complete
);

/// <summary>The API endpoint for the figures by month and channel.</summary>
internal static class FigureEndpoints
{
    public static void MapFigures(this RouteGroupBuilder api) =>
        api.MapGet("/figures", GetAsync)
            .Returns<FiguresItem>(403, 404, 422)
            .WithSummary("Count new topics, posts, members and answers by month and channel; from and to are like 2026-03 (moderators)");

    private static async Task<IResult> GetAsync(string? channel, string? from, string? to, ApiCall call, FigureReader figures)
    {
        var (report, refusal) = await figures.ReadAsync(call.User, channel, from, to, call.Cancel);
        if (report is null)
            return call.Refused(refusal!);
        return Results.Ok(
            new FiguresItem(
                [.. report.All.Months.Select(each => new MonthFiguresItem(each.Month, each.Figures))],
                [.. report.Channels.Select(series => new ChannelFiguresItem(series))],
                report.All.Total,
                report.IsComplete
            )
        );
    }
}
