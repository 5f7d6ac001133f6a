using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data;
using Connect.Node.Settings;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Bookmarks;

/// <inheritdoc cref="Bookmark"/>
public sealed record BookmarkItem(Guid PostId, DateTimeOffset CreatedAt, string? Title, PostItem? Post);

public sealed record BookmarkChanged(Guid PostId, bool Bookmarked, string Node, int Copies);

/// <summary>Bookmarks are private, so a token that an administrator has created for somebody cannot use them.</summary>
internal static class BookmarkEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/bookmarks", ListAsync)
            .NotDelegated()
            .Returns<Listing<BookmarkItem>>(422)
            .WithSummary("List your bookmarks, latest first; title and post are null if you cannot see them any more");
        api.MapPut("/posts/{id:guid}/bookmark", SetAsync).NotDelegated().Changes<BookmarkChanged>(404, 409).WithSummary("Bookmark a post");
        api.MapDelete("/posts/{id:guid}/bookmark", SetAsync).NotDelegated().Changes<BookmarkChanged>().WithSummary("Remove a bookmark");
    }

    private static async Task<IResult> ListAsync(
        string? after,
        int? limit,
        ClaimsPrincipal user,
        BookmarkReader reader,
        NodeNames names,
        CancellationToken cancel
    )
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var (found, next) = await reader.PageAsync(user, cursor, count, cancel);
        var items = found.ConvertAll(b => new BookmarkItem(
            b.PostId,
            b.CreatedAt,
            b.Title,
            b.Post is null ? null : PostItem.Of(b.Post, names)
        ));
        return Results.Ok(new Listing<BookmarkItem>(items, next?.ToString()));
    }

    private static async Task<IResult> SetAsync(Guid id, HttpContext context, BookmarkWriter writer, NodeSettings settings)
    {
        var saved = HttpMethods.IsPut(context.Request.Method);
        var (result, refusal) = await writer.SetAsync(context.User, id, saved, context.RequestAborted);
        return result is null
            ? Refused(refusal!, context)
            : Done("/bookmarks", new BookmarkChanged(id, saved, settings.Name, result.Copies), result);
    }
}
