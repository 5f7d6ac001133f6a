using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Site;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>The topics of each tag in the static site.</summary>
internal sealed class TagsInSite(SiteLists lists, TagDirectory tags, TopicReader topics) : ISitePart
{
    public string Name => "tags";

    public async Task<IEnumerable<Guid>> SubjectsAsync(CancellationToken cancel) =>
        (await tags.VisibleAsync(Identity.Guest, cancel)).All().Select(tag => tag.Name.Id);

    public async Task<SiteStep> ReadAsync(SitePlace place, string host, CancellationToken cancel)
    {
        if (tags.KnownTo(Viewer.Guest).FindPresent(place.Subject) is not { } tag)
            return SiteStep.None;
        var found = tags.RecentOf(tag, Viewer.Guest, place.AfterId, SiteLists.ToRead).ConvertAll(each => each.Topic);
        var recent = await topics.FindAsync(found, Viewer.Guest, cancel);
        var (title, html) = (T["Tags.Tagged", tag.Name.Text], new HtmlBuilder());
        html.Add($"<div class=\"head\"><h1 dir=\"auto\">{title}</h1></div>");
        return await lists.PageAsync(place, tag.Name.Address, title, html, recent, [], cancel);
    }
}
