using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The top of a channel's pages.</summary>
public static class ChannelHead
{
    /// <summary>For shared frames: all that <c>_ChannelHead.cshtml</c> and the button for a new topic read of a channel and its
    /// reader.</summary>
    public static async ValueTask<object> KeyAsync(BoardPage page, ChannelView channel)
    {
        var (context, viewer) = (page.HttpContext, Viewer.Of(page.User));
        var levels = await context.RequestServices.GetRequiredService<ChannelLevels>().OfAsync(viewer.Account, context.RequestAborted);
        return (
            channel,
            new SequenceKey<ChannelView>([.. channel.SubchannelsOf(viewer)]),
            channel.Openers.Includes(viewer),
            TopicRules.ClosedReason(channel, page.User),
            viewer.Account is not null && page.User.WhyBarred(Right.Follow) is null ? levels.LevelOf(channel.Id) : null
        );
    }
}
