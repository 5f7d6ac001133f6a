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

    private readonly Cache<Viewer, Counted> _known = new(MaxKnown, feed.Versions, (_, known) => known.VersionIn(feed.Versions))
    {
        ChecksOnce = true,
    };

    /// <summary>Null for users who cannot moderate, and if the database does not answer.</summary>
    public async Task<int?> OfAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        feed.IsRecent && user.MaySomewhere(Right.ReadQueue) ? await NotificationCount.OrNullAsync(CountAsync(user, cancel)) : null;

    private async ValueTask<int> CountAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        var viewer = user.May(Right.ReadWholeQueue) ? Viewer.Staff : Viewer.Of(user);
        var counted = await _known.GetAsync(viewer, () => ReadAsync(viewer), cancel);
        return counted.Number + (await messages.UnreadAsync(user, cancel)).Count;
    }

    private async Task<Counted> ReadAsync(Viewer viewer)
    {
        var undecided = await backlog.RecentAsync(viewer, CancellationToken.None);
        if (undecided is { Held.All.IsEmpty: true, Reports.All.IsEmpty: true, Applicants.All.IsEmpty: true })
            return new(0, [], []);
        var (number, examined) = await database.ReadAsync(undecided.Count);
        return new(number, examined.ConvertAll(entry => entry.Post), examined.ConvertAll(entry => entry.Topic));
    }

    /// <param name="Posts">Those that were checked. Other posts do not change the number.</param>
    /// <param name="Topics">Their topics. For an unknown one it has the empty id, whose version is that of the whole table.</param>
    private sealed record Counted(int Number, List<Guid> Posts, List<Guid> Topics)
    {
        public long VersionIn(Versions versions) =>
            Math.Max(
                versions.Of(CoreTables.Report, CoreTables.Decision),
                Math.Max(
                    versions.OfAny(Posts, CoreTables.Post, CoreTables.PostRevision),
                    versions.OfAny(Topics, CoreTables.Topic, CoreTables.Participant)
                )
            );
    }
}
