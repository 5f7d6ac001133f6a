using System.Collections.Concurrent;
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

    /// <summary>Most of a download is waiting. More at a time would slow down the readers of the board.</summary>
    private const int AtOnce = 3;

    /// <summary>The index takes one caller at a time, so it learns of this many downloads together.</summary>
    private const int GroupSize = 100;

    private int _count;

    /// <summary>The number of downloaded files. Any thread can read it.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Downloads several files at a time, so that <see cref="UploadAsync"/> finds them.</summary>
    public async Task PrefetchAsync(IEnumerable<(Guid Id, string Name)> uploads, CancellationToken cancel)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancel };
        foreach (var group in uploads.Where(upload => !folder.Index.HasAnswer(AddressOf(upload.Id, upload.Name))).Chunk(GroupSize))
        {
            var paths = new ConcurrentDictionary<string, string?>();
            // Two names of one file can have the same path.
            await Parallel.ForEachAsync(group.Distinct().GroupBy(upload => upload.Id), options, async (versions, until) =>
            {
                foreach (var (id, name) in versions)
                    paths[AddressOf(id, name)] = await DownloadAsync(id, name, until);
            });
            foreach (var (address, path) in paths)
                folder.Index.AddAnswer(address, path);
        }
    }

    /// <param name="name">Escaped, as in its address.</param>
    /// <returns>Null if guests cannot see the file.</returns>
    public async Task<SiteLink?> UploadAsync(Guid id, string name, CancellationToken cancel)
    {
        if (await folder.Index.OnceAsync(AddressOf(id, name), () => DownloadAsync(id, name, cancel)) is not { } path)
            return null;
        var isPicture = FileKind.PictureEndings.Contains(Path.GetExtension(path)[1..]);
        return SiteLink.To(path) with { Download = isPicture ? null : Uri.UnescapeDataString(name) };
    }

    /// <summary>A stylesheet with its fonts, a script, a drawing, or the picture of a preview.</summary>
    /// <returns>Null if guests do not get it.</returns>
    public async Task<SiteLink?> AssetAsync(Uri url, CancellationToken cancel)
    {
        var saved = await folder.Index.OnceAsync(url.AbsolutePath, async () =>
        {
            var path = await DownloadAsync(guest, url.PathAndQuery, type => SitePaths.OfAsset(url.AbsolutePath, type), cancel);
            if (Path.GetExtension(path) == ".css")
                foreach (Match font in Font().Matches(await folder.ReadAsync(path!, cancel)))
                    await AssetAsync(new(url, font.Groups["name"].Value), cancel);
            return path;
        });
        return saved is null ? null : SiteLink.To(saved);
    }

    private static string AddressOf(Guid id, string name) =>
        $"/api/v1/export/site/files/{id}?name={Uri.EscapeDataString(Uri.UnescapeDataString(name))}";

    private Task<string?> DownloadAsync(Guid id, string name, CancellationToken cancel) =>
        DownloadAsync(administrator, AddressOf(id, name), type => SitePaths.OfUpload(id, Uri.UnescapeDataString(name), type), cancel);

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
            Interlocked.Increment(ref _count);
            return path;
        }
    }

    [GeneratedRegex("""url\("?(?<name>\w+\.woff2)"?\)""")]
    private static partial Regex Font();
}
