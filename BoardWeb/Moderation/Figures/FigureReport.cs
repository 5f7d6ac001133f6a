using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Reading.Activity;

namespace Connect.BoardWeb.Moderation.Figures;

/// <summary>The figures of the board or of one channel.</summary>
/// <param name="Channel">Null for the board.</param>
/// <param name="Total">Of all its months together.</param>
/// <param name="Months">The oldest first, also those without a post. They are computed when they are read.</param>
public sealed record FigureSeries(
    ChannelView? Channel,
    PeriodFigures Total,
    IEnumerable<(CalendarMonth Month, PeriodFigures Figures)> Months
);

/// <summary>The figures that one reader has asked for.</summary>
/// <param name="All">The board, or the chosen channel with its subchannels.</param>
/// <param name="Channels">Each of those channels that has posts in these months, the one with most posts first.</param>
/// <param name="IsComplete">False while the node is still counting posts.</param>
public sealed record FigureReport(FigureSeries All, IReadOnlyList<FigureSeries> Channels, bool IsComplete);
