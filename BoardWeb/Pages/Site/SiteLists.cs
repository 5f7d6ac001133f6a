using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Pages.Site;

/// <summary>The lists of topics in the static site, with the rows that the board shows.</summary>
internal sealed class SiteLists(SiteLayout layout, TopicRows rows, TopicRowHtml rowHtml)
{
    /// <summary>How many topics to read for a page. The last one only shows that there is a further page.</summary>
    public const int ToRead = PageSize + 1;

    private const int PageSize = 100;

    /// <param name="address">That of the first page.</param>
    /// <param name="html">What stands above the list.</param>
    /// <param name="recent">Up to <see cref="ToRead"/> topics after the place's cursor, latest activity first.</param>
    /// <param name="pinned">They come first.</param>
    public async Task<SiteStep> PageAsync(
        SitePlace place,
        string address,
        string? title,
        HtmlBuilder html,
        IReadOnlyList<TopicView> recent,
        IReadOnlyList<TopicView> pinned,
        CancellationToken cancel
    )
    {
        var shown = await rows.OfAsync([.. pinned.Concat(recent.Take(PageSize)).DistinctBy(topic => topic.Id)], Identity.Guest, cancel);
        html.Add($"<ul class=\"list topics\">").AddAll(rowHtml.RenderAll(shown, keeps: false));
        html.Add($"</ul>");
        var next = recent.Count > PageSize ? $"{recent[PageSize - 1].LastPost}" : null;
        SiteLayout.AddNeighbors(html, address, place.Number, next is not null);
        return new(layout.PageOf(SiteLayout.AddressOf(address, place.Number), title, html), next);
    }
}
