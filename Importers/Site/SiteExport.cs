using System.Collections.Frozen;
using System.Text;
using System.Text.Json;
using Connect.Importers.Transfer;
using Connect.Node.Moving;

namespace Connect.Importers.Site;

/// <summary>Writes what guests can read as a static site (docs/use/archive.md). The board renders the pages. When all of them have
/// arrived, their links are resolved, and their files are downloaded.</summary>
internal sealed class SiteExport : IDisposable
{
    /// <summary>An overloaded board serves guests last, and an export is too long to begin again. 10 minutes.</summary>
    private static readonly TimeSpan GuestTimeout = TimeSpan.FromMinutes(10);

    private readonly SiteFolder _folder;
    private readonly BoardClient _administrator;
    private readonly BoardClient _guest;
    private readonly SiteFiles _files;
    private IReadOnlyList<string> _hosts = [];

    /// <inheritdoc cref="SiteFolder(string)" path="/exception"/>
    public SiteExport(string url, string token, string folder)
    {
        _folder = new(folder);
        _administrator = new(url, token);
        _guest = new(url, null) { RetryFor = GuestTimeout };
        _files = new(_folder, _administrator, _guest);
    }

    /// <summary>The number of pages that the board has sent. Any thread can read it, and the next two.</summary>
    public int Pages { get; private set; }

    public int WrittenPages { get; private set; }

    public int Files => _files.Count;

    public int Topics => _folder.Index.Topics;

    /// <summary>Gets all pages. Each batch is repeated while the board is busy.</summary>
    /// <inheritdoc cref="BoardClient.ImportAsync" path="/exception"/>
    public async Task ReadAsync(CancellationToken cancel)
    {
        _folder.CheckFree(SitePaths.Index);
        for (var query = ""; query is not null; )
        {
            var answer = await _administrator.ReadAsync($"/api/v1/export/site{query}", cancel);
            var batch = answer.Deserialize<SiteBatch>(JsonSerializerOptions.Web)!;
            foreach (var page in batch.Pages)
                Pages += _folder.Index.Add(page) ? 1 : 0;
            foreach (var redirect in batch.Redirects)
                _folder.Index.Add(redirect);
            _hosts = batch.Hosts;
            query = batch.Next is { } next ? $"?after={Uri.EscapeDataString(next)}" : null;
        }
    }

    /// <summary>After <see cref="ReadAsync"/>: gets the uploads that the pages use.</summary>
    /// <inheritdoc cref="BoardClient.ImportAsync" path="/exception"/>
    public Task DownloadAsync(CancellationToken cancel) =>
        _files.PrefetchAsync(_folder.Index.Pages.SelectMany(page => SiteHtml.UploadsIn(page.Html).Distinct()), cancel);

    /// <summary>At last: writes the pages, gets what else they need, and replaces the earlier export.</summary>
    /// <inheritdoc cref="BoardClient.ImportAsync" path="/exception"/>
    public async Task WriteAsync(CancellationToken cancel)
    {
        var links = new SiteLinks(_folder.Index, _files, _guest, _hosts);
        foreach (var page in _folder.Index.Pages)
        {
            var anchors = SiteHtml.AnchorsIn(page.Html);
            var html = await SiteHtml.RewriteAsync(page.Html, (address, loaded) => links.ResolveAsync(address, loaded, anchors, cancel));
            if (html.Contains(SitePage.Numbers, StringComparison.Ordinal))
                html = html.Replace(SitePage.Numbers, NumbersOf(page), StringComparison.Ordinal);
            Write(page.Path, html, cancel);
            // A redirect would lose the post that the address names.
            if (page.Alias is { } alias)
                Write(alias, html, cancel);
            WrittenPages++;
        }
        foreach (var (path, target) in _folder.Index.Redirects)
            if (!_folder.Index.HasPage(path) && await links.ResolveAsync(target, false, FrozenSet<string>.Empty, cancel) is { } link)
                Write(path, SiteHtml.RedirectTo(link.Html), cancel);
        _folder.Publish();
    }

    public void Dispose()
    {
        _guest.Dispose();
        _administrator.Dispose();
        _folder.Dispose();
    }

    /// <summary>The script of the site finds the page of a post by <c>data-first</c>.</summary>
    private string NumbersOf(StagedPage page)
    {
        var html = new StringBuilder();
        foreach (var (index, (path, post)) in _folder.Index.PagesOf(page.Topic).Index())
        {
            var current = path == page.Path ? " aria-current=\"page\"" : "";
            html.Append($"<a href=\"{SiteLink.To(path).Html}\" data-first=\"{post}\"{current}>{index + 1}</a>");
        }
        return html.ToString();
    }

    private void Write(string path, string html, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        using var file = _folder.Create(path);
        file.Write(Encoding.UTF8.GetBytes(html.Replace(SiteLink.Root, SitePaths.RootFrom(path), StringComparison.Ordinal)));
    }
}
