using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Web;
using Connect.BoardWeb.Web.Overload;
using Microsoft.AspNetCore.Diagnostics;

namespace Connect.BoardWeb.Features.OldAddresses;

/// <summary>Turns the 404 for an address of an imported forum into a 301. So the board's own addresses always win. It runs outside of the
/// cache for guests, and its answer has <c>no-store</c>, because it depends on the reader.</summary>
internal sealed class OldRedirects(OldForums forums, OldTargets targets, ClosedBoard closed, ClientShares shares, ChangeFeed feed)
{
    public Task RunAsync(HttpContext context, RequestDelegate next) => forums.IsEmpty ? next(context) : AfterAsync(context, next);

    /// <summary>The board's pages of topics, posts, files and groups have an id after their first letter.</summary>
    private static bool CanBeOld(HttpContext context) =>
        (HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method))
        && context.Features.Get<IStatusCodeReExecuteFeature>() is null
        && !ErrorResponses.IsForPrograms(context)
        && !(context.Request.Path.Value!.Split('/') is [_, { Length: 1 }, var id, ..] && Guid.TryParse(id, out _));

    private async Task AfterAsync(HttpContext context, RequestDelegate next)
    {
        await next(context);
        if (context.Response is not { StatusCode: StatusCodes.Status404NotFound, HasStarted: false } || !CanBeOld(context))
            return;
        if (Ticket.Of(context).Rank >= Rank.Guest)
            context.RequestServices.GetRequiredService<BoardDatabase>().ReadForGuest();
        using var turn = await shares.EnterAsync(SharedResource.Pages, context);
        await feed.RecentAsync(context.RequestAborted);
        if (!closed.Excludes(context.User) && await FindAsync(context) is { } address)
            context.Response.Redirect(address, permanent: true);
    }

    private async Task<string?> FindAsync(HttpContext context)
    {
        foreach (var forum in forums.For(context.Request))
        foreach (var old in forum.Parse(context.Request.Path, context.Request.QueryString))
            if (await targets.AddressAsync(forum.Id, old, context.User, context.RequestAborted) is { } address)
                return address;
        return null;
    }
}
