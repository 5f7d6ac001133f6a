using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net.Mime;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Database;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.ResponseCompression;
using Microsoft.Extensions.Primitives;

namespace Connect.BoardWeb.Web;

/// <summary>
/// Keeps pages for guests, compressed, until something on them changes (<see cref="IGuestPageVersions"/>). If many people request an
/// outdated page, the first request renders it, and the others wait for the result. They also share redirects and 404 responses, which are
/// not kept. Users who have signed in or just posted always get a new page (docs/adr/0027). A guest who has the page already gets 304,
/// after the same checks (<see cref="PageTag"/>).
/// </summary>
public sealed class GuestPageCache(IGuestPageVersions versions, TimeProvider time)
{
    /// <summary>How long an unchanged page is used. 5 s, because pages show how long ago something happened.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    /// <summary>How long a page can take, and how long other requests wait for it. A silent server fails it earlier.</summary>
    private static readonly TimeSpan Deadline = BoardDatabase.Patience;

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
        "application/feed+json",
        MediaTypeNames.Image.Svg,
    ];

    private readonly GuestPageStore _pages = new(time);

    /// <summary>The pages that a request is rendering now. The result is null if it cannot be shared. Then the next request renders the
    /// page.</summary>
    private readonly ConcurrentDictionary<string, Task<GuestPage?>> _renderings = new();

    public static void Add(IServiceCollection services)
    {
        services.AddSingleton<GuestPageCache>();
        services.AddResponseCompression(o =>
        {
            // BREACH does not apply: the only secrets in a page are its tokens, which change after a few responses (ReusedTokens).
            o.EnableForHttps = true;
            o.MimeTypes = CompressedTypes;
            // The default list begins with Zstandard, at a level that is not its fastest.
            o.Providers.Add<BrotliCompressionProvider>();
            o.Providers.Add<GzipCompressionProvider>();
        });
        services.Configure<BrotliCompressionProviderOptions>(o => o.Level = CompressionLevel.Fastest);
        services.Configure<GzipCompressionProviderOptions>(o => o.Level = CompressionLevel.Fastest);
    }

    /// <summary>Must run after authentication and before the pages.</summary>
    public static void Use(WebApplication app)
    {
        var cache = app.Services.GetRequiredService<GuestPageCache>();
        app.Use(cache.SendKnownAsync);
        // Cached pages need no share. Others get it before they are begun, so that no guest waits for the turn of another one.
        ClientShares.Use(app);
        app.UseWhen(context => context.Features.Get<WantedPage>() is not null, branch => branch.Use(cache.AnswerAsync));
    }

    private Task SendKnownAsync(HttpContext context, RequestDelegate next)
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<GuestPageAttribute>() is { } page && IsForAllGuests(context))
            return SendToGuestAsync(context, next, page.IsKept);
        // The error page passes here with the same context.
        if (context.Features.Get<WantedPage>() is not null)
            context.Features.Set<WantedPage>(null);
        return next(context);
    }

    private async Task SendToGuestAsync(HttpContext context, RequestDelegate next, bool isKept)
    {
        var wanted = new WantedPage(context.Request)
        {
            Asked = time.GetTimestamp(),
            Version = isKept ? await versions.NowAsync(context) : null,
        };
        if (Find(context, wanted) is { } page)
        {
            await page.SendAsync(context, wanted, time.GetElapsedTime(page.Begun));
            return;
        }
        context.Features.Set(wanted);
        await next(context);
    }

    private async Task AnswerAsync(HttpContext context, RequestDelegate next)
    {
        var wanted = context.Features.GetRequiredFeature<WantedPage>();
        if (wanted.Version is null)
        {
            await (await RenderAsync(context, next, wanted)).SendAsync(context, wanted, age: null);
            return;
        }
        // The wait for the client's share has its own limit, and does not count for the deadline.
        var (key, asked) = (wanted.Key, time.GetTimestamp());
        var (page, hasFailed) = (Find(context, wanted), false);
        while (page is null || !Answers(page, context, wanted))
        {
            var result = new TaskCompletionSource<GuestPage?>(TaskCreationOptions.RunContinuationsAsynchronously);
            var rendering = _renderings.GetOrAdd(key, result.Task);
            if (rendering == result.Task)
            {
                // Another request may have finished the page since the first look.
                page = Find(context, wanted);
                if (page is null)
                {
                    await ShareAsync(context, next, wanted, result);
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
        await page.SendAsync(context, wanted, time.GetElapsedTime(page.Begun));
    }

    private GuestPage? Find(HttpContext context, WantedPage wanted)
    {
        if (wanted.KeyOfLinks is { } key && _pages.Find(key) is { } linked && linked.IsFor(wanted.At) && Answers(linked, context, wanted))
            return linked;
        return _pages.Find(wanted.Key) is { } page && Answers(page, context, wanted) ? page : null;
    }

    /// <summary>A page that was begun after the request contains everything that it must see, even if it has changed again.</summary>
    private bool Answers(GuestPage known, HttpContext context, WantedPage wanted) =>
        (known.Begun > wanted.Asked || (Equals(known.Version, wanted.Version) && time.GetElapsedTime(known.Begun) < MaxAge))
        && known.CanAnswer(context.Request);

    private void End(string key, TaskCompletionSource<GuestPage?> result, GuestPage? page)
    {
        _renderings.TryRemove(key, out _);
        result.SetResult(page);
    }

    /// <summary>Waits for the page that another request renders.</summary>
    private async Task<GuestPage?> WaitAsync(Task<GuestPage?> rendering, long asked, CancellationToken cancel)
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
    private async Task ShareAsync(HttpContext context, RequestDelegate next, WantedPage wanted, TaskCompletionSource<GuestPage?> result)
    {
        var key = wanted.Key;
        GuestPage page;
        try
        {
            page = await RenderAsync(context, next, wanted);
        }
        catch (Exception e)
        {
            _renderings.TryRemove(key, out _);
            result.SetException(e);
            _ = result.Task.Exception; // marks it as observed, because nobody may be waiting
            throw;
        }
        var isShared = IsShared(page.Status) && StringValues.IsNullOrEmpty(context.Response.Headers.SetCookie);
        if (isShared && page.Status == StatusCodes.Status200OK)
            _pages.Keep(page.IsFor(wanted.At) ? wanted.KeyOfLinks! : key, page);
        End(key, result, isShared ? page : null);
        await page.SendAsync(context, wanted, age: null);
    }

    private async Task<GuestPage> RenderAsync(HttpContext context, RequestDelegate next, WantedPage wanted)
    {
        var begun = time.GetTimestamp();
        await using var body = new PageBuffer();
        await WriteAsync(context, next, body);
        return new(context, wanted, body.Written, isRenewed: _pages.Find(wanted.Key) is not null)
        {
            Version = wanted.Version,
            Begun = begun,
        };
    }

    /// <summary>Writes the plain text of the page, because its tag is made from that.</summary>
    private async Task WriteAsync(HttpContext context, RequestDelegate next, PageBuffer body)
    {
        var encodings = context.Request.Headers.AcceptEncoding;
        context.Request.Headers.AcceptEncoding = default;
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
            context.Request.Headers.AcceptEncoding = encodings;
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
        (HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method))
        && PageTag.IsGuest(context)
        && !context.Request.Cookies.ContainsKey(LastWrite.Cookie)
        // The session has just ended. The response deletes its cookie, so it cannot be shared with those who would wait for it.
        && StringValues.IsNullOrEmpty(context.Response.Headers.SetCookie);
}
