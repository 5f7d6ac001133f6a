using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Web.Overload;

/// <summary>Finds the <see cref="Rank"/> of requests. Thread-safe.</summary>
public sealed class Ranking(TimeProvider time)
{
    /// <summary>Crawlers follow links to the sign-in, but send no form. After so many pages without one, they are guests.</summary>
    public const int PagesWithoutForm = 5;

    /// <summary>The same for <see cref="IsLinked"/>.</summary>
    private const int LinkedPagesWithoutForm = 2;

    /// <summary>How long these pages count.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private const int MaxAddresses = 10_000;

    /// <summary>The same as in config/haproxy.cfg.</summary>
    private static readonly PathString[] WaysIn = ["/signin", "/signup", "/reset", "/invite", "/mail"];

    private static readonly object TokenKey = new();

    private readonly Cache<string, (int Count, long Since)> _pages = new(MaxAddresses);

    /// <summary>Notes a valid token outside the API, where it does not become the user of its request.</summary>
    public static void NoteToken(HttpContext context) => context.Items[TokenKey] = true;

    /// <summary>These files are served before authentication.</summary>
    public static bool IsStatic(PathString path) =>
        path.StartsWithSegments("/css")
        || path.StartsWithSegments("/js")
        || path.StartsWithSegments("/emoji")
        || path.Value is "/worker.js" or "/icon.svg";

    /// <summary>The link to the sign-in that each page has with its own address. Crawlers find no end of these.</summary>
    public static bool IsLinked(HttpRequest request) =>
        request is { Method: "GET" or "HEAD", Path.Value: "/signin" or "/signup", QueryString.HasValue: true }
        && !request.Query.ContainsKey(BusyPage.Mark);

    /// <summary>Call it once for a request, after authentication.</summary>
    public Rank Of(HttpContext context)
    {
        var request = context.Request;
        if (context.User.Identity is { IsAuthenticated: true })
            return Rank.Member;
        if (request.Headers.Authorization.Count > 0 && context.Items.ContainsKey(TokenKey))
            return Rank.Member;
        var exists = context.GetEndpoint() is not null;
        if (exists && IsForEverybody(request.Path.Value ?? ""))
            return Rank.SigningIn;
        if (DeclaredCrawler.Sent(request))
            return Rank.Crawler;
        foreach (var way in WaysIn)
            if (exists && request.Path.StartsWithSegments(way))
                return OnWayIn(LimitedClient.AddressOf(context.Connection.RemoteIpAddress), request);
        return Rank.Guest;
    }

    /// <summary>The browsers of members ask for these without the session, and crawlers must learn their rules. All are cheap.</summary>
    private static bool IsForEverybody(string path) =>
        path is "/robots.txt" or "/manifest.webmanifest" or "/offline" || path.StartsWith("/icon-", StringComparison.Ordinal);

    private Rank OnWayIn(string address, HttpRequest request)
    {
        if (HttpMethods.IsPost(request.Method))
        {
            _pages.Remove(address);
            return Rank.SigningIn;
        }
        if (!_pages.TryGet(address, out var pages) || time.GetElapsedTime(pages.Since) >= Memory)
            pages = (0, time.GetTimestamp());
        if (pages.Count >= (IsLinked(request) ? LinkedPagesWithoutForm : PagesWithoutForm))
            return Rank.Guest;
        _pages.Put(address, (pages.Count + 1, pages.Since));
        return Rank.SigningIn;
    }
}
