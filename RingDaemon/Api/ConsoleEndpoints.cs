using Connect.Node.Ring;
using Connect.RingDaemon.Api.History;
using Connect.RingDaemon.Health.Heartbeats;

namespace Connect.RingDaemon.Api;

/// <summary>The calls for the board's console (docs/operate/console.md). A board calls only its own daemon, which asks the other
/// members.</summary>
public static class ConsoleEndpoints
{
    public static void AddConsole(this IServiceCollection services) =>
        services.AddSingleton<RingHistory>().AddSingleton<HistoryRecorder>().AddSingleton<MemberReports>().AddSingleton<ConsoleActions>();

    public static void MapConsole(this IEndpointRouteBuilder v1)
    {
        v1.MapPost("/traffic", (HistoryRecorder recorder, Sample traffic) =>
        {
            recorder.Receive(traffic);
            return new TrafficReceived(true);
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
        v1.MapPost("/console/actions", async (ConsoleActions actions, ConsoleRequest request, CancellationToken cancel) =>
            request.Order is { IsValid: true } order
                ? Results.Ok(await actions.RunAsync(order, request.DryRun, cancel))
                : Results.Problem("order must be an action of the console, with a node if the action needs one", statusCode: 400)
        );
    }

    /// <param name="Received">Always true.</param>
    internal sealed record TrafficReceived(bool Received);
}
