using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Checks.Tables;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Api;

/// <summary>The calls of docs/daemon-api.md with which members compare their rows.</summary>
internal static class ConvergenceEndpoints
{
    public static void MapConvergence(this RouteGroupBuilder v1)
    {
        v1.MapGet(
            "/checksum",
            async (Checksum checksum, ContinuousCheck check, OtherNodes others, NodeObserver self, bool? whole, CancellationToken cancel) =>
            {
                var report = await checksum.CompareAsync(whole ?? false, cancel);
                check.Record(report);
                var nodes = (await others.AskAsync(cancel)).Values.Append(await self.ReportAsync(withPosition: false, cancel));
                return WithCorrupt(report, [.. nodes.SelectMany(n => n.Problems).Where(p => p.Problem == ProblemKind.CorruptData.Name)]);
            }
        );
        v1.MapGet("/distance", (Distance distance, CancellationToken cancel) => distance.LookAsync(cancel));
        v1.MapPost("/digest", (TableDigests digests, DigestRequest request, CancellationToken cancel) =>
            digests.ReadAsync(request.Whole, cancel)
        );
        v1.MapPost("/digest/children", (TableDigests digests, PrefixesRequest request, CancellationToken cancel) =>
            JudgedAsync(() => digests.ChildrenAsync(request.Table, Prefixes(request), cancel))
        );
        v1.MapPost("/digest/reread", (TableDigests digests, PrefixesRequest request, CancellationToken cancel) => JudgedAsync(async () =>
            {
                await digests.RereadAsync(request.Table, Prefixes(request), cancel);
                return new object();
            }));
        v1.MapPost("/repair/done", (ContinuousCheck check, RowsVersion version) =>
        {
            version.Raise();
            check.CompareSoon();
            return new object();
        });
        v1.MapPost("/repair/loss", async (LostRows lost, LossRequest request, CancellationToken cancel) =>
        {
            await lost.SettleAsync(request.Accepted, cancel);
            return new object();
        });
        v1.MapPost("/repair/trust", TrustAsync);
        v1.MapPost("/repair/replace", (ConflictResolver resolver, ReplaceRequest request, CancellationToken cancel) =>
            JudgedAsync(() =>
                resolver.SelfAsync(request.Trusted, request.Rows ?? throw new ArgumentException("A list is missing."), cancel)
            )
        );
        v1.MapPost("/rows/digests", (TableRows rows, RangeRequest request, CancellationToken cancel) =>
            JudgedAsync(() =>
                rows.KeysAsync(request.Table, KeyPrefix.Parse(request.First).First, KeyPrefix.Parse(request.Last).First, cancel)
            )
        );
        v1.MapPost("/rows/skipped", (SkippedRowWarnings warnings, RemovalCheck removals, SkippedRowsReport report) =>
        {
            warnings.Receive(report);
            removals.Watch(report.Rows ?? []);
            return new SkippedRowsTaken(true);
        });
        v1.MapPost("/rows/look", (RowReader look, NodeSettings settings, LookRequest request, CancellationToken cancel) =>
            JudgedAsync(() =>
                look.LookAsync(
                    request.Table,
                    Given(request.Keys),
                    GtidSet.Parse(settings.Database.Engine, request.Position),
                    TimeSpan.FromMilliseconds(Math.Max(0, request.WaitMilliseconds)),
                    cancel
                )
            )
        );
    }

    /// <summary>A node with corrupt data is not compared, or fails during the comparison. Either way its rows are not equal.</summary>
    private static ChecksumReport WithCorrupt(ChecksumReport report, RingProblem[] corrupt) =>
        corrupt.Length == 0
            ? report
            : report with
            {
                Equal = false,
                AgreedAt = null,
                Note = string.Join("; ", corrupt.Select(p => $"the data of {p.Node} is corrupt ({p.Reason}). Fix: {p.Fix}")),
            };

    private static async Task<IResult> TrustAsync(
        ConflictResolver resolver,
        Repair repair,
        OtherNodes others,
        OwnServerWatch own,
        NodeSettings settings,
        RingCommands commands,
        TrustRequest request,
        CancellationToken cancel
    ) =>
        TableVerdict.WhyNotAlike(settings.Name, own.Tables, await others.TablesAsync(cancel)) is { } why
            ? DaemonEndpoints.NotAlike(why, commands)
            : await JudgedAsync(async () =>
            {
                var report = await resolver.AllAsync(request.Node, request.Table, request.Keys ?? [], request.DryRun, cancel);
                if (report is { DryRun: false, Nodes.Count: > 0 })
                    await repair.AnnounceAsync(cancel);
                return report;
            });

    private static IEnumerable<KeyPrefix> Prefixes(PrefixesRequest request) =>
        Given(request.Prefixes).Take(TreeWalk.MaxPrefixes).Select(KeyPrefix.Parse);

    private static string[] Given(string[]? list) => list ?? throw new ArgumentException("A list is missing.");

    /// <summary>Answers 400 with the reason if a table, prefix, key or position is not valid.</summary>
    private static async Task<IResult> JudgedAsync<T>(Func<Task<T>> answer)
    {
        try
        {
            return Results.Ok(await answer());
        }
        catch (Exception e) when (e is FormatException or ArgumentException)
        {
            return Results.Problem(e.Message, statusCode: 400);
        }
    }

    internal sealed record TrustRequest(string Node, string? Table, string[]? Keys, bool DryRun);

    internal sealed record ReplaceRequest(string Trusted, ReplacedRow[]? Rows);

    internal sealed record LossRequest(bool Accepted);

    internal sealed record DigestRequest(bool Whole);

    internal sealed record PrefixesRequest(string Table, string[]? Prefixes);

    internal sealed record RangeRequest(string Table, string First, string Last);

    internal sealed record LookRequest(string Table, string[]? Keys, string Position, int WaitMilliseconds);

    /// <param name="Taken">Always true.</param>
    internal sealed record SkippedRowsTaken(bool Taken);
}
