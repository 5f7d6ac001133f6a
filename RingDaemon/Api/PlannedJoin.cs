using Connect.Node.Ring;

namespace Connect.RingDaemon.Api;

/// <summary>Tells a join that an operator has asked for from a return after a failure. Thread-safe.</summary>
public sealed class PlannedJoin(TimeProvider time)
{
    /// <summary>A join that takes longer does not go as planned. Commands wait as long for it.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>What a node reports until it has caught up. Its board can start after its daemon.</summary>
    private static readonly ProblemKind[] UsualProblems =
    [
        ProblemKind.NotInRing,
        ProblemKind.TooFarBehind,
        ProblemKind.CannotWrite,
        ProblemKind.ProgramDown,
    ];

    private readonly Lock _gate = new();
    private long? _since;
    private bool _knowsAdmission;

    /// <returns>The value of <see cref="RingProblem.IsPlanned"/>.</returns>
    public static bool Explains(RingProblem problem, RingReport ring) =>
        problem.Problem == ProblemKind.RingOpen.Name
            ? ring.IsClosedBesidesJoins()
            : ring.Nodes.Any(node => node.JoinsAsPlanned && node.Name == problem.Node)
                && Array.IndexOf(UsualProblems, ProblemKind.Of(problem.Problem)) >= 0;

    /// <summary>Gets each report of this node, of which its board asks for several a second.</summary>
    /// <param name="isAdmitted">The ring has admitted it as a new node since this daemon's start.</param>
    /// <returns>The value of <see cref="NodeReport.JoinsAsPlanned"/>.</returns>
    public bool Judge(NodeReport node, bool isAdmitted)
    {
        lock (_gate)
        {
            if (node.Phase == NodePhase.Maintenance || (isAdmitted && !_knowsAdmission))
                _since = time.GetTimestamp();
            _knowsAdmission |= isAdmitted;
            if (node is { Serving: true, WebUp: true })
                _since = null;
            return _since is { } since
                && time.GetElapsedTime(since) < Limit
                && node is { Phase: NodePhase.Joining or NodePhase.Serving, MysqlUp: true, Draining: false };
        }
    }
}
