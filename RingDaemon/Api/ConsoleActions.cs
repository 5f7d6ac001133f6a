using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;

namespace Connect.RingDaemon.Api;

/// <summary>
/// Runs an action of the console with the calls that the command line makes, also on this node. So both have the same checks, dry runs and
/// entries in the audit log.
/// </summary>
public sealed class ConsoleActions(NodeSettings settings, MemberReports reports, MemberClient members, TimeProvider time)
{
    /// <summary>The dry run of a node's action only reads its memory.</summary>
    private static readonly TimeSpan DryRunTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The most differing rows that an answer names.</summary>
    private const int NamedRows = 20;

    private const string Unchanged = "Nothing was changed.";

    private static readonly ConsoleAnswer ChecksumSteps = new(
        new(false, Unchanged, ["compare the rows of all nodes that are alive", "list the rows that differ"]),
        null
    );

    private static readonly ConsoleAnswer Unfinished = new(
        null,
        $"It failed, or did not finish within {ConsoleOrder.Deadline.TotalSeconds:0} s. Run the command in a terminal, which waits longer."
    );

    /// <param name="order">A valid order.</param>
    /// <param name="dryRun">Only checks, and lists the steps.</param>
    /// <param name="cancel">Ends the wait. A node that has accepted an action continues by itself.</param>
    public Task<ConsoleAnswer> RunAsync(ConsoleOrder order, bool dryRun, CancellationToken cancel) =>
        order.Action switch
        {
            ConsoleAction.MaintenanceOn => OnNodeAsync(order.Node!, "/v1/maintenance", new { on = true, dryRun }, dryRun, cancel),
            ConsoleAction.MaintenanceOff => OnNodeAsync(order.Node!, "/v1/maintenance", new { on = false, dryRun }, dryRun, cancel),
            ConsoleAction.Rejoin => OnNodeAsync(order.Node!, "/v1/rejoin", new { dryRun }, dryRun, cancel),
            ConsoleAction.Leave => OnNodeAsync(order.Node!, "/v1/leave", new { dryRun }, dryRun, cancel),
            ConsoleAction.Repair => RepairAsync(dryRun, cancel),
            ConsoleAction.Checksum when dryRun => Task.FromResult(ChecksumSteps),
            ConsoleAction.Checksum => ChecksumAsync([], ConsoleOrder.Deadline, cancel),
            _ => throw new ArgumentOutOfRangeException(nameof(order)),
        };

    private async Task<ConsoleAnswer> OnNodeAsync(string node, string path, object body, bool dryRun, CancellationToken cancel)
    {
        if (reports.DaemonOf(node) is not { } url)
            return new(null, $"This ring has no member '{node}'.");
        var (answer, refusal) = await members.OrderAsync<OperatorAnswer>(
            url,
            path,
            body,
            dryRun ? DryRunTimeout : ConsoleOrder.Deadline,
            cancel
        );
        var next = dryRun ? Unchanged : "It may have accepted the request. Check its state.";
        return new(answer, answer is null ? refusal ?? $"The daemon of {node} does not answer. {next}" : null);
    }

    private async Task<ConsoleAnswer> RepairAsync(bool dryRun, CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        var (report, refusal) = await members.OrderAsync<RepairReport>(
            settings.Daemon.Url,
            "/v1/repair",
            new { dryRun },
            ConsoleOrder.Deadline,
            cancel
        );
        if (report is null)
            return refusal is null ? Unfinished : new(null, refusal);
        var steps = report
            .Nodes.SelectMany(n => n.Added.Where(a => a.Value > 0).Select(a => $"copy {RowCount.Text(a.Value)} of {a.Key} to {n.Node}"))
            .Concat(report.Nodes.SelectMany(n => n.Unheard.Select(donor => Interrupted(donor, n.Node))))
            .Concat(Skipped(report.Unheard))
            .DefaultIfEmpty("no node lacks a row that another one has");
        if (dryRun)
            return new(new(false, Unchanged, [.. steps]), null);
        // The daemon also learns from the comparison that the ring is healthy again.
        var left = ConsoleOrder.Deadline - time.GetElapsedTime(began);
        return left > TimeSpan.Zero ? await ChecksumAsync([.. steps], left, cancel) : Unfinished;
    }

    private async Task<ConsoleAnswer> ChecksumAsync(IReadOnlyList<string> done, TimeSpan deadline, CancellationToken cancel) =>
        await members.GetAsync<ChecksumReport>(settings.Daemon.Url, "/v1/checksum", deadline, cancel) is { } report
            ? new(Describe(report, done), null)
            : Unfinished;

    /// <param name="done">The steps before the comparison.</param>
    internal static OperatorAnswer Describe(ChecksumReport report, IReadOnlyList<string> done)
    {
        var nodes = string.Join(", ", report.Tables.SelectMany(t => t.Rows.Keys).Distinct().Order(StringComparer.Ordinal));
        var count = $"{(report.MoreDifferences ? "more than " : "")}{RowCount.Text(report.Differences.Count)}";
        var message = report switch
        {
            { Equal: true } => $"The same rows are on {nodes}.",
            { Differences.Count: 0 } => "The nodes could not be compared completely.",
            _ => $"Not all nodes have the same rows: {count}.",
        };
        var rows = report
            .Differences.Take(NamedRows)
            .Select(r => $"{r.Table} {r.Key} {(r.Conflict ? "has different contents" : $"is missing on {string.Join(", ", r.Missing)}")}");
        string?[] sentences = [message, report.NotComparedText(), report.Note];
        return new(report.Equal, string.Join(' ', sentences.OfType<string>()).TrimEnd(), [.. done, .. rows, .. Skipped(report.Unheard)]);
    }

    private static string Interrupted(string donor, string node) =>
        $"stop copying from {donor} to {node}, because {donor} does not answer or {node} is behind";

    private static IEnumerable<string> Skipped(IEnumerable<string> nodes) => nodes.Select(n => $"skip {n}, which does not answer");
}
