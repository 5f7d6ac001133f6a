using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Web;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The topics of a channel and its subchannels, latest activity first or newest topic first.</summary>
[GuestPage]
[JoinsFragments]
public sealed class ChannelModel(ChannelReader channels, TopicReader topics, TopicRows rows, BoardOverviewReader overview, ReadMarks marks)
    : TopicListPage,
        IShapedPage
{
    public ChannelView Channel { get; private set; } = null!;

    /// <summary>Why the user cannot create a topic; null if they can.</summary>
    public string? Closed { get; private set; }

    /// <summary>The newest topic comes first, not the one with the latest activity.</summary>
    public bool IsByCreation { get; private set; }

    /// <summary>As <see cref="ChannelKind.Count"/>.</summary>
    public int Count { get; private set; }

    /// <summary>The latest post of the list, if the reader can mark its posts as read; else null.</summary>
    public Guid? ReadUpTo =>
        Topics.Any(t => t.Unread is not null) && User.WhyBarred(Right.MarkRead) is null ? Topics.Max(t => t.Topic.LastPost) : null;

    /// <param name="sort"><c>new</c> for the newest topic first; anything else for the latest activity.</param>
    public async Task<IActionResult> OnGetAsync(string slug, string? sort, Guid? before, CancellationToken cancel)
    {
        if (await channels.FindAsync(slug.ToLowerInvariant(), User, cancel) is not { } channel)
            return NotFound();
        if (channel.Slug != slug)
            return RedirectPermanent($"/c/{channel.Slug}{Request.QueryString}");
        // Those who come to ask or to read need the latest topics, and not the list of work.
        var opensWithKind = channel.Extra is not { IsForQuestions: true } || User.MayIn(Right.ArrangeTopic, channel.Id);
        if (channel.KindAddress is { } address && opensWithKind && sort is null && before is null)
            return LocalRedirect(address);
        Channel = channel;
        Overview = await overview.ReadAsync(User, cancel);
        (IsLaterPage, IsByCreation) = (before is not null, sort == "new");
        Closed = TopicRules.ClosedReason(channel, User);
        var pinned = IsLaterPage ? [] : await topics.PinnedAsync(channel.Id, User, cancel, withSubchannels: true);
        var found = IsByCreation
            ? await topics.NewestAsync(channel.Id, User, before, TopicReader.PageSize + 1, cancel, withSubchannels: true)
            : await topics.RecentAsync(channel.Id, User, before, TopicReader.PageSize + 1, cancel, withSubchannels: true);
        if (found.Count > TopicReader.PageSize)
            Next = IsByCreation ? found[TopicReader.PageSize - 1].Id : found[TopicReader.PageSize - 1].LastPost;
        Topics = await rows.OfAsync([.. pinned, .. found.Take(TopicReader.PageSize)], User, cancel);
        Count = channel.Extra?.Count?.Invoke(HttpContext.RequestServices, channel, User) ?? 0;
        OfferToKeep();
        return Page();
    }

    public Task<IActionResult> OnPostAttentionAsync(string? level, [FromServices] NotificationLevels levels, CancellationToken cancel) =>
        ChangeAsync(channel => levels.ChooseAsync(Me!.Value, channel.Id, level, cancel), cancel);

    /// <summary>Marks everything as read that was in the channel when the page was shown.</summary>
    public Task<IActionResult> OnPostReadAsync(Guid? upTo, CancellationToken cancel) =>
        ChangeAsync(channel => marks.MarkAsync(Me!.Value, channel.IdsWithSubchannels(User), upTo, cancel), cancel);

    async ValueTask<PageShape?> IShapedPage.ShapeAsync()
    {
        var key = (await ChannelHead.KeyAsync(this, Channel), Count, IsByCreation, ReadUpTo is null);
        return await ListParts.ShapeAsync(this, key, ReadUpTo is { } upTo ? $"name=\"UpTo\" value=\"{upTo}\">" : "");
    }

    private async Task<IActionResult> ChangeAsync(Func<ChannelView, Task<Outcome>> change, CancellationToken cancel)
    {
        if (await channels.FindAsync(Route("slug"), User, cancel) is not { } channel)
            return NotFound();
        return (await change(channel)).Result is { } result ? Written($"/c/{channel.Slug}", result) : BadRequest();
    }
}
