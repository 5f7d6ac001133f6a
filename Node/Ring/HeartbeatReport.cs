using System.Text.Json.Serialization;

namespace Connect.Node.Ring;

/// <summary>
/// The result of a board's last heartbeat (docs/internals/heartbeats.md): whether its server can be read and written, and which heartbeats
/// of other nodes have arrived. The board sends it to its daemon, and the daemon adds it to its node report.
/// </summary>
/// <param name="CannotRead">Why pages cannot be read; null if they can.</param>
/// <param name="CannotWrite">Why posts cannot be written; null if they can.</param>
/// <param name="Heard">The newest heartbeat of each server that has arrived here, this node's own included.</param>
public sealed record HeartbeatReport(HeartbeatFault? CannotRead, HeartbeatFault? CannotWrite, IReadOnlyList<Heartbeat>? Heard)
{
    /// <summary>Between two heartbeats of a node. 1 s: a fault is known within about 4 s, and the binary logs of a server in a ring of
    /// three grow by less than 100 MB a day.</summary>
    public static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    /// <summary>The name of the problem in <c>status</c> when a node exceeds <c>daemon:maxLagSeconds</c>.</summary>
    public const string LagProblem = "is too far behind";

    /// <summary>The age of this report in seconds.</summary>
    public double AgeSeconds { get; init; }

    /// <summary>The board's jobs that keep failing. Null means none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<FailingJob>? FailingJobs { get; init; }

    /// <summary>The board has members, and nobody would hear of a problem.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksAlertReceiver { get; init; }

    /// <summary>Null while the board serves everybody.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public OverloadReport? Overload { get; init; }

    /// <summary>Null if no grant waits for an administrator.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HeldGrantCount? HeldGrants { get; init; }
}

/// <summary>A query of the board that fails.</summary>
/// <param name="Reason">The error of the database server.</param>
/// <param name="Seconds">How long it has been failing.</param>
public sealed record HeartbeatFault(string Reason, double Seconds)
{
    /// <summary>The same as <see cref="Reason"/>, for programs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ProblemCause Cause { get; init; }
}

/// <summary>The newest heartbeat of a server that has arrived at another one.</summary>
/// <param name="Node">Server id of the writer.</param>
/// <param name="Name">Name of the writer's node.</param>
/// <param name="Counter">Rises by 1 with each heartbeat of the writer.</param>
/// <param name="AgeSeconds">How long ago it arrived, by the reader's monotonic clock: clocks of machines differ.</param>
public sealed record Heartbeat(uint Node, string Name, long Counter, double AgeSeconds);
