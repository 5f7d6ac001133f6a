using System.Text.RegularExpressions;
using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>What <c>status</c> must say during a fault. Pure.</summary>
/// <param name="Pattern">A regular expression for the text <c>PROBLEM: REASON</c>. Upper and lower case do not matter.</param>
/// <param name="Nodes">The problem must belong to one of these nodes. An empty name stands for the whole ring.</param>
public sealed record Symptom(string Pattern, params IReadOnlyList<string> Nodes)
{
    /// <summary>The daemon can end the fault between two requests for its status. So its audit log counts too.</summary>
    public bool IsRepairedByDaemon { get; init; }

    /// <summary>People can still read and post on all nodes, so a warning is enough.</summary>
    public bool IsHarmless { get; init; }

    /// <summary>These parts of a node (<see cref="FaultContext.Parts"/>) do not answer.</summary>
    public static Symptom Down(string node, params string[] parts) =>
        parts switch
        {
            ["mysql"] => new("^database server.* down", node),
            ["daemon"] => new("^(board and )?daemon down", node),
            ["web"] => new("^board down", node),
            _ => new("^does not answer|^database server and board and daemon down", node),
        };

    /// <returns>Null if none of the findings names the fault.</returns>
    public RingProblem? FindIn(IEnumerable<RingProblem> problems, IEnumerable<RingProblem> warnings) =>
        problems.Concat(IsHarmless ? warnings : []).FirstOrDefault(p => Matches(p.Node, $"{p.Problem}: {p.Reason}"));

    /// <returns>Null if no entry after this time names the fault.</returns>
    public AuditEntry? FindIn(IEnumerable<AuditEntry> audit, DateTimeOffset since) =>
        audit.FirstOrDefault(e => e.At >= since && Matches(e.Node, $"{e.Action}: {e.Evidence}"));

    private bool Matches(string node, string text) => Nodes.Contains(node) && Regex.IsMatch(text, Pattern, RegexOptions.IgnoreCase);
}
