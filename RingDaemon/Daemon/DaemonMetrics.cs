using System.Globalization;
using System.Text;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Presence;
using Connect.RingDaemon.Replication.Acknowledgement;

namespace Connect.RingDaemon.Daemon;

/// <summary>The daemon's metrics in Prometheus text format 0.0.4. The values are read for each request.</summary>
public sealed class DaemonMetrics(
    NodeSettings settings,
    RingMembership membership,
    RingAgent agent,
    Acknowledgements acknowledgements,
    DecisionCounts counts,
    ContinuousCheck check,
    TableDigests digests,
    RetentionWatch retention,
    PresenceRelay here
)
{
    public string Render()
    {
        var text = new StringBuilder();
        var report = agent.Report;
        var view = membership.Current;
        Gauge(text, "connect_serving", "1 if this node should get traffic", report.Serving ? 1 : 0);
        Gauge(text, "connect_writable", "1 if this node's board may accept posts", report.Writable ? 1 : 0);
        Gauge(
            text,
            "connect_sees_majority",
            "1 if this node sees a majority of the members that have not left",
            report.Quorum.Holds ? 1 : 0
        );
        Gauge(
            text,
            "connect_read_only",
            "1 if this node is read-only because it does not see a majority (minority: readonly)",
            report.ReadOnly is null ? 0 : 1
        );
        Gauge(text, "connect_mysql_up", "1 if this node's database server can be used", report.Condition.MysqlFault is null ? 1 : 0);
        Gauge(text, "connect_web_up", "1 if this node's web server answers", report.WebUp ? 1 : 0);
        Gauge(text, "connect_replication_running", "1 if both replication threads run", report.Replica.Running ? 1 : 0);
        if (report.Replica.LagSeconds is { } lag)
            Gauge(text, "connect_replication_lag_seconds", "Replication lag of the applier", lag);
        Gauge(text, "connect_view_version", "Version of the membership view", view.Version);
        Header(text, "connect_members", "gauge", "Members by liveness, as seen here");
        foreach (var liveness in Enum.GetValues<Liveness>())
            Line(
                text,
                "connect_members",
                view.Members.Count(m => m.Liveness == liveness),
                $"liveness=\"{liveness.ToString().ToLowerInvariant()}\""
            );
        Gauge(
            text,
            "connect_links_broken",
            "Members whose database servers this node cannot reach although they are up",
            view.Find(settings.Name)?.Facts.Unreached.Names.Length ?? 0
        );
        Gauge(text, "connect_acknowledgements_waiting", "Writes waiting for a copy on another node", acknowledgements.Outstanding);
        Counter(text, "connect_source_changes_total", "Successful changes of this node's source", counts.Changed);
        Counter(text, "connect_source_changes_refused_total", "Changes of source that failed or were not possible", counts.Refused);
        Counter(
            text,
            "connect_sources_passed_over_total",
            "Times a source was skipped because its logs no longer contain what this node lacks",
            counts.PassedOver
        );
        Header(
            text,
            "connect_logs_left_seconds",
            "gauge",
            "How long a member can be unreachable before it has to copy rows instead of reading logs; absent if unlimited or unknown"
        );
        foreach (var outlook in retention.Outlooks.Where(o => o.SecondsLeft is not null || o.Left == LogsLeft.None))
            Line(
                text,
                "connect_logs_left_seconds",
                outlook.Left == LogsLeft.None ? 0 : outlook.SecondsLeft!.Value,
                $"member=\"{outlook.Name}\",away=\"{(outlook.AwaySince is null ? 0 : 1)}\""
            );
        if (check.Last is { } compared)
        {
            Gauge(
                text,
                "connect_rows_differing",
                "Rows that differed from a neighbour's at the last comparison, at least",
                compared.Differing
            );
            Gauge(
                text,
                "connect_rows_compared_timestamp_seconds",
                "Time of the last comparison with a neighbour",
                compared.At.ToUnixTimeSeconds()
            );
        }
        Counter(text, "connect_here_calls_total", "Calls that told other daemons who has topics open on this node's board", here.Calls);
        Counter(text, "connect_digest_rows_read_total", "Rows read to compute digests", digests.RowsRead);
        if (digests.OldestRead is { } oldest)
            Gauge(
                text,
                "connect_digest_oldest_read_timestamp_seconds",
                "Time when the oldest digest was computed from rows",
                oldest.ToUnixTimeSeconds()
            );
        if (membership.Stats is { } stats)
        {
            Packets(text, "udp", stats.Gossip, declare: true);
            Packets(text, "exchange", stats.Exchanges, declare: false);
            Counter(text, "connect_gossip_unsent_total", "Packets that could not be sent", stats.Unsent);
            Counter(text, "connect_gossip_inbox_dropped_total", "Inputs dropped because the queue was full", stats.InboxDropped);
            Counter(text, "connect_stalls_total", "Times this process was paused for half a second or more", stats.Stalls);
            Gauge(text, "connect_local_health", "Lifeguard's awareness score; 0 is healthy", stats.AwarenessScore);
        }
        Gauge(text, "process_resident_memory_bytes", "Resident memory", Environment.WorkingSet);
        Counter(text, "process_cpu_seconds_total", "Processor time used", Environment.CpuUsage.TotalTime.TotalSeconds);
        return text.ToString();
    }

    private void Packets(StringBuilder text, string channel, PacketStats p, bool declare)
    {
        if (declare)
            Header(
                text,
                "connect_gossip_packets_total",
                "counter",
                "Packets and bodies received, by result; everything except 'opened' was dropped"
            );
        foreach (
            var (fate, count) in new[]
            {
                ("opened", p.Opened),
                ("garbage", p.Garbage),
                ("wrong_key", p.WrongKey),
                ("replayed", p.Replayed),
                ("stale", p.Stale),
                ("too_large", p.TooLarge),
            }
        )
            Line(text, "connect_gossip_packets_total", count, $"channel=\"{channel}\",fate=\"{fate}\"");
    }

    private void Gauge(StringBuilder text, string name, string help, double value)
    {
        Header(text, name, "gauge", help);
        Line(text, name, value);
    }

    private void Counter(StringBuilder text, string name, string help, double value)
    {
        Header(text, name, "counter", help);
        Line(text, name, value);
    }

    private static void Header(StringBuilder text, string name, string type, string help) =>
        text.Append($"# HELP {name} {help}\n# TYPE {name} {type}\n");

    private void Line(StringBuilder text, string name, double value, string? labels = null) =>
        text.Append(CultureInfo.InvariantCulture, $"{name}{{node=\"{settings.Name}\"{(labels is null ? "" : "," + labels)}}} {value}\n");
}

/// <summary>How often this node's source was changed since the daemon started.</summary>
public sealed class DecisionCounts
{
    private long _changed;
    private long _refused;
    private long _passedOver;

    public long Changed => Interlocked.Read(ref _changed);

    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>How often a source was skipped because it has purged logs that this node needs.</summary>
    public long PassedOver => Interlocked.Read(ref _passedOver);

    public void PassOver() => Interlocked.Increment(ref _passedOver);

    public void Count(bool changed) => Interlocked.Increment(ref changed ? ref _changed : ref _refused);
}
