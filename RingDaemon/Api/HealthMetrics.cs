using System.Globalization;
using System.Text;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Api;

/// <summary>The findings of <c>status</c> as Prometheus text, so that alerts and operators see the same.</summary>
public sealed class HealthMetrics(NodeSettings settings, Func<CancellationToken, Task<RingReport>> status, TimeProvider time)
{
    /// <summary>How long a report is reused. Everybody can read metrics, and each report asks all members.</summary>
    private static readonly TimeSpan CacheTime = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private Task<RingReport>? _report;
    private long _askedAt;

    public async Task<string> RenderAsync(CancellationToken cancel)
    {
        Task<RingReport> report;
        lock (_gate)
        {
            if (_report is null || _report.IsFaulted || time.GetElapsedTime(_askedAt) > CacheTime)
                (_report, _askedAt) = (status(CancellationToken.None), time.GetTimestamp());
            report = _report;
        }
        return Text(settings.Name, await report.WaitAsync(cancel));
    }

    internal static string Text(string node, RingReport report)
    {
        var text = new StringBuilder();
        text.Append(
            "# HELP connect_ring_healthy 1 if the ring has no problems, as reported by status\n# TYPE connect_ring_healthy gauge\n"
        );
        text.Append(CultureInfo.InvariantCulture, $"connect_ring_healthy{{node=\"{node}\"}} {(report.Healthy ? 1 : 0)}\n");
        Write("connect_ring_problem", "1 for each problem that status reports", report.Problems);
        Write("connect_ring_warning", "1 for each warning that status reports", report.Warnings);
        text.Append("# HELP connect_ring_lag_seconds Age of the oldest data that a node lacks, measured by heartbeats\n");
        text.Append("# TYPE connect_ring_lag_seconds gauge\n");
        foreach (var on in report.Nodes.Where(n => n.LagSeconds is not null))
            text.Append(CultureInfo.InvariantCulture, $"connect_ring_lag_seconds{{node=\"{node}\",on=\"{on.Name}\"}} {on.LagSeconds}\n");
        const string Unprotected = "connect_backup_unprotected_seconds";
        text.Append($"# HELP {Unprotected} Age of the oldest data that the backup lacks\n# TYPE {Unprotected} gauge\n");
        if (report.Backup?.UnprotectedSeconds is { } seconds)
            text.Append(CultureInfo.InvariantCulture, $"{Unprotected}{{node=\"{node}\"}} {seconds:0.#}\n");
        return text.ToString();

        void Write(string name, string help, IReadOnlyList<RingProblem> findings)
        {
            text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {help}\n# TYPE {name} gauge\n");
            foreach (var (on, problem) in findings.Select(f => (f.Node, f.Problem)).Distinct())
                text.Append(
                    CultureInfo.InvariantCulture,
                    $"{name}{{node=\"{node}\",on=\"{Escaped(on)}\",problem=\"{Escaped(problem)}\",runbook=\"{PageOf(problem)}\"}} 1\n"
                );
        }
    }

    /// <summary>The index of the runbook if only another version knows the problem.</summary>
    private static string PageOf(string problem) => ProblemKind.Of(problem)?.Page ?? "README";

    private static string Escaped(string value) =>
        value
            .Replace("\\", @"\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal);
}
