using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Api;

/// <summary>
/// Warnings about rows that this node's board cannot use and skips. The board reports them every ten seconds. They are not stored.
/// </summary>
public sealed class SkippedRowWarnings(NodeSettings settings, RingCommands commands, TimeProvider time)
{
    /// <summary>A report of the board is valid for this time. One minute.</summary>
    private static readonly TimeSpan Lasts = TimeSpan.FromMinutes(1);

    private volatile Reported? _reported;

    /// <summary>One warning for each row that the board names, and one for all others.</summary>
    public IReadOnlyList<RingProblem> Current =>
        _reported is { } reported && time.GetElapsedTime(reported.At) < Lasts ? reported.Warnings : [];

    /// <summary>Stores the board's report.</summary>
    public void Receive(SkippedRowsReport report)
    {
        var rows = report.Rows ?? [];
        List<RingProblem> warnings =
        [
            .. rows.Where(r => BoardSchema.Tables.Contains(r.Table))
                .Select(r => new RingProblem(settings.Name, ProblemKind.SkipsRow.With($"{r.Key} of {r.Table}"), r.Reason, Fix(r))),
        ];
        if (report.Count > rows.Count)
            warnings.Add(
                new(settings.Name, ProblemKind.SkipsMoreRows.With($"{report.Count - rows.Count}"), "only the first ones are named", "")
            );
        _reported = new(warnings, time.GetTimestamp());
    }

    /// <summary>The warnings of all members, each only once. A warning that all members have is about the whole ring.</summary>
    public static IReadOnlyList<RingProblem> Merge(IReadOnlyCollection<NodeReport> members) =>
        [
            .. members
                .SelectMany(m => m.Warnings)
                .GroupBy(w => (w.Problem, w.Reason))
                .SelectMany(same =>
                    members.Count > 1 && same.Count() == members.Count ? [same.First() with { Node = "" }] : same.AsEnumerable()
                ),
        ];

    /// <summary>Only the superuser can delete rows. Replication deletes them on the other servers too.</summary>
    private string Fix(SkippedRow row) =>
        commands.Sql(settings.Name, $"DELETE FROM {settings.Database.Schema}.{row.Table} WHERE id = 0x{row.Key}");

    private sealed record Reported(IReadOnlyList<RingProblem> Warnings, long At);
}
