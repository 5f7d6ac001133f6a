using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Components;

namespace Connect.BoardWeb.Pages.Site;

/// <summary>The pages of the static site that belong to the whole board: the latest topics, the channels, the rules and the pages that
/// administrators wrote.</summary>
internal sealed class SiteFront(
    SiteLayout layout,
    SiteLists lists,
    TopicReader topics,
    ChannelReader channels,
    ChannelCards cards,
    BoardSettingsReader settings,
    AppearanceTexts texts
) : ISitePart
{
    /// <summary>The subjects of the pages that have no id.</summary>
    private static readonly Guid Latest = new("00000000-0000-0000-0000-000000000001"),
        Channels = new("00000000-0000-0000-0000-000000000002"),
        Rules = new("00000000-0000-0000-0000-000000000003");

    public string Name => "front";

    private IEnumerable<FreePage> FreePages => settings.Current.Look.Pages.Where(page => page.Readers <= PageReaders.Board);

    public Task<IEnumerable<Guid>> SubjectsAsync(CancellationToken cancel) =>
        Task.FromResult(FreePages.Select(page => page.Text).Union([Latest, Channels, Rules]));

    public async Task<SiteStep> ReadAsync(SitePlace place, string host, CancellationToken cancel)
    {
        if (place.Subject == Latest)
            return await LatestAsync(place, cancel);
        if (place.Subject == Channels)
            return await ChannelsAsync(cancel);
        if (place.Subject == Rules)
            return TextPage("/rules", T["Rules"], await settings.RulesAsync(cancel));
        return FreePages.FirstOrDefault(page => page.Text == place.Subject) is { } free
            ? TextPage(free.Address, free.Title, await texts.FindAsync(free.Text, cancel))
            : SiteStep.None;
    }

    private static HtmlBuilder TabsOf(string current)
    {
        var html = new HtmlBuilder();
        (string Address, string Title)[] tabs = [("/", T["Latest"]), ("/channels", T["Channels"])];
        html.Add($"<h1 class=\"sr\">{Array.Find(tabs, tab => tab.Address == current).Title}</h1>");
        html.Add($"<nav class=\"tabs\" aria-label=\"{T["Views"]}\">");
        foreach (var (address, title) in tabs)
            html.Add($"<a href=\"{address}\"").AddAttribute("aria-current", address == current ? "page" : null).Add($">{title}</a>");
        return html.Add($"</nav>");
    }

    private async Task<SiteStep> LatestAsync(SitePlace place, CancellationToken cancel)
    {
        var recent = await topics.RecentAsync(Viewer.Guest, place.AfterId, SiteLists.ToRead, cancel);
        var step = await lists.PageAsync(place, "/", null, TabsOf("/"), recent, [], cancel);
        return place.Number == 1 ? step with { Redirects = [new("/latest", "/")] } : step;
    }

    private async Task<SiteStep> ChannelsAsync(CancellationToken cancel)
    {
        var all = await cards.OfAsync(await channels.AllAsync(Viewer.Guest, cancel), Viewer.Guest, cancel);
        var html = TabsOf("/channels").Add($"<ul class=\"list channels\">");
        foreach (var card in all)
        {
            var channel = card.Channel;
            html.Add($"<li><div><a class=\"title\" href=\"/c/{channel.Slug}\" dir=\"auto\">{channel.FullTitle}</a>");
            if (channel.Description.Length > 0)
                html.Add($"<p dir=\"auto\">{channel.Description}</p>");
            if (card.Topics > 0)
                html.Add($"<p class=\"meta\">{T.Count("Tags.Topics", card.Topics)}</p>");
            html.Add($"</div></li>");
        }
        return new(layout.PageOf("/channels", T["Channels"], html.Add($"</ul>")));
    }

    private SiteStep TextPage(string address, string title, string? markdown)
    {
        if (string.IsNullOrEmpty(markdown))
            return SiteStep.None;
        var (text, html) = (PostHeadings.BelowTitle(HeadingAddresses.AddTo(MarkdownText.ToHtml(markdown))), new HtmlBuilder());
        html.Add($"<div class=\"head\"><h1 dir=\"auto\">{title}</h1></div><div class=\"prose\" dir=\"auto\">{(MarkupString)text}</div>");
        return new(layout.PageOf(address, title, html));
    }
}
