using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Connect.Cli.Machines;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.RingDaemon.Daemon;

namespace Connect.Cli.Upgrades;

/// <summary>Renews the certificate authority on this machine, and has one member after the other fetch it.</summary>
internal sealed class AuthorityRenewal(RingConnection ring, IRingProgress progress)
{
    /// <summary>A member fetches the authority within seconds.</summary>
    private static readonly TimeSpan FetchTakes = TimeSpan.FromMinutes(2);

    /// <returns>It is not <see cref="OperatorAnswer.Done"/> in a dry run, and if a member still has the old one.</returns>
    public async Task<OperatorAnswer> RunAsync(bool dryRun, CancellationToken cancel)
    {
        var own = InstalledNode.Settings().Name;
        string[] steps =
        [
            $"{own}: sign a new certificate for the authority's key, and use it without a restart",
            "each other node: fetch it, and use it without a restart",
        ];
        // After the end of the old one, no daemon can be asked.
        var members =
            CertificateUpkeep.AuthorityEnds > DateTimeOffset.UtcNow ? await UpgradeMembers.FindAsync(ring, FetchTakes, cancel) : null;
        if (dryRun)
            return new(false, "Nothing was changed.", steps);
        var end = await new CertificateUpkeep(progress).RenewAuthorityAsync(cancel);
        var message = $"The certificate authority is valid until {end.UtcDateTime:yyyy-MM-dd}";
        if (members is null)
            return new(true, $"{message} on {own}. The old one had expired, so the other nodes cannot be told.", steps)
            {
                Remaining = ["Run connect upkeep on each other node, or wait an hour."],
            };
        List<string> remaining = [];
        foreach (var name in members.Names.Where(name => name != own))
        {
            progress.Doing($"Waiting for {name} to fetch the authority");
            if (await FaultAsync(members, name, end, cancel) is { } fault)
                remaining.Add(fault);
        }
        return remaining.Count == 0
            ? new(true, $"{message} on all nodes. Replace your own copies of {NodeCertificate.AuthorityFile}.", steps)
            : new(false, $"{message}, but not on all nodes. The old one works until it ends.", steps) { Remaining = remaining };
    }

    private static async Task<string?> FaultAsync(UpgradeMembers members, string name, DateTimeOffset end, CancellationToken cancel)
    {
        try
        {
            if ((await members.ReportAsync(name, cancel)).StartId is null)
                return $"Install {NodeCertificate.AuthorityFile} on {name}, which was set up by hand.";
            var daemon = members.Daemon(name);
            await daemon.PostAsync("/v1/upgrade/authority", new JsonObject(), cancel);
            await members.UntilAsync(async () => await EndOnAsync(daemon, cancel) >= end ? null : "it still has the old one", cancel);
            return null;
        }
        catch (Exception e) when (e is UpgradeException or DaemonUnreachableException or DaemonRefusedException)
        {
            return $"Check {name}: {e.Message.TrimEnd('.')}. While it runs, it looks for a new authority every hour.";
        }
    }

    private static async Task<DateTimeOffset> EndOnAsync(DaemonClient daemon, CancellationToken cancel)
    {
        var introduction = (await daemon.GetAsync("/v1/introduction", cancel)).Read<Introduction>();
        using var authority = X509Certificate2.CreateFromPem(introduction.Authority);
        return authority.NotAfter;
    }
}
