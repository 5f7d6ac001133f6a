using Connect.Node.Pools;
using Connect.Node.Ring;

namespace Connect.RingDaemon.Api;

/// <summary>Adds to the controller's report how well the nodes are. For board nodes it uses the findings of <see cref="RingHealth"/>, so
/// the pools never look better than <c>status</c>.</summary>
public static class PoolHealth
{
    /// <param name="ring">The status of the ring at the same time.</param>
    /// <param name="doubt">Why the report does not come from a working controller; null if it does.</param>
    public static PoolReport Judged(this PoolReport report, RingReport ring, string? doubt)
    {
        var cacheDoubt = report.Settings.Cache.Mode == PoolMode.Off && report.Cache.Workers.Count == 0 ? null : doubt;
        var members = ring.Nodes.Where(node => node.State != NodeState.Left).ToList();
        var judged = members.ConvertAll(node => NodeOf(node, ring, report.Board.Workers.FirstOrDefault(w => w.Name == node.Name)));
        string?[] problems =
        [
            .. ring.Problems.Where(p => !members.Exists(node => node.Name == p.Node)).Select(Describe),
            report.Settings.Board.Mode == PoolMode.Off ? null : doubt,
        ];
        var board = report.Board with
        {
            Size = members.Count,
            Workers = [.. report.Board.Workers.Select(w => judged.Find(node => node.Name == w.Name) ?? w)],
        };
        var cache = cacheDoubt is null ? report.Cache : report.Cache.InDoubt();
        return report with
        {
            Cache = Summed(cache, cache.Workers, cacheDoubt),
            Board = Summed(
                board,
                [.. judged.OrderBy(node => node.Name, StringComparer.Ordinal).UnionBy(board.Workers, node => node.Name)],
                problems.Any(problem => problem is not null) ? string.Join("; ", problems.OfType<string>()) : null
            ),
        };
    }

    private static PoolState Summed(PoolState state, IReadOnlyList<Worker> nodes, string? problem)
    {
        var ready = nodes.Count(node => node.State == WorkerState.Ready);
        return state with
        {
            Nodes = nodes,
            Ready = ready,
            Problem = problem,
            Healthy = state is { IsSettled: true, Fault: null } && problem is null && ready == nodes.Count && ready >= state.Size,
        };
    }

    /// <param name="worker">Null if an operator added the node.</param>
    private static Worker NodeOf(NodeStatus node, RingReport ring, Worker? worker)
    {
        var problem = ring.Problems.FirstOrDefault(p => p.Node == node.Name);
        var lacksTraffic = ring.LoadBalancer is { Kind: not LoadBalancerKind.None, Stale: false } && !node.InLoadBalancer;
        var state = node switch
        {
            { State: NodeState.Suspect or NodeState.Unreachable } or { Mysql.Up: false } or { Daemon.Up: false } => WorkerState.Failed,
            { State: NodeState.Joining } => WorkerState.Starting,
            { State: NodeState.Leaving } => WorkerState.Draining,
            _ when problem is not null => WorkerState.Failed,
            { State: NodeState.Alive, Web.Up: true, Writable: true } when !lacksTraffic => WorkerState.Ready,
            _ => WorkerState.Unready,
        };
        var finding = problem ?? ring.Warnings.FirstOrDefault(p => p.Node == node.Name);
        return new(node.Name, state, node.Web.Url, worker?.Host ?? "")
        {
            Problem = state == WorkerState.Ready ? null : Describe(finding) ?? node.ReadOnly ?? node.Why,
        };
    }

    private static string? Describe(RingProblem? finding) =>
        finding is { Reason.Length: > 0 } ? $"{finding.Problem} ({finding.Reason})" : finding?.Problem;
}
