using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>A post with the topic and the author that its import gave it.</summary>
/// <param name="NamedFiles">The number of attachments that its first text only names; 0 if somebody has changed the post.</param>
public sealed record ImportedPostItem(Guid Id, Guid Topic, Guid Author, int NamedFiles);

/// <summary>Tells an importer what earlier imports have written to a channel. Moved, deleted and erased posts count too, because they
/// must not come back under another id.</summary>
public static class ImportedPostEndpoints
{
    public static void MapImportedPosts(this IEndpointRouteBuilder api) =>
        api.MapGet("/channels/{slug}/imported-posts", List)
            .Returns<Listing<ImportedPostItem>>(403, 404, 422)
            .WithSummary("List the ids of the posts that were imported into a channel, also of moved and deleted ones (administrators)");

    private static async Task<IResult> List(string slug, string? after, ApiCall call, ChannelReader channels, BoardDatabase database)
    {
        if (!call.User.May(Right.Import))
            return Problem(403, "Only administrators can import.");
        if (Page(after, null, out var cursor, out _) is { } invalid)
            return invalid;
        if (await channels.FindAsync(slug, call.User, call.Cancel) is not { } channel)
            return NoChannel();
        var (posts, next) = await database.ReadAsync(c => ImportedPosts.Read(c, channel.Id, cursor ?? Guid.Empty), call.Cancel);
        return Listed(posts.ConvertAll(p => new ImportedPostItem(p.Id, p.Topic, p.Author, p.Named)), next?.ToString());
    }
}
