using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Presence;
using Connect.BoardWeb.Web;
using Connect.Node.Presence;

namespace Connect.BoardWeb.Pages;

/// <summary>
/// Compares what pages for guests show, from memory. The page of a topic changes with its own posts and with any decision. All other pages
/// show posts of many topics, so they change with each post.
/// </summary>
/// <remarks>The list of other topics on the page of a topic can be older, up to <see cref="GuestPageCache.MaxAge"/>. It shows only titles
/// and times, and titles change with decisions.</remarks>
public sealed class GuestPageVersions(
    TopicDirectory directory,
    WriteBatcher writes,
    Avatars avatars,
    PresenceWatch readers,
    IWriteGate gate
) : IGuestPageVersions
{
    public async ValueTask<object> NowAsync(HttpContext context, GuestPageAttribute page)
    {
        var topic = Guid.TryParse(context.GetRouteValue("id") as string, out var id) ? id : (Guid?)null;
        var (table, seen) = await directory.RecentAsync(topic, context.RequestAborted);
        return new PageVersion(
            topic is { } shown ? table.VersionOf(shown) : seen,
            table.Decisions,
            page.ShowsAccounts ? writes.Visible.Count : 0,
            avatars.Changes,
            context.RequestServices.GetRequiredService<BoardSettings>(),
            readers.IsOn ? readers.Known(topic ?? PresenceWatch.Board) : null,
            gate.WhyOnlyRead
        );
    }

    /// <param name="Posts">The version of the topic, or everything that this node has received.</param>
    /// <param name="Accounts">The number of writes through this node; 0 if the page does not show new accounts.</param>
    /// <param name="Notice">The message on all pages while the board is read-only.</param>
    private sealed record PageVersion(
        object Posts,
        long Decisions,
        long Accounts,
        long Avatars,
        BoardSettings Settings,
        TopicPresence? Here,
        string? Notice
    );
}
