using System.Text.Json.Serialization;

namespace Connect.Node.Ring;

/// <summary>Something that is wrong in the ring, or that an operator should know.</summary>
/// <param name="Node">The node that has it; empty if it concerns the whole ring.</param>
/// <param name="Problem">What is wrong, in a few words: "cannot write".</param>
/// <param name="Reason">Why, as far as it is known: "read_only is ON".</param>
/// <param name="Fix">The command or step that fixes it; empty if nothing needs to be done.</param>
[method: JsonConstructor]
public sealed record RingProblem(string Node, string Problem, string Reason, string Fix)
{
    /// <summary>The problem of a node that takes no posts.</summary>
    public const string CannotWrite = "cannot write";

    /// <summary>The problem of a server with a value of a variable that the ring does not allow.</summary>
    public const string WrongSetting = "has a wrong setting";

    /// <summary>The problem of a node whose database server waits for its disk.</summary>
    public const string SilentDisk = "its disk does not respond";

    /// <summary>Programs create problems only from a kind, so each has a page in the runbook.</summary>
    public RingProblem(string node, ProblemKind kind, string reason, string fix)
        : this(node, kind.Name, reason, fix) { }

    /// <summary>A problem whose fix is an action of the console.</summary>
    public RingProblem(string node, ProblemKind kind, string reason, ConsoleOrder fix, RingCommands commands)
        : this(node, kind, reason, commands.Verb(fix.Verb)) => Order = fix;

    /// <summary>The path of the page that explains it; null if only another version knows this problem.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Runbook => ProblemKind.Of(Problem)?.Runbook;

    /// <summary>The same as <see cref="Reason"/>, for programs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ProblemCause Cause { get; init; }

    /// <summary>The same as <see cref="Fix"/>, for the console; null if an operator must type the fix.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ConsoleOrder? Order { get; init; }

    /// <summary>For a problem of the whole ring, the node to look at first; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Subject { get; init; }

    /// <summary>It causes most other problems of this node, and their fixes do not help.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCause { get; init; }

    /// <summary>It is a usual part of a planned join, so the console shows it as a note. The ring is not healthy until it has ended:
    /// operators and programs wait for that before they take the next node down.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPlanned { get; init; }
}
