using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Pages.Site;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>The pictures of each gallery in the static site.</summary>
internal sealed class GalleriesInSite(SiteLayout layout, ChannelReader channels, GalleryReader pictures) : ISitePart
{
    /// <summary>The pictures on a page.</summary>
    private const int PageSize = 60;

    public string Name => "galleries";

    public async Task<IEnumerable<Guid>> SubjectsAsync(CancellationToken cancel) =>
        (await channels.OfKindAsync(GalleriesFeature.Kind, Viewer.Guest, cancel)).Select(gallery => gallery.Id);

    public async Task<SiteStep> ReadAsync(SitePlace place, string host, CancellationToken cancel)
    {
        if (await channels.FindAsync(place.Subject, Viewer.Guest, cancel) is not { KindAddress: { } address } gallery)
            return SiteStep.None;
        var (shown, next) = await pictures.ListAsync(gallery, place.After, PageSize, cancel);
        var html = new HtmlBuilder();
        SiteChannels.AddCrumbs(html, gallery);
        html.Add($"<div class=\"head\"><h1>{T["ChannelTab." + gallery.Kind]}</h1></div>");
        html.Add($"<link rel=\"stylesheet\" href=\"/css/applications.css\"><ul class=\"pictures\">");
        foreach (var picture in shown)
        {
            html.Add($"<li><a href=\"{picture.File.Address}\"><img src=\"{picture.File.ShownAddress}\" ");
            html.Add($"width=\"{picture.Shown.Width}\" height=\"{picture.Shown.Height}\" alt=\"\" loading=\"lazy\">");
            html.Add($"<span dir=\"auto\">{picture.Key}</span></a></li>");
        }
        SiteLayout.AddNeighbors(html.Add($"</ul>"), address, place.Number, next is not null);
        return new(layout.PageOf(SiteLayout.AddressOf(address, place.Number), gallery.Title, html), next);
    }
}
