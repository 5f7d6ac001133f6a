using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns if other members answer over TCP, but not over UDP. Usually a firewall blocks the port. Membership works over TCP then,
/// but learns news later.</summary>
/// <param name="stats">What membership counts; null while it has not begun.</param>
public sealed class UdpCheck(NodeSettings settings, IMembership membership, Func<MembershipStats?> stats) : INodeCheck
{
    public TimeSpan Every => TimeSpan.FromSeconds(1);

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        Member[] silent = [.. (stats()?.OnlyByTcp ?? []).Select(membership.Current.Find).OfType<Member>()];
        return Task.FromResult(silent.Length == 0 ? CheckResult.Passed : CheckResult.Warning(Warning(silent)));
    }

    private RingProblem Warning(Member[] silent)
    {
        var ports = silent.Select(m => m.Facts.DaemonUrl).Append(settings.Daemon.Url).Select(url => new Uri(url).Port).Distinct().Order();
        return new(
            settings.Name,
            ProblemKind.NoUdp,
            $"{string.Join(", ", silent.Select(m => m.Name))} can be reached over TCP, but not over UDP. "
                + "Probably a firewall blocks it. Failures are noticed later than usual",
            $"allow UDP port {string.Join(", ", ports)} between the nodes"
        );
    }
}
