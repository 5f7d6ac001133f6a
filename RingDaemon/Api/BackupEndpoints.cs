using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Api;

/// <summary>Receives the results of this node's backups, and answers questions about them.</summary>
internal static class BackupEndpoints
{
    public static void MapBackups(this IEndpointRouteBuilder v1)
    {
        v1.MapPost("/backups", (BackupCheck check, BackupOutcome outcome) =>
        {
            if (outcome.MaxAgeHours < 1)
                return Results.Problem("maxAgeHours must be 1 or more", statusCode: 400);
            check.Receive(outcome);
            return Results.Ok(outcome);
        });
        v1.MapPost("/backups/sender", (BackupSupervisor backups, SenderReport report) =>
        {
            if (report is not { Target.Length: > 0, Reachable: not null, UnprotectedSeconds: null or (>= 0 and < int.MaxValue) })
                return Results.Problem("target is missing, or unprotectedSeconds is no age", statusCode: 400);
            backups.Receive(report);
            return Results.Ok(new { taken = true });
        });
        v1.MapGet("/backups", async (BackupSupervisor backups, CancellationToken cancel) =>
            BackupHealth.Of(await backups.OfAllAsync(cancel))
        );
        v1.MapGet("/backups/own", (BackupSupervisor backups) => backups.State);
        v1.MapPost("/backups/now", (BackupSupervisor backups, bool? alone, CancellationToken cancel) =>
            backups.BackUpNowAsync(alone ?? false, cancel)
        );
    }
}
