using Connect.BoardWeb.Moderation.Figures;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Sends figures as CSV, with a line for each month of each series.</summary>
internal static class FigureExport
{
    public static async Task WriteAsync(HttpResponse response, IReadOnlyList<FigureSeries> all, CancellationToken cancel)
    {
        var columns = FigureColumn.All(withMembers: all.Any(series => series.Total.NewMembers is not null));
        var titles = columns.Select(column => column.Unit.Length == 0 ? column.Title : $"{column.Title} ({column.Unit})");
        var separator = await Spreadsheet.BeginAsync(response, "figures.csv", [T["Figures.Month"], T["Channel"], .. titles], cancel);
        foreach (var series in all)
        {
            var channel = series.Channel?.FullTitle ?? T["SearchAllChannels"];
            var lines = series.Months.Select(each =>
                Spreadsheet.Line([$"{each.Month}", channel, .. columns.Select(column => $"{column.ValueOf(each.Figures)}")], separator)
            );
            await response.WriteAsync(string.Concat(lines), cancel);
        }
    }
}
