using Connect.Node.Ring;
using Connect.RingDaemon.Checks;

namespace Connect.RingDaemon.Api;

/// <summary>Receives the results of this node's scheduled backups.</summary>
internal static class BackupEndpoints
{
    public static void MapBackups(this IEndpointRouteBuilder v1) => v1.MapPost("/backups", (BackupCheck check, BackupOutcome outcome) =>
        {
            if (outcome.MaxAgeHours < 1)
                return Results.Problem("maxAgeHours must be 1 or more", statusCode: 400);
            check.Receive(outcome);
            return Results.Ok(outcome);
        });
}
