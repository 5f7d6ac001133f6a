using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Api.History;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Health.Heartbeats;

namespace Connect.RingDaemon.Api;

/// <summary>The calls for the board's console (docs/operate/console.md). A board calls only its own daemon, which asks the other
/// members.</summary>
public static class ConsoleEndpoints
{
    internal const string RunsPath = "/v1/console/runs",
        RemovalsPath = "/v1/console/removals";

    public static void AddConsole(this IServiceCollection services) =>
        services
            .AddSingleton<RingHistory>()
            .AddSingleton<HistoryRecorder>()
            .AddSingleton<MemberReports>()
            .AddSingleton<ConsoleActions>()
            .AddSingleton<ConsoleRuns>();

    public static void MapConsole(this IEndpointRouteBuilder v1)
    {
        v1.MapPost("/traffic", (HistoryRecorder recorder, Sample traffic) =>
        {
            recorder.Receive(traffic);
            return new Receipt(true);
        });
        v1.MapGet("/samples", (RingHistory history, BoardHeartbeats heartbeats, string? node, long? after) =>
            new SamplesAnswer(history.Export(node, after ?? 0), heartbeats.Current)
        );
        v1.MapGet("/console/history", (RingHistory history, string? range) =>
            Words.Find<HistoryRange>(range) is { } known
                ? Results.Ok(history.Report(known))
                : Results.Problem("range must be now, hour or day", statusCode: 400)
        );
        v1.MapGet("/console/audit", (MemberReports reports, int? limit, string? node, bool? requested, CancellationToken cancel) =>
            reports.AuditAsync(limit ?? MemberReports.MaxEntries, node, requested ?? false, cancel)
        );
        v1.MapGet("/console/explain", async (MemberReports reports, string node, CancellationToken cancel) =>
            await reports.ExplainAsync(node, cancel) is { } report ? Results.Ok(report) : Results.NotFound()
        );
        v1.MapPost("/console/actions", ActAsync);
        v1.MapGet("/console/runs", (ConsoleRuns runs, Guid id, CancellationToken cancel) => runs.FindAsync(id, cancel));
        v1.MapPost("/console/runs", (ConsoleRuns runs, ConsoleRun run) =>
            run.Order is { IsValid: true } ? Results.Ok(new Receipt(runs.Record(run))) : InvalidOrder()
        );
        v1.MapPost("/console/removals", (IAudit audit, Removal removal) =>
        {
            if (removal.Node is not { } node || !NodeSettings.IsName(node))
                return Results.Problem("node must be the name of a node", statusCode: 400);
            audit.Add($"remove {node}", Requester.Reason, "accepted");
            return Results.Ok(new Receipt(true));
        });
    }

    private static async Task<IResult> ActAsync(ConsoleActions actions, ConsoleRuns runs, ConsoleRequest request, CancellationToken cancel)
    {
        if (request.Order is not { IsValid: true } order)
            return InvalidOrder();
        if (request is not { Run: { } id, DryRun: false })
            return Results.Ok(await actions.RunAsync(order, request.DryRun, cancel));
        await runs.StartAsync(id, order);
        return Results.Ok(new ConsoleAnswer(null, null));
    }

    private static IResult InvalidOrder() =>
        Results.Problem("order must be an action of the console, with a node if the action needs one", statusCode: 400);

    /// <param name="Received">False if it was known already.</param>
    internal sealed record Receipt(bool Received);

    /// <param name="Node">The member that an operator has asked to leave. Its own audit log leaves with it.</param>
    internal sealed record Removal(string? Node);
}
