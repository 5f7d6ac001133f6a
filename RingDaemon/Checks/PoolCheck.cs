using Connect.Node.Pools;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Pools;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns on the controller if workers cannot be started or removed. People can still read and post.</summary>
public sealed class PoolCheck(NodeSettings settings, PoolCopy copy, IMembership membership, RingCommands commands) : INodeCheck
{
    public TimeSpan Every => TimeSpan.FromSeconds(5);

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var report = copy.Report;
        var warnings =
            from pool in new[] { PoolKind.Cache, PoolKind.Board }
            where report.Controller == settings.Name && report.Of(pool).Fault is not null
            // An unreachable member has its own problem, with a fix that also helps the pool.
            where pool == PoolKind.Cache || membership.Current.Members.All(m => m.Liveness != Liveness.Unreachable)
            let fix = commands.Verb($"pool set {pool.Word()} --off")
            select new RingProblem(settings.Name, ProblemKind.PoolLacksWorkers.With(pool.Word()), report.Of(pool).Fault!, fix);
        return Task.FromResult(new CheckResult([], [.. warnings]));
    }
}
