using System.Security.Claims;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Connect.Node.Files;
using Microsoft.Net.Http.Headers;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>
/// <c>GET /f/{id}/{name}</c>: sends a file from this node's database server, part by part. Images are displayed, all other files are only
/// downloaded. The content security policy prevents any file from running scripts on the board.
/// </summary>
public sealed class FileServing(FileReader files, ClientShares shares)
{
    /// <summary>The number of parts in one query.</summary>
    public const int PartsAtATime = 8;

    /// <summary>The maximum duration of a download. 2 minutes.</summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Cache-Control for browsers and proxies. The content of a URL never changes, but it can be deleted, so it is cached for a day.
    /// </summary>
    private const string CacheControl = "public, max-age=86400, immutable";

    /// <summary>Cache-Control for a file of a private place. Browsers ask each time whether the user can still see it.</summary>
    private const string PrivateCacheControl = "private, no-cache";

    private const string Policy = "default-src 'none'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'; sandbox";

    public static void Map(WebApplication app) =>
        app.MapMethods(
                "/f/{id:guid}/{name}",
                [HttpMethods.Get, HttpMethods.Head],
                (Guid id, string name, HttpContext context, FileServing serving) => serving.ServeAsync(id, name, context)
            )
            .WithMetadata(new UsesAttribute(SharedResource.Downloads))
            .ExcludeFromDescription();

    private async Task<IResult> ServeAsync(Guid id, string name, HttpContext context)
    {
        var file = await InTurnAsync(context, () => files.FindAsync(id, context.User, context.RequestAborted));
        // The name is only compared with the stored one, and never used as a path.
        if (file?.Named(name) is not { } content || !FilePermissions.MaySee(file, context.User))
            return Results.NotFound();
        AddHeaders(context, file, content);
        var tag = new EntityTagHeaderValue($"\"{content.Id:N}\"");
        context.Response.GetTypedHeaders().ETag = tag;
        if (
            context
                .Request.GetTypedHeaders()
                .IfNoneMatch.Any(t => t == EntityTagHeaderValue.Any || t.Compare(tag, useStrongComparison: false))
        )
            return Results.StatusCode(StatusCodes.Status304NotModified);
        context.Response.ContentType = file.Type;
        context.Response.ContentLength = content.Size;
        if (!HttpMethods.IsHead(context.Request.Method))
            await SendAsync(content, context);
        return Results.Empty;
    }

    /// <summary>Queries count like pages. Otherwise fast downloads of one client could use all connections to the database.</summary>
    private async Task<TResult> InTurnAsync<TResult>(HttpContext context, Func<Task<TResult>> query)
    {
        using (await shares.EnterAsync(SharedResource.Pages, context))
            return await query();
    }

    private static void AddHeaders(HttpContext context, StoredFile file, Content content)
    {
        var headers = context.Response.Headers;
        headers.CacheControl =
            file.IsHidden ? "no-store"
            : file.IsForEverybody ? CacheControl
            : PrivateCacheControl;
        headers.ContentSecurityPolicy = Policy;
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        var disposition = new ContentDispositionHeaderValue(file.IsPicture ? "inline" : "attachment");
        disposition.SetHttpFileName(content == file.Whole ? file.Name : file.ShownName);
        headers.ContentDisposition = disposition.ToString();
    }

    private async Task SendAsync(Content content, HttpContext context)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        late.CancelAfter(MaxDuration);
        try
        {
            for (var first = 0; first < FileRules.PartsOf(content.Size); first += PartsAtATime)
                foreach (var part in await InTurnAsync(context, () => files.PartsAsync(content.Id, first, PartsAtATime, late.Token)))
                    await context.Response.Body.WriteAsync(part, late.Token);
        }
        catch (Exception e)
            when (e is OperationCanceledException or DatabaseUnavailableException or TooManyRequestsException && context.Response.HasStarted
            )
        {
            context.Abort(); // abort, so that an incomplete file is not taken for a complete one
        }
    }
}
