using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>
/// The number of new notifications in the page header. It is cached for each user, and left out if the database does not answer.
/// </summary>
public sealed class NotificationCount(NotificationReader notifications, NotificationScopes scopes, ReaderTopics reader, ChangeFeed feed)
{
    /// <summary>The maximum number of accounts and their topics, 16 bytes each.</summary>
    private const int MaxIds = 500_000;

    /// <summary>The size of an entry without its topics, in ids.</summary>
    private const int EntryIds = 25;

    private readonly Cache<Viewer, Counted> _known = new(MaxIds, feed.Versions, (viewer, known) =>
        Math.Max(
            scopes.VersionOf(viewer, known.Topics),
            known.Count > 0 ? known.VersionOfMarks(viewer.Account!.Value, reader, feed.Versions) : 0
        )
    )
    {
        SizeOf = known => EntryIds + known.Topics.Count,
        ChecksOnce = true,
    };

    /// <summary>Null for guests, and if the number is not available.</summary>
    public async Task<int?> OfAsync(ClaimsPrincipal user, CancellationToken cancel) => (await WithSourcesAsync(user, cancel))?.Count;

    /// <inheritdoc cref="OfAsync"/>
    internal ValueTask<Counted?> WithSourcesAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        feed.IsRecent && Viewer.Of(user) is { Account: not null } viewer
            ? OrNullAsync(_known.GetAsync(viewer, () => CountAsync(user), cancel))
            : default;

    private async Task<Counted> CountAsync(ClaimsPrincipal user)
    {
        // Its parts share one step of the feed.
        if (!feed.IsInPage)
            feed.BeginPage(feed.LateStep);
        var me = Viewer.Of(user).Account!.Value;
        var seen = reader.Known(me, me)?.Marks;
        var (count, oldest, topics) = await notifications.CountWithTopicsAsync(user, default);
        return new(count, oldest, topics, seen);
    }

    /// <summary>The number if it needs no query; else null.</summary>
    internal Counted? Known(Viewer viewer) => _known.TryGet(viewer, out var known) ? known : null;

    /// <summary>When the reader last read something, or got a mention or a private message, by <see cref="Versions"/>.</summary>
    internal long OwnVersionOf(Viewer viewer) =>
        Math.Max(scopes.VersionOf(viewer), feed.Versions.Of(viewer.Account!.Value, CoreTables.ReadMark));

    /// <summary>No page fails because of such a number.</summary>
    internal static async ValueTask<T?> OrNullAsync<T>(ValueTask<T> number)
        where T : struct
    {
        try
        {
            return await number;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or TimeoutException or DbException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <param name="Oldest">The date of the earliest new notification; null if there is none.</param>
    /// <param name="Topics">The topics and channels whose posts can change the number.</param>
    /// <param name="Seen">The marks of the notifications before they were counted; null if they were not known.</param>
    internal readonly record struct Counted(int Count, Guid? Oldest, List<Guid> Topics, MarkSet? Seen)
    {
        /// <summary>Reading other topics does not change the number.</summary>
        public long VersionOfMarks(Guid me, ReaderTopics reader, Versions versions)
        {
            var own = versions.Of(me, CoreTables.ReadMark);
            if (Seen is null || reader.Known(me, me)?.Marks != Seen)
                return own;
            return Math.Min(own, versions.OfAny([.. Topics, .. Topics.Select(MovedMarks.SubjectOf)], CoreTables.ReadMark));
        }
    }
}
