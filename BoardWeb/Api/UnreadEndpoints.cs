using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Notifications;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>Marks topics as unread again.</summary>
internal static class UnreadEndpoints
{
    public static void MapUnread(this RouteGroupBuilder api) =>
        api.MapGroup("")
            .NeedsReader()
            .MapPut("/posts/{id:guid}/unread", MarkAsync)
            .Changes<NotificationsChanged>(404)
            .WithSummary("Mark a topic as unread from this post on");

    private static async Task<IResult> MarkAsync(Guid id, ApiCall call, PostReader posts, UnreadMarkWriter marks)
    {
        if (await posts.Uncounted.FindAsync(id, call.User, call.Cancel) is not { } post)
            return NoPost();
        var outcome = await marks.MarkAsync(call.Me, post, call.Cancel);
        return call.Done(outcome, null, result => new NotificationsChanged(post.Topic, call.Node, result.Copies));
    }
}
