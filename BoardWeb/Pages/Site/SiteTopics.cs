using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Moving;
using Microsoft.AspNetCore.Components;

namespace Connect.BoardWeb.Pages.Site;

/// <summary>The topics of the static site, with the posts as the board shows them to guests.</summary>
internal sealed class SiteTopics(
    SiteLayout layout,
    SitePosts posts,
    TopicDirectory directory,
    TopicReader topics,
    ChannelReader channels,
    MovedPlaces places,
    IEnumerable<ITopicPart> parts,
    IEnumerable<ISiteNotice> notices
) : ISitePart
{
    public string Name => "topics";

    public async Task<IEnumerable<Guid>> SubjectsAsync(CancellationToken cancel)
    {
        var table = await directory.CurrentAsync(cancel);
        return table.AllIds().Where(topic => table.IsOpenTo(Viewer.Guest, topic));
    }

    public async Task<SiteStep> ReadAsync(SitePlace place, string host, CancellationToken cancel)
    {
        var address = $"/t/{place.Subject}";
        if (await topics.FindAsync([place.Subject], Viewer.Guest, cancel) is not [{ IsEmpty: false } found])
        {
            // Guests do not get the title of a merged topic, so it has only this address.
            return await places.FollowMergeAsync(place.Subject, Viewer.Guest, cancel) is { } into
                ? SiteStep.None with
                {
                    Redirects = [new(address, into.Address)],
                }
                : SiteStep.None;
        }
        if (await posts.ReadAsync(found.Id, place.AfterId, host, cancel) is not var (first, cards, next))
            return SiteStep.None;
        var topic = (await parts.DescribeAsync([found], cancel))[0];
        var html = HeadOf(topic, await channels.FindAsync(topic.Channel, Viewer.Guest, cancel));
        foreach (var notice in notices)
            notice.AddTo(html, topic, Viewer.Guest);
        if (place.Number == 1 && topic.Kind?.BadgeOf(topic) is { } kind)
            html.Add($"<p class=\"prose\"><img class=\"drawing\" src=\"{address}/drawing/picture\" alt=\"{kind}\"></p>");
        if (place.Number > 1 || next is not null)
            AddNumbers(html);
        html.Add($"<div id=\"posts\" class=\"posts\">{(MarkupString)cards}</div>");
        SiteLayout.AddNeighbors(html, address, place.Number, next is not null);
        var alias = place.Number == 1 && topic.Address != address ? topic.Address : null;
        var page = layout.PageOf(SiteLayout.AddressOf(address, place.Number), topic.Title, html, alias);
        return new(page with { Topic = topic.Id, FirstPost = first }, next?.ToString());
    }

    /// <summary>A server of files ignores the query of a link to a post. The script finds the page of that post.</summary>
    private static void AddNumbers(HtmlBuilder html)
    {
        html.Add($"<nav class=\"pages\" aria-label=\"{T["Pages"]}\">{(MarkupString)SitePage.Numbers}</nav>");
        html.Add($"<script src=\"/js/site.js\" defer></script>");
    }

    private static HtmlBuilder HeadOf(TopicView topic, ChannelView? channel)
    {
        var html = new HtmlBuilder();
        if (channel is not null)
            SiteChannels.AddCrumbs(html, channel);
        html.Add($"<div class=\"head\"><h1 dir=\"auto\">{topic.Title}</h1></div><p class=\"topic-details\">");
        foreach (var detail in topic.Details.Items)
            detail.AddTo(html);
        return html.Add($"</p>");
    }
}
