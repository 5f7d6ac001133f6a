using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Bookmarks;

/// <summary>Adds and removes bookmarks. Pages and the API share these rules.</summary>
public sealed class BookmarkWriter(BookmarkTable table, WriteBatcher writes, PostReader posts)
{
    /// <summary>For one account, because its bookmarks are kept in memory. Simultaneous requests can add a few more.</summary>
    public const int MaxBookmarks = 2000;

    /// <summary>Repeating a call changes nothing. Removing needs no access to the post.</summary>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<Outcome> SetAsync(ClaimsPrincipal user, Guid post, bool saved, CancellationToken cancel)
    {
        if (writes.Closed is { } why)
            throw new NodeBusyException(why);
        if (saved && WhyNot(await posts.FindToWriteAsync(post, user, cancel)) is { } refusal)
            return refusal;

        var me = Identity.AccountOf(user)!.Value;
        if (await table.HasAsync(me, post, cancel) == saved)
            return await writes.WriteAsync(Write.Nothing);
        if (saved && await table.ListAsync(me, null, MaxBookmarks, cancel) is { Count: MaxBookmarks })
            return Refusal.Conflict(T["Bookmarks.TooMany", MaxBookmarks]);

        return await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.Bookmark, [me, post, saved])]));
    }

    private static Refusal? WhyNot(PostView? post) =>
        post switch
        {
            null => Refusal.NotFound(T["PostNotFound"]),
            _ when PostPermissions.WhyNotRespond(post) is { } why => Refusal.Forbidden(why),
            _ => null,
        };
}
