using System.Collections.Concurrent;
using System.Globalization;
using System.IO.Compression;
using System.Net.Mime;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Languages;
using Connect.Node.Database;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.ResponseCompression;
using Microsoft.Extensions.Primitives;

namespace Connect.BoardWeb.Web;

/// <summary>
/// Keeps pages for guests, compressed, until something on them changes (<see cref="IGuestPageVersions"/>). If many people request an
/// outdated page, the first request renders it, and the others wait for the result. They also share redirects and 404 responses, which are
/// not kept. Users who have signed in or just posted always get a new page (docs/adr/0027).
/// </summary>
public sealed class GuestPageCache(IGuestPageVersions versions, TimeProvider time)
{
    /// <summary>How long an unchanged page is used. 5 s, because pages show how long ago something happened.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    /// <summary>How long a page can take, and how long other requests wait for it. A silent server fails it earlier.</summary>
    private static readonly TimeSpan Deadline = BoardDatabase.Patience;

    /// <summary>The maximum size of all pages and of one page.</summary>
    private const int MaxBytes = 32 * 1024 * 1024,
        MaxPageBytes = 1024 * 1024;

    /// <summary>The size of a page without its text and address.</summary>
    private const int EntryBytes = 1024;

    /// <summary>The compressed media types. Streams are not compressed, because events would wait until a block is full.</summary>
    private static readonly string[] CompressedTypes =
    [
        MediaTypeNames.Text.Html,
        MediaTypeNames.Text.Css,
        MediaTypeNames.Text.JavaScript,
        MediaTypeNames.Text.Xml,
        MediaTypeNames.Application.Json,
        MediaTypeNames.Application.ProblemJson,
        MediaTypeNames.Application.Xml,
        "application/atom+xml",
        MediaTypeNames.Image.Svg,
    ];

    private readonly Cache<string, Page> _pages = new(MaxBytes) { SizeOf = page => EntryBytes + (2 * page.Key.Length) + page.Body.Length };

    /// <summary>The pages that a request is rendering now. The result is null if it cannot be shared. Then the next request renders the
    /// page.</summary>
    private readonly ConcurrentDictionary<string, Task<Page?>> _renderings = new();

    public static void Add(IServiceCollection services)
    {
        services.AddSingleton<GuestPageCache>();
        services.AddResponseCompression(o =>
        {
            // BREACH does not apply: the only secrets in a page are its tokens, which change after a few responses (ReusedTokens).
            o.EnableForHttps = true;
            o.MimeTypes = CompressedTypes;
        });
        services.Configure<BrotliCompressionProviderOptions>(o => o.Level = CompressionLevel.Fastest);
        services.Configure<GzipCompressionProviderOptions>(o => o.Level = CompressionLevel.Fastest);
    }

    /// <summary>Must run after authentication and before the pages.</summary>
    public static void Use(WebApplication app)
    {
        var cache = app.Services.GetRequiredService<GuestPageCache>();
        app.Use(cache.SendKnownAsync);
        RequestArrival.Use(app);
        // Cached pages need no share. Others get it before they are begun, so that no guest waits for the turn of another one.
        ClientShares.Use(app);
        app.UseWhen(
            context => context.Features.Get<WantedPage>() is not null,
            // Compress before caching. The outer middleware compresses all other responses, and skips what is already compressed.
            branch => branch.Use(cache.AnswerAsync).UseResponseCompression()
        );
    }

    private Task SendKnownAsync(HttpContext context, RequestDelegate next)
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<GuestPageAttribute>() is not null && IsForAllGuests(context))
            return SendToGuestAsync(context, next);
        // The error page passes here with the same context.
        if (context.Features.Get<WantedPage>() is not null)
            context.Features.Set<WantedPage>(null);
        return next(context);
    }

    private async Task SendToGuestAsync(HttpContext context, RequestDelegate next)
    {
        var wanted = new WantedPage(KeyOf(context.Request), time.GetTimestamp(), await versions.NowAsync(context));
        if (_pages.Last(wanted.Key) is { } page && IsCurrent(page, wanted))
        {
            await page.SendAsync(context, time.GetElapsedTime(page.Begun));
            return;
        }
        context.Features.Set(wanted);
        await next(context);
    }

    private async Task AnswerAsync(HttpContext context, RequestDelegate next)
    {
        var wanted = context.Features.GetRequiredFeature<WantedPage>();
        // The wait for the client's share has its own limit, and does not count for the deadline.
        var (key, version, asked) = (wanted.Key, wanted.Version, time.GetTimestamp());
        var (page, hasFailed) = (_pages.Last(key), false);
        while (page is null || !IsCurrent(page, wanted))
        {
            var result = new TaskCompletionSource<Page?>(TaskCreationOptions.RunContinuationsAsynchronously);
            var rendering = _renderings.GetOrAdd(key, result.Task);
            if (rendering == result.Task)
            {
                // Another request may have finished the page since the first look.
                page = _pages.Last(key);
                if (page is null || !IsCurrent(page, wanted))
                {
                    await RenderAsync(context, next, key, version, result);
                    return;
                }
                End(key, result, page);
            }
            else
            {
                try
                {
                    page = await WaitAsync(rendering, asked, context.RequestAborted);
                }
                catch (Exception) when (rendering.IsFaulted && !hasFailed && time.GetElapsedTime(asked) < Deadline)
                {
                    // One refused query must not be an error for everybody. One of those who waited tries again.
                    (page, hasFailed) = (null, true);
                }
            }
        }
        await page.SendAsync(context, time.GetElapsedTime(page.Begun));
    }

    /// <summary>A page that was begun after the request contains everything that it must see, even if it has changed again.</summary>
    private bool IsCurrent(Page known, WantedPage wanted) =>
        known.Begun > wanted.Asked || (known.Version.Equals(wanted.Version) && time.GetElapsedTime(known.Begun) < MaxAge);

    private void End(string key, TaskCompletionSource<Page?> result, Page? page)
    {
        _renderings.TryRemove(key, out _);
        result.SetResult(page);
    }

    /// <summary>Waits for the page that another request renders.</summary>
    private async Task<Page?> WaitAsync(Task<Page?> rendering, long asked, CancellationToken cancel)
    {
        var left = Deadline - time.GetElapsedTime(asked);
        try
        {
            return await rendering.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, time, cancel);
        }
        catch (TimeoutException e)
        {
            throw new DatabaseUnavailableException("The page was not ready in time.", e);
        }
    }

    /// <summary>Renders the page for this request and for all that wait for it. First into memory, so that neither a slow client nor one
    /// that disconnects affects the others.</summary>
    private async Task RenderAsync(
        HttpContext context,
        RequestDelegate next,
        string key,
        object version,
        TaskCompletionSource<Page?> result
    )
    {
        Page? page = null;
        var body = new MemoryStream();
        try
        {
            var begun = time.GetTimestamp();
            await RenderAsync(context, next, body);
            var response = context.Response;
            if (IsShared(response.StatusCode) && StringValues.IsNullOrEmpty(response.Headers.SetCookie))
                page = new(key, response.StatusCode, body.ToArray(), [.. response.Headers], version, begun);
            if (page is { Status: StatusCodes.Status200OK, Body.Length: <= MaxPageBytes })
                _pages.Put(key, page);
        }
        catch (Exception e)
        {
            _renderings.TryRemove(key, out _);
            result.SetException(e);
            _ = result.Task.Exception; // marks it as observed, because nobody may be waiting
            throw;
        }
        End(key, result, page);
        if (page is not null)
            await page.SendAsync(context, age: null);
        else if (body.Length > 0)
            await context.Response.Body.WriteAsync(body.GetBuffer().AsMemory(0, (int)body.Length), context.RequestAborted);
    }

    private async Task RenderAsync(HttpContext context, RequestDelegate next, MemoryStream body)
    {
        var (client, left) = (context.Features.GetRequiredFeature<IHttpResponseBodyFeature>(), context.RequestAborted);
        using var limit = new CancellationTokenSource(Deadline, time);
        var memory = new StreamResponseBodyFeature(body);
        context.Features.Set<IHttpResponseBodyFeature>(memory);
        context.RequestAborted = limit.Token;
        try
        {
            await next(context);
            await memory.CompleteAsync();
        }
        catch (OperationCanceledException e) when (limit.IsCancellationRequested)
        {
            throw new DatabaseUnavailableException("The page was not ready in time.", e);
        }
        finally
        {
            context.Features.Set(client);
            context.RequestAborted = left;
        }
    }

    /// <summary>Other answers can depend on the request or on a short fault.</summary>
    private static bool IsShared(int status) =>
        status
            is StatusCodes.Status200OK
                or StatusCodes.Status301MovedPermanently
                or StatusCodes.Status302Found
                or StatusCodes.Status404NotFound;

    private static bool IsForAllGuests(HttpContext context) =>
        HttpMethods.IsGet(context.Request.Method)
        && context.User.Identity is not { IsAuthenticated: true }
        && StringValues.IsNullOrEmpty(context.Request.Headers.Authorization)
        && !context.Request.Cookies.ContainsKey(LastWrite.Cookie)
        // The session has just ended. The response deletes its cookie, so it cannot be shared with those who would wait for it.
        && StringValues.IsNullOrEmpty(context.Response.Headers.SetCookie);

    private static string KeyOf(HttpRequest request) =>
        string.Join(
            '\n',
            Language.Edition,
            request.Headers.AcceptEncoding.ToString(),
            request.Scheme,
            request.Host.Value,
            request.PathBase + request.Path,
            request.QueryString.Value
        );

    /// <param name="Asked">When the request arrived, as a timestamp.</param>
    private sealed record WantedPage(string Key, long Asked, object Version);

    /// <summary>A rendered page, or a response without a body.</summary>
    /// <param name="Version">As of <see cref="IGuestPageVersions"/>, before the page was begun.</param>
    /// <param name="Begun">When rendering began, as a timestamp.</param>
    private sealed record Page(
        string Key,
        int Status,
        byte[] Body,
        KeyValuePair<string, StringValues>[] Headers,
        object Version,
        long Begun
    )
    {
        /// <param name="age">Null if the page was rendered for this request.</param>
        public async Task SendAsync(HttpContext context, TimeSpan? age)
        {
            var response = context.Response;
            response.StatusCode = Status;
            foreach (var (name, value) in Headers)
                response.Headers[name] = value;
            if (age is { } known)
                response.Headers.Age = ((long)known.TotalSeconds).ToString(CultureInfo.InvariantCulture);
            if (Body.Length == 0)
                return; // the error page comes later (ErrorResponses)
            response.ContentLength = Body.Length;
            await response.Body.WriteAsync(Body, context.RequestAborted);
        }
    }
}
