using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.Cli.Local;

namespace Connect.RingDaemon.Tests.Monitoring;

/// <summary>The files in <c>config/monitoring</c>.</summary>
internal static partial class MonitoringFiles
{
    public static string Rules { get; } = Read("connect.rules.yml");

    /// <summary>The names of the alerts.</summary>
    public static IReadOnlyList<string> Alerts { get; } = [.. Alert().Matches(Rules).Select(m => m.Groups[1].Value)];

    /// <summary>The queries of the dashboard, with Grafana's variables.</summary>
    public static IReadOnlyList<string> Queries { get; } =
    [
        .. JsonNode.Parse(Read("grafana-dashboard.json"))!["panels"]!
            .AsArray()
            .SelectMany(panel => panel!["targets"]!.AsArray())
            .Select(target => (string)target!["expr"]!),
    ];

    /// <summary>The names of Connect's metrics in the rules and the dashboard.</summary>
    public static IEnumerable<string> Metrics => Queries.Append(Rules).SelectMany(t => Metric().Matches(t)).Select(m => m.Value).Distinct();

    public static string PathOf(string name) => Path.Combine(Programs.Repository, "config", "monitoring", name);

    public static string Read(string name) => File.ReadAllText(PathOf(name));

    [GeneratedRegex(@"- alert: (\w+)")]
    private static partial Regex Alert();

    [GeneratedRegex(@"\b(connect|process)_\w+")]
    private static partial Regex Metric();
}
