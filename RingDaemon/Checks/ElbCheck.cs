using Connect.Node.Ring;
using Connect.RingDaemon.LoadBalancing.Elb;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns while this node's calls to Elastic Load Balancing fail. It is no problem for the ring: the load balancer keeps its
/// targets and still checks their health.</summary>
/// <param name="node">The name of this node.</param>
internal sealed class ElbCheck(string node, ElasticLoadBalancer balancer) : INodeCheck
{
    /// <summary>The check reads only memory. 1 s.</summary>
    public TimeSpan Every => TimeSpan.FromSeconds(1);

    public Task<CheckResult> RunAsync(CancellationToken cancel) =>
        Task.FromResult(
            balancer.Fault is { } fault
                ? CheckResult.Warning(new(node, ProblemKind.BalancerApi, fault.Message, fault.Fix))
                : CheckResult.Passed
        );
}
