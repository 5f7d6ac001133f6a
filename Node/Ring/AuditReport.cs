using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace Connect.Node.Ring;

/// <summary>The latest entries of a node's audit log, newest first: the answer to <c>GET /v1/audit</c>.</summary>
public sealed record AuditReport(IReadOnlyList<AuditEntry> Items);

/// <summary>The latest entries of the audit logs of several nodes: the answer to <c>GET /v1/console/audit</c>.</summary>
/// <param name="Items">Newest first, by the clocks of their nodes.</param>
/// <param name="Unheard">Members that did not answer, so their entries are missing.</param>
public sealed record MergedAuditReport(IReadOnlyList<AuditEntry> Items, IReadOnlyList<string> Unheard);

/// <summary>One decision that changed something.</summary>
/// <param name="At">The time on the node's clock, UTC.</param>
/// <param name="Node">The node that decided. A node changes only itself.</param>
/// <param name="Action">What was done or tried, like <c>replicate from n1</c>.</param>
/// <param name="Evidence">The reason, and the state that was checked before.</param>
/// <param name="Outcome">The result, as read back afterwards.</param>
public sealed partial record AuditEntry(DateTimeOffset At, string Node, string Action, string Evidence, string Outcome)
{
    /// <summary>Who requested it, like <c>alice@host</c>; null if the evidence names nobody.</summary>
    [JsonIgnore]
    public string? Operator => RequestedBy().Match(Evidence) is { Success: true } match ? match.Groups[1].Value : null;

    [GeneratedRegex(@"^requested by ([\w.-]*@[\w.@-]*)")]
    private static partial Regex RequestedBy();
}
