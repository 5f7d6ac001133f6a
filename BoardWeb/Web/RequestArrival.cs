using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Web;

/// <summary>
/// A page must show the rows that the server had when its request arrived. A request that waits for its turn (<see cref="ClientShares"/>)
/// can therefore use a step of the feed that another request began meanwhile.
/// </summary>
public static class RequestArrival
{
    private static readonly object Key = new();

    /// <summary>Must run after authentication, and after waits for rows.</summary>
    public static void Use(WebApplication app)
    {
        var feed = new Lazy<ChangeFeed>(app.Services.GetRequiredService<ChangeFeed>);
        app.Use(
            (HttpContext context, RequestDelegate next) =>
            {
                if (HttpMethods.IsGet(context.Request.Method))
                    context.Items[Key] = feed.Value.NextStep;
                return next(context);
            }
        );
    }

    /// <summary><see cref="ChangeFeed.NextStep"/> when the request arrived; null for forms.</summary>
    public static long? StepOf(HttpContext context, ChangeFeed feed)
    {
        // The page of a guest also goes to guests who have arrived since. They must see what was written through this node.
        var isEnough = context.User.Identity is { IsAuthenticated: true } || (feed.IsRecent && feed.HasOwnRows);
        return isEnough && context.Items.TryGetValue(Key, out var step) ? (long?)step : null;
    }
}
