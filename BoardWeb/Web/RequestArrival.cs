using Connect.BoardWeb.Data.Changes;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Web;

/// <summary>
/// Chooses the step of the feed for a page. Mostly that is the last one (<see cref="ChangeFeed.LateStep"/>). Otherwise the page must show
/// the rows that the server had when its request arrived. A request that waits for its turn (<see cref="ClientShares"/>) can therefore
/// use a step that another request began meanwhile.
/// </summary>
public static class RequestArrival
{
    /// <summary>Names the node to which the browser has just sent something. Unlike <see cref="LastWrite"/>, it makes no page wait for
    /// replication, so it serves all writes, also drafts.</summary>
    public const string Cookie = "connect-wrote";

    /// <summary>Well over <see cref="PageLag"/>, because browsers count whole seconds.</summary>
    private static readonly TimeSpan CookieLifetime = TimeSpan.FromSeconds(2);

    private static readonly object Step = new(),
        Exact = new();

    /// <summary>Must run after authentication, and after waits for rows.</summary>
    public static void Use(WebApplication app)
    {
        var feed = new Lazy<ChangeFeed>(app.Services.GetRequiredService<ChangeFeed>);
        var node = app.Services.GetRequiredService<NodeSettings>().Name;
        app.Use(
            (HttpContext context, RequestDelegate next) =>
            {
                if (HttpMethods.IsGet(context.Request.Method))
                    context.Items[Step] = feed.Value.NextStep;
                else if (feed.Value.Lag > TimeSpan.Zero && MayBeWriteOfBrowser(context))
                    SetCookie(context, node);
                if (context.Request.Cookies[Cookie] is { } wroteOn && wroteOn != node)
                    NeedsAllRows(context);
                return next(context);
            }
        );
    }

    /// <summary>The page of this request must not be late.</summary>
    public static void NeedsAllRows(HttpContext context) => context.Items[Exact] = Exact;

    /// <summary>For <see cref="ChangeFeed.BeginPage"/>.</summary>
    public static long? StepOf(HttpContext context, ChangeFeed feed)
    {
        if (!context.Items.ContainsKey(Exact) && feed.LateStep is { } late)
            return late;
        // The page of a guest also goes to guests who have arrived since. They must see what was written through this node.
        var isEnough = context.User.Identity is { IsAuthenticated: true } || (feed.IsRecent && feed.HasOwnRows);
        return isEnough && context.Items.TryGetValue(Step, out var step) ? (long?)step : null;
    }

    /// <summary>Sets it last: an error page clears the headers, although the request may have saved something.</summary>
    private static void SetCookie(HttpContext context, string node) =>
        context.Response.OnStarting(() =>
        {
            context.Response.Cookies.Append(Cookie, node, LastWrite.OptionsFor(context, CookieLifetime));
            return Task.CompletedTask;
        });

    /// <summary>Read marks may reach other nodes late.</summary>
    private static bool MayBeWriteOfBrowser(HttpContext context) =>
        context.Request is { Method: not "HEAD", Headers: { Cookie.Count: > 0, Authorization.Count: 0 } }
        && context.Request.Path != "/write/read";
}
