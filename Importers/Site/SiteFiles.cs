using System.Net;
using System.Text.RegularExpressions;
using Connect.Importers.Transfer;
using Connect.Node;
using Connect.Node.Files;

namespace Connect.Importers.Site;

/// <summary>Downloads the files that the pages of the static site use, each once. No other file gets into the site.</summary>
/// <param name="guest">Asks the board without a token.</param>
internal sealed partial class SiteFiles(SiteFolder folder, BoardClient administrator, BoardClient guest)
{
    /// <summary>A download is begun so often if its connection ends.</summary>
    private const int Attempts = 5;

    /// <summary>The number of downloaded files. Any thread can read it.</summary>
    public int Count { get; private set; }

    /// <param name="name">Escaped, as in its address.</param>
    /// <returns>Null if guests cannot see the file.</returns>
    public async Task<SiteLink?> UploadAsync(Guid id, string name, CancellationToken cancel)
    {
        var plain = Uri.UnescapeDataString(name);
        var address = $"/api/v1/export/site/files/{id}?name={Uri.EscapeDataString(plain)}";
        var path = await folder.Index.OnceAsync(
            address,
            () => DownloadAsync(administrator, address, type => SitePaths.OfUpload(id, plain, type), cancel)
        );
        if (path is null)
            return null;
        var isPicture = FileKind.PictureEndings.Contains(Path.GetExtension(path)[1..]);
        return SiteLink.To(path) with { Download = isPicture ? null : plain };
    }

    /// <summary>A stylesheet with its fonts, a script, a drawing, or the picture of a preview.</summary>
    /// <returns>Null if guests do not get it.</returns>
    public async Task<SiteLink?> AssetAsync(Uri url, CancellationToken cancel)
    {
        var saved = await folder.Index.OnceAsync(
            url.AbsolutePath,
            async () =>
            {
                var path = await DownloadAsync(guest, url.PathAndQuery, type => SitePaths.OfAsset(url.AbsolutePath, type), cancel);
                if (Path.GetExtension(path) == ".css")
                    foreach (Match font in Font().Matches(await folder.ReadAsync(path!, cancel)))
                        await AssetAsync(new(url, font.Groups["name"].Value), cancel);
                return path;
            }
        );
        return saved is null ? null : SiteLink.To(saved);
    }

    /// <param name="pathOf">Gets the media type, and returns null if the site takes no such file.</param>
    private async Task<string?> DownloadAsync(BoardClient client, string address, Func<string?, string?> pathOf, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var answer = await client.AskAsync(HttpMethod.Get, address, cancel);
            if (answer.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.BadRequest or HttpStatusCode.RequestUriTooLong)
                return null;
            if (!answer.IsSuccessStatusCode)
                throw new DaemonRefusedException("The board", address, (int)answer.StatusCode, "", isBoard: true);
            if (pathOf(answer.Content.Headers.ContentType?.MediaType) is not { } path)
                return null;
            try
            {
                await using var file = folder.Create(path);
                await client.CopyAsync(answer, file, _ => { }, cancel);
            }
            catch (Exception e) when (e is DaemonUnreachableException or IOException && attempt < Attempts)
            {
                continue;
            }
            Count++;
            return path;
        }
    }

    [GeneratedRegex("""url\("?(?<name>\w+\.woff2)"?\)""")]
    private static partial Regex Font();
}
