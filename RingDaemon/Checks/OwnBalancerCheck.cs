using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.LoadBalancing;

namespace Connect.RingDaemon.Checks;

/// <summary>Reports that this node's own load balancer is down, so that <c>status</c> shows it on the other machines too.</summary>
public sealed class OwnBalancerCheck(NodeSettings settings, ILoadBalancer balancer, RingCommands commands) : INodeCheck
{
    public TimeSpan Every => TimeSpan.FromSeconds(2);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        try
        {
            await balancer.StatesAsync(cancel);
            return CheckResult.Passed;
        }
        catch (LoadBalancerException e)
        {
            // One slow answer is no failure. If it is frozen, the other nodes show that this node gets no traffic.
            return e.HasEnded
                ? CheckResult.Problem(new(settings.Name, ProblemKind.OwnBalancerDown, e.Message, commands.StartLoadBalancer(settings.Name)))
                : CheckResult.Passed;
        }
    }
}
