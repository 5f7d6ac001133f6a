using Connect.Node.Ring;

namespace Connect.RingDaemon.Ring;

/// <summary>What <see cref="RestartRule"/> wants for a program whose symptom has lasted.</summary>
/// <param name="Restart">What to do, and to record afterwards.</param>
/// <param name="Hold">Why nothing may be done now; null if it may.</param>
public sealed record RestartVerdict(ProgramRestart Restart, string? Hold);

/// <summary>
/// Decides when a node restarts one of its programs (docs/operate/left-alone.md). Pure. It counts samples instead of time, so a paused
/// machine adds one sample to a silence, however long the pause was.
/// </summary>
/// <param name="node">The name of this node.</param>
public sealed class RestartRule(string node)
{
    /// <summary>The samples with a symptom before the first restart. Each restart doubles them.</summary>
    public const int Samples = 12;

    /// <summary>Of one program within <see cref="Memory"/>.</summary>
    public const int MaxRestarts = 3;

    /// <summary>An older restart counts no more. After this time, a node that has given up tries again.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromDays(1);

    private static readonly ProblemKind[] Losses =
    [
        ProblemKind.RowsLost,
        ProblemKind.RowsDeleted,
        ProblemKind.RowsRecovered,
        ProblemKind.RowsNotInLogs,
        ProblemKind.BoardLacksRows,
    ];

    private Dictionary<(string Process, Symptom Symptom), int> _counts = [];

    /// <summary>The next step can have a verdict, so it needs <see cref="NodeSituation.Ring"/>.</summary>
    public bool NeedsRing { get; private set; }

    /// <summary>The least time between two samples.</summary>
    /// <param name="restartAfterSeconds">The setting <c>daemon:restartAfterSeconds</c>.</param>
    public static TimeSpan Interval(int restartAfterSeconds) => TimeSpan.FromSeconds((double)restartAfterSeconds / Samples);

    /// <param name="now">The machine's clock.</param>
    /// <param name="interval">The time since the last step was at least this.</param>
    /// <param name="samples">The programs that have a symptom now. For all others, counting begins again.</param>
    /// <param name="situation">The node and its ring.</param>
    /// <param name="earlier">The verdicts that were carried out, the latest last.</param>
    /// <returns>Null if no symptom has lasted long enough.</returns>
    public RestartVerdict? Step(
        DateTimeOffset now,
        TimeSpan interval,
        IReadOnlyList<ProgramSample> samples,
        NodeSituation situation,
        IReadOnlyList<ProgramRestart> earlier
    )
    {
        var before = _counts;
        _counts = [];
        NeedsRing = false;
        RestartVerdict? verdict = null;
        foreach (var sample in samples.Where(sample => !earlier.Any(one => one.GaveUp && one.Counts(now) && IsSame(one.Look, sample))))
        {
            var restarts = earlier.Count(one => !one.GaveUp && one.Look.Program == sample.Program && one.Counts(now));
            var givesUp = restarts >= MaxRestarts;
            var needed = givesUp ? Samples : Samples << restarts;
            var key = (sample.Process, sample.Symptom);
            // A hung program can wake a thread just when it is looked at, so one excuse does not undo all earlier samples.
            var count = Math.Clamp(before.GetValueOrDefault(key) + (sample.Excuse == Excuse.None ? 1 : -1), 0, needed);
            if (count == needed && verdict is null)
            {
                verdict = new(new(now, sample, (int)(interval * needed).TotalSeconds, givesUp), HoldOf(sample, situation));
                count -= Samples / 2; // the pause before the next verdict, if this one is not carried out
            }
            _counts[key] = count;
            NeedsRing |= count >= needed - 1;
        }
        return verdict;

        static bool IsSame(ProgramSample one, ProgramSample other) => one.Process == other.Process && one.Symptom == other.Symptom;
    }

    /// <summary>Why a restart is no longer right after the node's drain, which takes time; null if it still is.</summary>
    /// <param name="sample">That of the verdict.</param>
    /// <param name="process">The process that runs now; null if there is none. A new one may be recovering from a crash.</param>
    /// <param name="situation">The node and its ring now. The lease of upgrades is the caller's own.</param>
    public string? HoldAfterDrain(ProgramSample sample, string? process, NodeSituation situation) =>
        process == sample.Process ? HoldOf(sample, situation with { IsUpgrading = false }) : "it has ended meanwhile";

    private string? HoldOf(ProgramSample sample, NodeSituation situation) =>
        situation switch
        {
            { IsInMaintenance: true } => "the node is in maintenance, or leaves the ring",
            { IsMaintenanceUnknown: true } => "wishes.json cannot be read, so the node may be in maintenance",
            { IsUpgrading: true } => "an upgrade, or the restart of another node, has not ended",
            { IsCopying: true } => "the node is copying data",
            { HasDiskFault: true } => "the disk is full, or the data folder cannot be used",
            { Ring: { } ring } when Reports(ring, node, ProblemKind.SilentDisk) => "the disk does not respond",
            _ when situation.HasLostRows || ReportsLoss(situation.Ring) => "lost rows are reported",
            // A hung daemon may have been the only one to ask.
            { Ring: null } => sample.Program == NodeProgram.Daemon ? null : "the state of the ring is unknown",
            { Ring: { } ring } => sample.Symptom == Symptom.BrokenAccounts ? WhyNeeded(node, ring) : null,
        };

    private static bool Reports(RingReport ring, string name, ProblemKind kind) =>
        ring.Problems.Any(found => found.Node == name && found.Problem == kind.Name);

    private static bool ReportsLoss(RingReport? ring) =>
        ring is not null && ring.Problems.Concat(ring.Warnings).Any(found => Array.IndexOf(Losses, ProblemKind.Of(found.Problem)) >= 0);

    /// <summary>Why the ring cannot do without a node now; null if it can. Two nodes can get null at the same time, so the caller asks
    /// again when it has the lease for restarts.</summary>
    public static string? WhyNeeded(string node, RingReport ring)
    {
        if (ring.Nodes.FirstOrDefault(one => one.Name == node) is not { } self)
            return "the state of the ring is unknown";
        if (self.State == NodeState.Joining)
            return null;
        NodeStatus[] others = [.. ring.Nodes.Where(one => one.Name != node && one.State != NodeState.Left)];
        if (others.Length == 0 && TakesPosts(self))
            return "it is the only node, and still takes posts";
        var missing = Array.Find(others, one => one.State != NodeState.Alive || (TakesPosts(self) && !Serves(one, ring)));
        return missing is null ? null : $"{missing.Name} does not serve";
    }

    /// <summary>Whether a node takes posts, and gets traffic.</summary>
    public static bool Serves(NodeStatus one, RingReport ring) =>
        one.State == NodeState.Alive && TakesPosts(one) && (one.InLoadBalancer || ring.LoadBalancer.Kind == LoadBalancerKind.None);

    private static bool TakesPosts(NodeStatus one) => one is { Writable: true, CannotWrite: null, Web.Up: true };
}
