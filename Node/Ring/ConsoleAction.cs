using System.Text.Json.Serialization;

namespace Connect.Node.Ring;

/// <summary>
/// All that the board's console can ask a daemon to do. Actions that can lose data or change secrets are left out on purpose
/// (docs/adr/0048).
/// </summary>
[JsonConverter(typeof(WordConverter<ConsoleAction>))]
public enum ConsoleAction
{
    /// <summary>An action of a newer version.</summary>
    Unknown,

    [JsonStringEnumMemberName("maintenance-on")]
    MaintenanceOn,

    [JsonStringEnumMemberName("maintenance-off")]
    MaintenanceOff,
    Rejoin,
    Leave,
    Repair,
    Checksum,
}

/// <summary>An action with its node.</summary>
/// <param name="Action">What to do.</param>
/// <param name="Node">The name of the node; null for actions of the whole ring.</param>
public sealed record ConsoleOrder(ConsoleAction Action, string? Node = null)
{
    /// <summary>The longest wait for a result. Longer than a daemon waits for its node (60 s), shorter than HAProxy waits (90 s).</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(70);

    /// <summary>The action is known, and it has a node if and only if it needs one.</summary>
    [JsonIgnore]
    public bool IsValid =>
        Enum.IsDefined(Action)
        && Action != ConsoleAction.Unknown
        && (Action is ConsoleAction.Repair or ConsoleAction.Checksum) == (Node is null);

    /// <summary>The same on the command line, like <c>maintenance off n2</c>.</summary>
    [JsonIgnore]
    public string Verb => $"{Action.Word().Replace('-', ' ')} {Node}".TrimEnd();
}

/// <summary>The body of <c>POST /v1/console/actions</c>.</summary>
/// <param name="Order">What to do.</param>
/// <param name="DryRun">Only checks, and lists the steps.</param>
/// <param name="Run">Only starts the action, as the <see cref="ConsoleRun"/> with this id. Null waits for the result.</param>
public sealed record ConsoleRequest(ConsoleOrder? Order, bool DryRun, Guid? Run = null);

/// <summary>An action that was started: the answer to <c>GET /v1/console/runs</c>, and the body with which daemons tell each
/// other.</summary>
/// <param name="Order">Null if the daemon does not know this run.</param>
/// <param name="Result">Null until it has ended.</param>
public sealed record ConsoleRun(Guid Id, ConsoleOrder? Order, ConsoleAnswer? Result = null);

/// <summary>The answer to <c>POST /v1/console/actions</c>. It is empty if the action was only started.</summary>
/// <param name="Answer">The result, or the steps of a dry run; null if there is a <paramref name="Fault"/>.</param>
/// <param name="Fault">Why the node refused, or that it did not answer.</param>
public sealed record ConsoleAnswer(OperatorAnswer? Answer, string? Fault);
