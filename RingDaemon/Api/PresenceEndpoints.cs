using Connect.Node.Presence;
using Connect.RingDaemon.Presence;

namespace Connect.RingDaemon.Api;

/// <summary>The calls that exchange who has which topics open, and their cursors: with this node's own board, and with the daemons of other
/// members.</summary>
public static class PresenceEndpoints
{
    public static void AddPresence(this IServiceCollection services)
    {
        services.AddSingleton<PresenceTable>().AddSingleton<CursorRelay>();
        services.AddSingleton<PresenceRelay>().AddHostedService(p => p.GetRequiredService<PresenceRelay>());
    }

    public static void MapPresence(this IEndpointRouteBuilder v1)
    {
        v1.MapPost("/here", (PresenceRelay relay, PresenceRequest request) => relay.Exchange(request));
        v1.MapPost("/here/member", (PresenceRelay relay, MemberPresence report) => Received(relay.Receive(report)));
        v1.MapPost("/cursors", (CursorRelay relay, CursorList own) => relay.Exchange(own));
        v1.MapPost("/cursors/member", (CursorRelay relay, CursorList report) => Received(relay.Receive(report)));
    }

    private static IResult Received(bool isMember) =>
        isMember
            ? Results.Ok(new MemberPresenceReceived(true))
            : Results.Problem("There is no such member.", statusCode: StatusCodes.Status409Conflict);
}
