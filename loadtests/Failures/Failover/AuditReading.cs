using System.Globalization;
using System.Text.RegularExpressions;
using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.Failover;

/// <summary>Reads from a daemon's audit log (<c>GET /v1/audit</c>) when it started to change its source after a kill, and how long the
/// change took.</summary>
public static partial class AuditReading
{
    /// <returns>Milliseconds from the kill, and milliseconds of the change; nulls if the log does not say.</returns>
    public static (double? DetectedMs, double? RepointMs) Of(AuditReport? audit, string source, DateTimeOffset killed)
    {
        foreach (var entry in (audit?.Items ?? []).Reverse()) // the oldest first
        {
            if (
                entry.At < killed
                || entry.Action != $"replicate from {source}"
                || Took().Match(entry.Outcome) is not { Success: true } took
            )
                continue;
            var repoint = double.Parse(took.Groups[1].Value, CultureInfo.InvariantCulture);
            return ((entry.At - killed).TotalMilliseconds - repoint, repoint);
        }
        return (null, null);
    }

    [GeneratedRegex(@"after (\d+(?:\.\d+)?) ms")]
    private static partial Regex Took();
}
