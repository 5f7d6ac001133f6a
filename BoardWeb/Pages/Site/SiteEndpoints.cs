using System.Net.Mime;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;
using Connect.Node.Moving;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Pages.Site;

/// <summary>What <c>connect export --format html</c> reads. An administrator asks, and gets only what guests get.</summary>
internal static class SiteEndpoints
{
    /// <summary>Must come before the features, because the first page with an address keeps it.</summary>
    public static void AddSite(this IServiceCollection services) =>
        services
            .AddScoped<SiteBatches>()
            .AddScoped<SiteLayout>()
            .AddScoped<SiteLists>()
            .AddScoped<SitePosts>()
            .AddScoped<ISitePart, SiteTopics>()
            .AddScoped<ISitePart, SiteChannels>()
            .AddScoped<ISitePart, SiteFront>();

    public static void MapSite(this IEndpointRouteBuilder api)
    {
        api.MapGet("/export/site", PagesAsync)
            .WithMetadata(new UsesAttribute(SharedResource.None))
            .Returns<SiteBatch>(403, 409, 422)
            .WithSummary("Get the pages that guests can read, in batches, for a static site (administrators)");
        api.MapGet("/export/site/files/{id:guid}", FileAsync)
            .WithMetadata(new UsesAttribute(SharedResource.Downloads))
            .Produces<byte[]>(200, MediaTypeNames.Application.Octet)
            .ProducesProblem(403)
            .ProducesProblem(404)
            .ProducesProblem(409)
            .WithSummary("Get a file by the name in its address if guests can see it, for a static site (administrators)");
    }

    private static async Task<IResult> PagesAsync(string? after, HttpContext context, ClientShares shares, IBoardLanguages languages)
    {
        if (await RefusalAsync(context) is { } refusal)
            return refusal;
        var (batches, from) = (context.RequestServices.GetRequiredService<SiteBatches>(), SitePlace.Of(after));
        if (after is not null && (from is null || !batches.Knows(from)))
            return Problem(422, "'after' must be the value of 'next' in the previous answer.");
        // Only now, so that refused requests do not occupy the only place.
        using var lease = await shares.EnterAsync(SharedResource.BoardExports, context);
        LanguageChoice.Apply(context, languages, languages.Fallback.Tag);
        return Results.Ok(await batches.ReadAsync(from, context.Request.Host, context.RequestAborted));
    }

    /// <summary>At its public address, the limits for guests would slow an export down.</summary>
    private static async Task<IResult> FileAsync(Guid id, string? name, HttpContext context, VisibleFiles visible, FileServing serving)
    {
        if (await RefusalAsync(context) is { } refusal)
            return refusal;
        var file = await visible.FindAsync(id, Identity.Guest, context.RequestAborted);
        return file?.Named(name ?? "") is { } content && FilePermissions.MaySee(file, Identity.Guest)
            ? await serving.SendAsync(context, file, content, file.Type)
            : Problem(404, "Guests can see no file with this id and name.");
    }

    private static async Task<IResult?> RefusalAsync(HttpContext context)
    {
        if (!context.User.May(Right.Export))
            return Problem(403, "Only administrators can export the board as a static site.");
        await context.RequestServices.GetRequiredService<ChangeFeed>().RecentAsync(context.RequestAborted);
        return context.RequestServices.GetRequiredService<ClosedBoard>().Excludes(Identity.Guest)
            ? Problem(409, "A static site has only what guests can read, and this board is for members only. Export it as jsonl.")
            : null;
    }
}
