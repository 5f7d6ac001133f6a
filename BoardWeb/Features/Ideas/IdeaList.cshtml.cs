using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The page with which a channel for ideas or for support opens.</summary>
[GuestPage]
public sealed class IdeaListModel(ChannelReader channels, IdeaLists lists, BoardOverviewReader overview) : TopicListPage
{
    public ChannelView Channel { get; private set; } = null!;

    public IdeaPage Ideas { get; private set; } = null!;

    [FromQuery]
    public string? View { get; set; }

    public string Heading =>
        View is null && Channel.Extra == IdeaChannels.Ideas ? T.Count("Ideas.OpenIdeas", Ideas.Count) : T.Count("Tags.Topics", Ideas.Count);

    public async Task<IActionResult> OnGetAsync(string slug, Guid? after, CancellationToken cancel)
    {
        if (await channels.FindAsync(slug, User, cancel) is not { } channel || IdeaLists.FaultOf(View) is not null)
            return NotFound();
        if (!IdeaChannels.Is(channel.Kind))
            return LocalRedirect($"/c/{channel.Slug}");
        if (View == IdeaChannels.Mine && Me is null)
            return Challenge();
        Channel = channel;
        Overview = await overview.ReadAsync(User, cancel);
        Ideas = await lists.OfAsync(channel, View, User, after, TopicReader.PageSize, cancel);
        return Page();
    }
}
