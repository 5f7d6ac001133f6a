using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.LoadBalancing;

namespace Connect.Cli.Machines;

/// <summary>Gives this machine's HAProxy the certificate and the trusted proxies of the ring. Unlike <c>init</c>, it starts no HAProxy
/// that an operator has stopped. It also gives gdnsd its files.</summary>
internal static class BalancerUpdate
{
    /// <summary>HAProxy loads a certificate in milliseconds.</summary>
    private static readonly TimeSpan LoadTakes = TimeSpan.FromSeconds(10);

    /// <summary>As long as <c>init</c> waits by default.</summary>
    private static readonly TimeSpan TurnTakes = TimeSpan.FromMinutes(10);

    /// <returns>The changes that were made.</returns>
    public static async Task<IReadOnlyList<string>> RunAsync(IRingProgress progress, CancellationToken cancel)
    {
        if (!Installation.IsForeground)
            Preconditions.RequireSystem();
        using var turn = MachineSetup.TakeTurn(TurnTakes, cancel);
        var changes = new MachineChanges(dryRun: false, progress, cancel);
        await ApplyAsync(changes, cancel);
        return changes.Done;
    }

    /// <summary>The same for a command that has the turn.</summary>
    public static async Task ApplyAsync(MachineChanges changes, CancellationToken cancel)
    {
        var settings = InstalledNode.WithRingSettings();
        if (!settings.LoadBalancer.PerNode)
            return;
        if (PublicCertificate.Remembered == AutomaticCertificate.Files && new Uri(settings.Web.LinksBegin) is { Scheme: "https" } url)
        {
            await AutomaticCertificate.WriteAsync(settings, url, changes);
            await changes.WriteAsync(MachineBalancer.PublicPem, AutomaticCertificate.Files.Pem, MachineChanges.BalancerUser);
            await LoadCertificateAsync(settings, cancel);
        }
        await MachineBalancer.WriteProxiesAsync(settings, changes);
        if (File.Exists(AddressWithdrawal.ReloadRequest))
        {
            Services.MarkOutdated(Installation.BalancerService);
            File.Delete(AddressWithdrawal.ReloadRequest);
        }
        await Services.ReloadIfOutdatedAsync(Installation.BalancerService, cancel);
        await MachineDns.ApplyAsync(changes, repairs: false, cancel);
    }

    /// <summary>Reloads HAProxy with its members, unless it is stopped. The caller has the turn.</summary>
    public static async Task ReloadAsync(MachineChanges changes, CancellationToken cancel)
    {
        await KeepMembersAsync(changes);
        Services.MarkOutdated(Installation.BalancerService);
        await Services.ReloadIfOutdatedAsync(Installation.BalancerService, cancel);
    }

    /// <summary>Saves the members of a running HAProxy for its reload. The daemon does this too, but it is stopped during an
    /// upgrade.</summary>
    public static async Task KeepMembersAsync(MachineChanges changes)
    {
        if (changes.IsDryRun)
            return;
        try
        {
            await new HaproxyStateFile(MachineBalancer.RuntimeSocket, LoadTakes).SaveAsync(CancellationToken.None);
        }
        catch (LoadBalancerException e)
        {
            if (!e.HasEnded)
                changes.Warn($"After a reload, HAProxy gets its members only from the daemon. {e.Message}");
        }
    }

    /// <summary>A reload would end live streams and long uploads, so it is only the second choice.</summary>
    private static async Task LoadCertificateAsync(NodeSettings settings, CancellationToken cancel)
    {
        try
        {
            var haproxy = new HaproxyRuntime(MachineBalancer.RuntimeSocket, settings.LoadBalancer.Backend, LoadTakes);
            await haproxy.ReplaceCertificateAsync(MachineBalancer.PublicPem, AutomaticCertificate.Files.Pem, cancel);
        }
        catch (LoadBalancerException)
        {
            Services.MarkOutdated(Installation.BalancerService);
        }
    }
}
