using System.Data.Common;
using Connect.Cli.Output;
using Connect.Importers.Site;

namespace Connect.Cli.Verbs;

/// <summary><c>export --format html</c>: writes a static site, and shows the progress.</summary>
internal static class HtmlExport
{
    public static async Task<int> RunAsync(string url, string token, string folder, TextWriter error, CancellationToken cancel)
    {
        try
        {
            using var export = new SiteExport(url, token, folder);
            await TransferDisplay.RunAsync(error, "Exporting", "pages", () => new(null, export.Pages), () => export.ReadAsync(cancel));
            await TransferDisplay.RunAsync(error, "Copying", "files", () => new(null, export.Files), () => export.DownloadAsync(cancel));
            await TransferDisplay.RunAsync(
                error,
                "Writing",
                "pages",
                () => new((double)export.WrittenPages / export.Pages, export.WrittenPages),
                () => export.WriteAsync(cancel)
            );
            await error.WriteLineAsync(
                $"The site has only what guests can read. Topics: {export.Topics:N0}, pages: {export.Pages:N0}, files: {export.Files:N0}. "
                    + $"It begins at {Path.Combine(folder, SitePaths.Index)}.",
                CancellationToken.None
            );
            return ExitCodes.Done;
        }
        catch (DbException e)
        {
            throw new IOException($"Cannot write to {folder}. Check that its disk has free space. {e.Message}", e);
        }
    }
}
