using System.Runtime.CompilerServices;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Connect.Node.Files;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Net.Http.Headers;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>
/// <c>GET /f/{id}/{name}</c>: sends a file from the cache or this node's database server, part by part. Images are displayed, all other
/// files are only downloaded. The content security policy prevents any file from running scripts on the board.
/// </summary>
public sealed class FileServing(FileReader files, VisibleFiles visible, FileCache cache, ClientShares shares)
{
    /// <summary>The number of parts in one query, and in one item of the cache: 512 KiB.</summary>
    public const int PartsAtATime = 8;

    /// <summary>The maximum duration of a download. 2 minutes.</summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Cache-Control for a public file. It can stop being public, so proxies must not keep it, and browsers ask again after 10 minutes.
    /// </summary>
    private const string CacheControl = "private, max-age=600";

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

    /// <summary>The keys of all items that the <see cref="FileCache"/> can have for a content.</summary>
    public static IEnumerable<string> CacheKeysOf(Content content) =>
        Enumerable
            .Range(0, FileRules.PartsOf(Math.Clamp(content.Size, 0, FileRules.MaxPictureBytes)))
            .Where(part => part % PartsAtATime == 0)
            .Select(first => CacheKeyOf(content, first));

    /// <summary>Answers a request for a content that the user can see.</summary>
    /// <param name="file">Gives the name, and says who can keep a copy.</param>
    /// <param name="type">The media type of the content.</param>
    public async Task<IResult> SendAsync(HttpContext context, StoredFile file, Content content, string type)
    {
        AddHeaders(context, file, content);
        var tag = new EntityTagHeaderValue($"\"{content.Id:N}\"");
        context.Response.GetTypedHeaders().ETag = tag;
        if (
            context
                .Request.GetTypedHeaders()
                .IfNoneMatch.Any(t => t == EntityTagHeaderValue.Any || t.Compare(tag, useStrongComparison: false))
        )
            return Results.StatusCode(StatusCodes.Status304NotModified);
        context.Response.ContentType = type;
        context.Response.ContentLength = content.Size;
        if (!HttpMethods.IsHead(context.Request.Method))
            await CopyAsync(context, content, (bytes, cancel) => context.Response.Body.WriteAsync(bytes, cancel));
        return Results.Empty;
    }

    /// <summary>Passes a content to a function that writes the response. A failure after its start ends the connection.</summary>
    public async Task CopyAsync(HttpContext context, Content content, Func<byte[], CancellationToken, ValueTask> write)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        late.CancelAfter(MaxDuration);
        try
        {
            await foreach (var bytes in ReadAsync(context, content, late.Token))
                await write(bytes, late.Token);
        }
        catch (Exception e)
            when (e is OperationCanceledException or DatabaseUnavailableException or TooManyRequestsException && context.Response.HasStarted
            )
        {
            context.Abort(); // abort, so that an incomplete file is not taken for a complete one
        }
    }

    /// <summary>Queries count like pages. Otherwise fast downloads of one client could use all connections to the database.</summary>
    public async Task<TResult> InTurnAsync<TResult>(HttpContext context, Func<Task<TResult>> query)
    {
        using (await shares.EnterAsync(SharedResource.Pages, context))
            return await query();
    }

    private async Task<IResult> ServeAsync(Guid id, string name, HttpContext context)
    {
        var user = Identity.TokenOf(context.Request) is null ? context.User : await InTurnAsync(context, () => ProgramAsync(context));
        var file = await InTurnAsync(context, () => visible.FindAsync(id, user, context.RequestAborted));
        // The name is only compared with the stored one, and never used as a path.
        return file?.Named(name) is { } content && FilePermissions.MaySee(file, user)
            ? await SendAsync(context, file, content, file.Type)
            : Results.NotFound();
    }

    /// <summary>A token that is not valid or may not read gets what guests get.</summary>
    private static async Task<ClaimsPrincipal> ProgramAsync(HttpContext context) =>
        (await context.AuthenticateAsync(Identity.Bearer)).Principal is { } program
        && TokenScopes.WhyLacking(program, TokenScopes.Reading) is null
            ? program
            : context.User;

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

    private async IAsyncEnumerable<byte[]> ReadAsync(
        HttpContext context,
        Content content,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        for (var first = 0; first < FileRules.PartsOf(content.Size); first += PartsAtATime)
        {
            var key = CacheKeyOf(content, first);
            var length = Math.Min(PartsAtATime * FileRules.PartBytes, content.Size - (first * FileRules.PartBytes));
            if (cache.IsOn && await cache.FindAsync(key, length) is { } cached)
            {
                yield return cached;
                continue;
            }
            var parts = await InTurnAsync(context, () => files.PartsAsync(content.Id, first, PartsAtATime, cancel));
            if (cache.IsOn && parts.Sum(part => part.Length) == length)
                cache.Add(key, Joined(parts, length));
            foreach (var part in parts)
                yield return part;
        }
    }

    private static string CacheKeyOf(Content content, int firstPart) => $"{content.Id:N}:{firstPart}";

    private static byte[] Joined(List<byte[]> parts, int length)
    {
        var bytes = new byte[length];
        var at = 0;
        foreach (var part in parts)
        {
            part.CopyTo(bytes, at);
            at += part.Length;
        }
        return bytes;
    }
}
