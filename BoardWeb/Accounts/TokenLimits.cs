using System.Security.Claims;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Connect.BoardWeb.Accounts;

/// <summary>Closes endpoints to tokens of a person that somebody else has or may have created, and says why
/// (docs/use/sign-in.md).</summary>
internal static class TokenLimits
{
    /// <summary>For endpoints that change how a person signs in, or that have their private things.</summary>
    public static RouteHandlerBuilder NotDelegated(this RouteHandlerBuilder endpoint) => endpoint.ClosedIf(Identity.IsDelegated);

    /// <summary>For endpoints that change what a person reads, follows and mutes.</summary>
    public static TBuilder NeedsReader<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder => endpoints.ClosedIf(user => Identity.ReaderOf(user) is null);

    /// <summary>For endpoints of conversations, and those that choose where private messages are sent.</summary>
    public static TBuilder NotUnconfirmed<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder => endpoints.ClosedIf(Identity.IsUnconfirmed);

    /// <summary>An unconfirmed token must not learn which ids are conversations. So it is told the reason for every topic and post that it
    /// does not find.</summary>
    public static ValueTask<object?> ExplainAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var user = context.HttpContext.User;
        return Identity.IsUnconfirmed(user) ? WithReasonAsync() : next(context);

        async ValueTask<object?> WithReasonAsync()
        {
            var result = await next(context);
            var detail = (result as ProblemHttpResult)?.ProblemDetails.Detail;
            return detail is not null && (detail == T["TopicNotFound"] || detail == T["PostNotFound"]) ? Refused(user) : result;
        }
    }

    /// <summary>The field <c>limited</c> of an answer that leaves out what the person reads and has chosen. Others lack it.</summary>
    public static bool? Mark(ClaimsPrincipal user) => Identity.IsLimited(user) ? true : null;

    public static string Reason(ClaimsPrincipal user) => Identity.IsUnconfirmed(user) ? T["TokenNeedsConfirming"] : T["NeedsOwnToken"];

    public static IResult Refused(ClaimsPrincipal user) => Results.Problem(Reason(user), statusCode: StatusCodes.Status403Forbidden);

    private static TBuilder ClosedIf<TBuilder>(this TBuilder endpoints, Func<ClaimsPrincipal, bool> isClosed)
        where TBuilder : IEndpointConventionBuilder =>
        endpoints
            .ProducesProblem(StatusCodes.Status403Forbidden)
            .AddEndpointFilter(async (call, next) => isClosed(call.HttpContext.User) ? Refused(call.HttpContext.User) : await next(call));
}
