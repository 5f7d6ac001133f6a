using Connect.Cli.Local;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Cli.Machines;

/// <summary>Tells the ring where to get the board's certificate, and waits for it (docs/start/https.md).</summary>
internal sealed class CertificateOrder(MachinePlan plan, SetupRequest request, MachineChanges changes, IRingProgress progress)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>With <c>--wait 0</c>, the daemon has only just been started.</summary>
    private static readonly TimeSpan DaemonStarts = TimeSpan.FromMinutes(1);

    /// <returns>Why the board has no certificate; null if it has one, or nobody waits for it.</returns>
    public async Task<string?> RunAsync(NodeSettings current, CancellationToken cancel)
    {
        var (known, name) = (AcmeSettings.In(RingSettingsFile.Of(current)), plan.PublicUrl.IdnHost);
        // A machine that joins learns the ring's authority only with its secrets.
        var wanted = plan.Acme is { } asked ? asked with { Server = request.AcmeServer ?? known?.Server ?? asked.Server } : known;
        if (wanted?.Name != name)
        {
            changes.Warn($"Nothing renews a certificate for {name}. Run connect init with --email, and --acme-server if you use one.");
            return null;
        }
        var waits = request.Wait > TimeSpan.Zero && !request.DryRun;
        // A failed attempt is repeated at once, because the operator may have mended its cause.
        if (wanted != known || (waits && (await ReportAsync(cancel))?.Fault is not null))
            await changes.DoAsync($"Ask {new Uri(wanted.Server).Host} for a certificate for {name}", () => SetAsync(wanted, cancel));
        return waits ? await WaitAsync(name, cancel) : null;
    }

    private static DaemonClient Daemon()
    {
        var ring = InstalledNode.Connect(TextWriter.Null);
        return ring.Daemon(ring.Urls[0]);
    }

    /// <returns>Null if the daemon does not answer.</returns>
    private static async Task<CertificateReport?> ReportAsync(CancellationToken cancel)
    {
        try
        {
            return (await Daemon().GetAsync("/v1/certificate", cancel)).Read<CertificateReport>();
        }
        catch (DaemonUnreachableException)
        {
            return null;
        }
    }

    private static async Task SetAsync(AcmeSettings acme, CancellationToken cancel)
    {
        await Eventually.TrueAsync(async c => await ReportAsync(c) is not null, DaemonStarts, Pause, cancel);
        var values = new Dictionary<string, string>
        {
            ["acme:name"] = acme.Name,
            ["acme:email"] = acme.Email,
            ["acme:server"] = acme.Server,
        };
        await Daemon().PostAsync("/v1/settings", DaemonJson.Write(new SettingsChange(values)), cancel);
    }

    private async Task<string?> WaitAsync(string name, CancellationToken cancel)
    {
        progress.Doing($"Waiting for the certificate of {name}");
        CertificateReport? report = null;
        await Eventually.TrueAsync(
            async c => (report = await ReportAsync(c)) is { IsDue: false } or { Fault: not null },
            request.Wait,
            Pause,
            cancel
        );
        await BalancerUpdate.ApplyAsync(changes, cancel);
        if (report is { IsDue: false })
            return null;
        return report?.Fault is { } fault
            ? $"The node runs, but getting a certificate for {name} failed {fault}.\n"
                + $"The name must lead to machines of this ring only, and their port {MachinePlan.HttpPort} must be open. "
                + "The ring tries again in 15 minutes, and then less often. To try now, run: connect init"
            : $"The node runs, but has no new certificate after {request.Wait.TotalSeconds:0} s. To see the state: connect status";
    }
}
