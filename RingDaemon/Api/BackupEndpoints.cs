using Connect.Node.Ring;
using Connect.Node.Settings;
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
        v1.MapPost("/backups/sender", (BackupSupervisor backups, TakeoverCommands takeovers, SenderReport report) =>
        {
            if (report is not { Target.Length: > 0, Reachable: not null, UnprotectedSeconds: null or (>= 0 and < int.MaxValue) })
                return Results.Problem("target is missing, or unprotectedSeconds is no age", statusCode: 400);
            if (report.Takeover is not (null or { Latest.Rings: not null, Writing: not null, Unaware: not null }))
                return Results.Problem("takeover is incomplete", statusCode: 400);
            backups.Receive(report);
            if (report.Takeover is { } takeover)
                takeovers.Learn(takeover.Latest);
            return Results.Ok(new { taken = true });
        });
        v1.MapGet("/backups", async (BackupSupervisor backups, CancellationToken cancel) =>
            BackupHealth.Of(await backups.OfAllAsync(cancel))
        );
        v1.MapGet("/backups/own", (BackupSupervisor backups) => backups.State);
        v1.MapPost("/backups/now", (BackupSupervisor backups, bool? alone, CancellationToken cancel) =>
            backups.BackUpNowAsync(alone ?? false, cancel)
        );
        v1.MapPost("/backups/keep-board", KeepBoardAsync);
    }

    private static async Task<IResult> KeepBoardAsync(
        KeepRequest request,
        TakeoverCommands takeovers,
        RingSettingsExchange exchange,
        CancellationToken cancel
    )
    {
        try
        {
            await exchange.WithAllAsync(cancel); // the new decision must be later than all others
            var answer = takeovers.Keep(request.Ring ?? "", request.DryRun);
            await exchange.WithAllAsync(CancellationToken.None);
            return Results.Ok(answer);
        }
        catch (SettingsException e)
        {
            return Results.Problem(e.Message, statusCode: 409);
        }
    }

    internal sealed record KeepRequest(string? Ring, bool DryRun);
}
