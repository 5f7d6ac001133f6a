using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Reading.Messages;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>
/// The number of entries on the page for moderators: reported posts, posts that are held for review, people who wait for approval, and
/// unread messages to all moderators. Except for these, all moderators of the board share one query.
/// </summary>
public sealed class ModerationCount(BoardDatabase database, ChangeFeed feed, ModerationBacklog backlog, ModeratorMessages messages)
{
    public const int MaxCounted = Undecided.MaxCounted;

    /// <summary>The maximum number of moderators of channels whose counts are kept.</summary>
    private const int MaxKnown = 1000;

    private readonly Cache<Viewer, int> _known = new(MaxKnown, feed.Versions, (_, _) =>
        feed.Versions.Of(CoreTables.Report, CoreTables.Decision, CoreTables.Post, CoreTables.PostRevision, CoreTables.Participant)
    );

    /// <summary>Null for users who cannot moderate, and if the database does not answer.</summary>
    public async Task<int?> OfAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        feed.IsRecent && user.MaySomewhere(Right.ReadQueue) ? await NotificationCount.OrNullAsync(CountAsync(user, cancel)) : null;

    private async ValueTask<int> CountAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        var viewer = user.May(Right.ReadWholeQueue) ? Viewer.Staff : Viewer.Of(user);
        return await _known.GetAsync(viewer, () => ReadAsync(viewer), cancel) + (await messages.UnreadAsync(user, cancel)).Count;
    }

    private async Task<int> ReadAsync(Viewer viewer)
    {
        var undecided = await backlog.RecentAsync(viewer, CancellationToken.None);
        if (undecided is { Held.All.IsEmpty: true, Reports.All.IsEmpty: true, Applicants.All.IsEmpty: true })
            return 0;
        return await database.ReadAsync(c => c.QueryOnce<int>(undecided.Count, viewer.Account)[0]);
    }
}
