using System.Globalization;
using System.Net;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.LoadBalancing;

namespace Connect.RingDaemon.Checks;

/// <summary>Names the last address that this node's HAProxy has seen acting as a proxy without being trusted. Any visitor can send a
/// proxy's headers, so this is only a warning.</summary>
/// <param name="time">The clock of the machine, which HAProxy uses too.</param>
public sealed class UntrustedProxyCheck(NodeSettings settings, TimeProvider time) : INodeCheck
{
    /// <summary>Long enough to open the board, and then to run <c>status</c>. One request must not raise an alert.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(10);

    private readonly HaproxyRuntime _haproxy = new(settings.Resolve(settings.LoadBalancer.Socket), "", TimeSpan.FromSeconds(5));

    public TimeSpan Every => TimeSpan.FromSeconds(5);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        try
        {
            var answer = await _haproxy.CommandAsync("get var proc.untrusted_proxy", cancel);
            return
                answer.Split('<', ',', '>') is [_, var source, var date, _]
                && IPAddress.TryParse(source, out var address)
                && long.TryParse(date, CultureInfo.InvariantCulture, out var seconds)
                && time.GetUtcNow() - DateTimeOffset.FromUnixTimeSeconds(seconds) < Remembered
                ? CheckResult.Warning(Finding(address))
                : CheckResult.Passed;
        }
        catch (LoadBalancerException)
        {
            return CheckResult.Passed; // OwnBalancerCheck reports it
        }
    }

    private RingProblem Finding(IPAddress proxy) =>
        new(
            settings.Name,
            ProblemKind.UntrustedProxy,
            $"{proxy} forwards requests, but is not a trusted proxy, so all users behind it share the limits of one address",
            $"if it is your proxy, add it to {(Installation.IsForeground ? "CONNECT_TRUSTED_PROXIES" : "the setting trustedProxies")}"
        );
}
