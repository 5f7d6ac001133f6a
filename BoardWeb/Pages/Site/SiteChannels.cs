using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Pages.Site;

/// <summary>The topics of each channel in the static site.</summary>
internal sealed class SiteChannels(SiteLists lists, ChannelReader channels, TopicReader topics) : ISitePart
{
    public string Name => "channels";

    /// <summary>The link to a channel, after that to its parent.</summary>
    public static void AddCrumbs(HtmlBuilder html, ChannelView channel)
    {
        html.Add($"<p class=\"crumbs\">");
        if (channel.Parent is { } parent)
            html.Add($"<a href=\"/c/{parent.Slug}\" dir=\"auto\">{parent.Title}</a> › ");
        html.Add($"<a class=\"channel\" data-hue=\"{channel.Hue}\" href=\"/c/{channel.Slug}\" dir=\"auto\">{channel.Title}</a></p>");
    }

    public async Task<IEnumerable<Guid>> SubjectsAsync(CancellationToken cancel) =>
        (await channels.AllAsync(Viewer.Guest, cancel)).Select(channel => channel.Id);

    public async Task<SiteStep> ReadAsync(SitePlace place, string host, CancellationToken cancel)
    {
        if (await channels.FindAsync(place.Subject, Viewer.Guest, cancel) is not { } channel)
            return SiteStep.None;
        var recent = await topics.RecentAsync(channel.Id, Viewer.Guest, place.AfterId, SiteLists.ToRead, cancel, withSubchannels: true);
        var pinned = place.Number == 1 ? await topics.PinnedAsync(channel.Id, Viewer.Guest, cancel, withSubchannels: true) : [];
        return await lists.PageAsync(place, $"/c/{channel.Slug}", channel.Title, HeadOf(channel), recent, pinned, cancel);
    }

    private static HtmlBuilder HeadOf(ChannelView channel)
    {
        var html = new HtmlBuilder();
        html.Add($"<p class=\"crumbs\"><a href=\"/channels\">{T["Channels"]}</a>");
        if (channel.Parent is { } parent)
            html.Add($" › <a href=\"/c/{parent.Slug}\" dir=\"auto\">{parent.Title}</a>");
        html.Add($"</p><div class=\"head\"><h1 dir=\"auto\">{channel.Title}</h1></div>");
        if (channel.Description.Length > 0)
            html.Add($"<p dir=\"auto\">{channel.Description}</p>");
        html.Add($"<div class=\"tabs\">");
        if (channel.Extra is { IsInStaticSite: true })
            html.Add($"<a href=\"{channel.KindAddress}\">{T["ChannelTab." + channel.Kind]}</a>");
        foreach (var below in channel.SubchannelsOf(Viewer.Guest))
            html.Add($"<a href=\"/c/{below.Slug}\" dir=\"auto\">{below.Title}</a>");
        return html.Add($"</div>");
    }
}
