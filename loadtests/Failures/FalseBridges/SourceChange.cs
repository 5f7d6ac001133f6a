using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Connect.LoadTests.Ring;
using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.FalseBridges;

/// <summary>A change of a node's source, from that node's audit log.</summary>
/// <param name="DecidedAt">When the change started. The log has the time of its end.</param>
/// <param name="Node">The node whose source changed.</param>
/// <param name="Made">Whether the server was changed. False if the attempt was refused or failed.</param>
public sealed record SourceChange(DateTimeOffset DecidedAt, string Node, string Action, string Evidence, string Outcome, bool Made);

/// <summary>Reads the audit logs as files, because these outlive a daemon and contain more than one answer of its API.</summary>
public static partial class AuditFiles
{
    /// <summary>All decisions about sources of all nodes, the oldest first.</summary>
    public static IReadOnlyList<SourceChange> Changes(RingUnderTest ring) =>
        [.. Read(ring).Select(Parse).OfType<SourceChange>().OrderBy(c => c.DecidedAt)];

    /// <summary>All audit entries since <paramref name="from"/> as text, oldest first.</summary>
    public static IReadOnlyList<string> Since(RingUnderTest ring, DateTimeOffset from) =>
        [
            .. Read(ring)
                .Select(TryRead)
                .OfType<AuditEntry>()
                .Where(e => e.At >= from)
                .OrderBy(e => e.At)
                .Select(e => $"{e.At:HH:mm:ss.fff} {e.Node}: {e.Action} · {e.Evidence} · {e.Outcome}"),
        ];

    /// <summary>Parses a line of an audit log. Null if it is not a change of source.</summary>
    public static SourceChange? Parse(string line)
    {
        if (
            TryRead(line) is not { } e
            || !(e.Action.StartsWith("replicate from ", StringComparison.Ordinal) || e.Action == "stop replicating")
        )
            return null;
        var took = Took().Match(e.Outcome) is { Success: true } match
            ? double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)
            : 0;
        // "connected, but ...": the source was changed, but the server cannot apply its transactions.
        var made =
            e.Outcome.StartsWith("replicating", StringComparison.Ordinal)
            || e.Outcome.StartsWith("connected", StringComparison.Ordinal)
            || e.Outcome == "stopped";
        return new(e.At - TimeSpan.FromMilliseconds(took), e.Node, e.Action, e.Evidence, e.Outcome, made);
    }

    private static IEnumerable<string> Read(RingUnderTest ring) =>
        from node in ring.Nodes
        from file in (string[])["audit.1.jsonl", "audit.jsonl"]
        let path = Path.Combine(node.Settings.Resolve(node.Settings.StateFolder), file)
        where File.Exists(path)
        from line in File.ReadAllLines(path)
        select line;

    private static AuditEntry? TryRead(string line)
    {
        try
        {
            return JsonSerializer.Deserialize<AuditEntry>(line, DaemonJson.Options);
        }
        catch (JsonException)
        {
            return null; // the line is still being written
        }
    }

    [GeneratedRegex(@"^replicating after (\d+(?:\.\d+)?) ms")]
    private static partial Regex Took();
}
