using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Checks;

/// <summary>Reports that this machine's gdnsd does not answer as it should.</summary>
public sealed class NameServerCheck(NodeSettings settings, DnsKeeper dns, RingCommands commands) : INodeCheck
{
    /// <summary>So many runs in a row must find a fault. gdnsd needs seconds to get its files and to start.</summary>
    private const int Patience = 4;

    private int _failures;

    public TimeSpan Every => TimeSpan.FromSeconds(2);

    public Task<CheckResult> RunAsync(CancellationToken cancel) => Task.FromResult(Look());

    private CheckResult Look()
    {
        var (node, fault) = (settings.Name, dns.Fault());
        _failures = fault is null ? 0 : _failures + 1;
        if (dns.Plan is not { } plan)
            return CheckResult.Passed;
        if (fault is null || _failures < Patience)
            return plan.GeoIpFault is { } why
                ? CheckResult.Warning(new(node, ProblemKind.NoGeoIp, why, RingCommands.On(node, $"replace {plan.Settings.GeoIp}")))
                : CheckResult.Passed;
        // No resolver relies on a machine that has never answered.
        return Directory.Exists(Gdnsd.Folder) && !Gdnsd.Listens(plan)
            ? CheckResult.Problem(new(node, ProblemKind.NameServerDown, fault, RingCommands.On(node, RingCommands.SetUpAgain)))
            : CheckResult.Warning(new(node, ProblemKind.NotInDns, fault, commands.Verb("dns check")));
    }
}
