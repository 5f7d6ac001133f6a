using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Checks.Tables;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Api;

/// <summary>The calls of docs/reference/daemon-api.md with which members compare their rows.</summary>
internal static class ConvergenceEndpoints
{
    public static void MapConvergence(this RouteGroupBuilder v1)
    {
        v1.MapGet(
            "/checksum",
            async (
                Checksum checksum,
                ContinuousCheck check,
                OtherNodes others,
                NodeObserver self,
                IMembership ring,
                bool? whole,
                CancellationToken cancel
            ) =>
            {
                var report = await checksum.CompareAsync(whole ?? false, cancel);
                check.Record(report);
                report = report with { NotCompared = NotAsked(report, ring.Current) };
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
        v1.MapPost("/repair/loss", (LostRows lost, RingSettingsKeeper ring, LossRequest request) =>
        {
            if (request.LacksLogs)
                lost.LogsDiscarded();
            else
                lost.Settle(request.Accepted, request.FoundNone);
            if (request.Accepted)
                ring.Set(AcceptedLosses.Group, []);
            return new object();
        });
        v1.MapPost("/repair/trust", TrustAsync);
        v1.MapPost("/repair/replace", (ConflictResolver resolver, ReplaceRequest request, CancellationToken cancel) =>
            JudgedAsync(() =>
                resolver.SelfAsync(request.Trusted, request.Rows ?? throw new ArgumentException("A list is missing."), cancel)
            )
        );
        v1.MapPost("/repair/held", SettleHeldAsync);
        v1.MapPost("/rows/read", ReadAsync);
        v1.MapPost("/rows/deletions", (DeletionWitnesses witnesses, RowsRequest request, CancellationToken cancel) =>
            JudgedAsync(async () => WitnessReport.Of(await witnesses.OwnAsync(request.Table, Given(request.Keys), cancel)))
        );
        v1.MapPost("/rows/judge", (DeletionReview review, RowsRequest request, CancellationToken cancel) =>
            JudgedAsync(() => review.JudgeAsync(request.Table, Given(request.Keys), cancel))
        );
        v1.MapPost("/rows/hold", (HeldRows held, HoldRequest request) =>
            JudgedAsync(() => Task.FromResult(held.Add(request.Table, Given(request.Rows))))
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
        v1.MapPost("/rows/look", (RowReader look, NodeSettings settings, SeenRowsRequest request, CancellationToken cancel) =>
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

    /// <summary>Rows leave this node only here, so each is reviewed first.</summary>
    private static async Task<IResult> ReadAsync(
        TableRows rows,
        RowGate gate,
        DeletionReview review,
        RowsRequest request,
        CancellationToken cancel
    )
    {
        if (await gate.WhyNotHereAsync(cancel) is { } other)
            return Results.Problem(other, statusCode: 409);
        if (
            request.Keys is not { } asked
            || !BoardSchema.Tables.Contains(request.Table)
            || !asked.All(k => Guid.TryParseExact(k, "N", out _))
        )
            return Results.Problem("Name a replicated table, and keys of 32 hexadecimal digits.", statusCode: 400);
        if (await review.ReviewAsync(request.Table, asked, request.Lacking, cancel) is not { } keys)
            return Results.Problem($"{request.Lacking} did not say which rows it has deleted.", statusCode: 503);
        var read = keys.Length == 0 ? [] : await rows.ReadAsync(request.Table, keys, cancel);
        return await gate.WhyNotHereAsync(cancel) is { } why ? Results.Problem(why, statusCode: 409) : Results.Ok(read);
    }

    private static async Task<IResult> SettleHeldAsync(
        HeldRows held,
        RingAgent agent,
        NodeSettings settings,
        HeldRowsOrder order,
        CancellationToken cancel
    ) =>
        order is { Copy: true, DryRun: false } && !agent.Report.Writable
            ? Results.Problem($"{settings.Name} takes no writes now. Run this command again when it serves.", statusCode: 409)
            : await JudgedAsync(() => held.SettleAsync(order.Copy, order.Table, order.Keys ?? [], order.DryRun, cancel));

    /// <summary>It follows from the report, because a member can fail or return during the comparison.</summary>
    private static string[] NotAsked(ChecksumReport report, View view) =>
        [
            .. view
                .Members.Where(member => member.Liveness != Liveness.Left)
                .Select(member => member.Name)
                .Except(report.Tables.SelectMany(table => table.Digests.Keys).Concat(report.Unheard))
                .Order(StringComparer.Ordinal),
        ];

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

    private static T[] Given<T>(T[]? list) => list ?? throw new ArgumentException("A list is missing.");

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

    internal sealed record LossRequest(bool Accepted, bool FoundNone = false, bool LacksLogs = false);

    /// <param name="Lacking">The name of the member that asks because it lacks the rows; null if it has them too.</param>
    internal sealed record RowsRequest(string Table, string[]? Keys, string? Lacking = null);

    internal sealed record HoldRequest(string Table, Row[]? Rows);

    internal sealed record DigestRequest(bool Whole);

    internal sealed record PrefixesRequest(string Table, string[]? Prefixes);

    internal sealed record RangeRequest(string Table, string First, string Last);

    internal sealed record SeenRowsRequest(string Table, string[]? Keys, string Position, int WaitMilliseconds);

    /// <param name="Taken">Always true.</param>
    internal sealed record SkippedRowsTaken(bool Taken);
}
