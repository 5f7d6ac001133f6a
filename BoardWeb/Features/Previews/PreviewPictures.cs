using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Files;

namespace Connect.BoardWeb.Features.Previews;

/// <summary>Sends the picture of a card to the readers of a post that shows it now.</summary>
internal static class PreviewPictures
{
    public static void Map(WebApplication app) => app.MapGet("/p/{id:guid}/previews/{preview:guid}", SendAsync).ExcludeFromDescription();

    private static async Task<IResult> SendAsync(
        Guid id,
        Guid preview,
        HttpContext context,
        PostReader posts,
        PreviewReader previews,
        BoardDatabase database,
        BoardSettingsReader board
    )
    {
        if (
            await posts.Uncounted.FindAsync(id, context.User, context.RequestAborted) is not { } post
            || !previews.ShownIn(post).Any(card => card.Row.Id == preview)
            || await database.ReadAsync(c => PreviewTable.PictureOf(c, preview), context.RequestAborted) is not { } bytes
            || FileKind.Of(bytes) is not { IsPicture: true } kind
        )
            return Results.NotFound();
        // The post can stop being public, so proxies must not keep its picture.
        context.Response.Headers.CacheControl = board.Current.Entry.MembersOnly ? "private, no-cache" : "private, max-age=600";
        context.Response.Headers["Cross-Origin-Resource-Policy"] = "same-origin";
        return Results.Bytes(bytes, kind.Type, entityTag: new($"\"{preview:N}\""));
    }
}
