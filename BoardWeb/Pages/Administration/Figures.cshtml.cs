using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Moderation.Figures;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The figures by month and channel.</summary>
[Needs(nameof(Right.ReadFigures))]
public sealed class FiguresModel(FigureReader figures, ChannelReader channels) : BoardPage
{
    public const string Address = "/admin/figures";

    /// <summary>A slug; null for all channels.</summary>
    [BindProperty(SupportsGet = true)]
    public string? Channel { get; set; }

    [BindProperty(SupportsGet = true)]
    public string? From { get; set; }

    [BindProperty(SupportsGet = true)]
    public string? To { get; set; }

    public IReadOnlyList<ChannelView> Channels { get; private set; } = [];

    /// <summary>Null if the request was refused.</summary>
    public FigureReport? Report { get; private set; }

    public static string AddressOf(string? channel, string? from, string? to, string? handler = null) =>
        QueryHelpers.AddQueryString(
            Address,
            new Dictionary<string, string?>
            {
                ["channel"] = channel,
                ["from"] = from,
                ["to"] = to,
                ["handler"] = handler,
            }
        );

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        Channels = await channels.AllAsync(User, cancel);
        var (report, refusal) = await figures.ReadAsync(User, Channel, From, To, cancel);
        Report = report;
        return refusal is null ? Page() : Refused(refusal);
    }

    public Task<IActionResult> OnGetExportAsync(CancellationToken cancel) => ExportAsync(report => [report.All], cancel);

    public Task<IActionResult> OnGetChannelsAsync(CancellationToken cancel) => ExportAsync(report => report.Channels, cancel);

    /// <summary>A file cannot say that its figures are too low, so it is refused until they are complete.</summary>
    private async Task<IActionResult> ExportAsync(Func<FigureReport, IReadOnlyList<FigureSeries>> choose, CancellationToken cancel)
    {
        var (report, refusal) = await figures.ReadAsync(User, Channel, From, To, cancel);
        if (report is not { IsComplete: true })
            return ErrorPage(refusal ?? FigureReader.StillCounting);
        await FigureExport.WriteAsync(Response, choose(report), cancel);
        return new EmptyResult();
    }
}
