using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The views of a channel for ideas or for support, except its latest topics.</summary>
[GuestPage]
[JoinsFragments]
public sealed class IdeaListModel(ChannelReader channels, IdeaLists lists, BoardOverviewReader overview) : TopicListPage, IShapedPage
{
    public ChannelView Channel { get; private set; } = null!;

    public IdeaPage Ideas { get; private set; } = null!;

    [FromQuery]
    public string? View { get; set; }

    /// <summary>As <see cref="ChannelKind.Count"/>.</summary>
    public int Count { get; private set; }

    public bool IsSupport => Channel.Extra == IdeaChannels.Support;

    public bool IsQueue => IsSupport && View is null;

    public string Heading => View is null ? T.Count("Ideas.OpenIdeas", Ideas.Count) : T.Count("Tags.Topics", Ideas.Count);

    /// <param name="after">The cursor of ideas.</param>
    /// <param name="before">That of requests, as in all lists with the same rows.</param>
    public async Task<IActionResult> OnGetAsync(string slug, Guid? after, Guid? before, CancellationToken cancel)
    {
        if (await channels.FindAsync(slug, User, cancel) is not { } channel || IdeaLists.FaultOf(View) is not null)
            return NotFound();
        if (!IdeaChannels.Is(channel.Kind))
            return LocalRedirect($"/c/{channel.Slug}");
        if (View == IdeaChannels.NeedsReply)
            return LocalRedirect(channel.KindAddress!);
        if (View == IdeaChannels.Mine && Me is null)
            return Challenge();
        Channel = channel;
        Overview = await overview.ReadAsync(User, cancel);
        Ideas = await lists.OfAsync(channel, IsQueue ? IdeaChannels.NeedsReply : View, User, after ?? before, TopicReader.PageSize, cancel);
        if (IsSupport)
        {
            Topics = [.. Ideas.Items.Select(item => item.RowWithWork(showsWait: IsQueue))];
            (Next, IsLaterPage) = (Ideas.Next, (after ?? before) is not null);
            Count = IsQueue ? Ideas.Count : lists.CountWaiting(channel, User);
        }
        return Page();
    }

    async ValueTask<PageShape?> IShapedPage.ShapeAsync() =>
        IsSupport ? await ListParts.ShapeAsync(this, (await ChannelHead.KeyAsync(this, Channel), View, Count)) : null;
}
