using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Connect.Cli.Local;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.Cli.Machines;

/// <summary>Renews the certificates of this machine's node, and gives them to its running programs. Nothing is restarted, so it needs no
/// other node, and also works after they have expired (docs/adr/0013-certificates.md).</summary>
internal sealed class CertificateUpkeep(IRingProgress progress)
{
    /// <summary>For n1: about a third of a certificate's time, so a machine can be off for months.</summary>
    private static readonly TimeSpan FirstRenewal = TimeSpan.FromDays(270);

    /// <summary>Each further node renews this much later, so that a fault shows on one node first. n32 still has 53 days.</summary>
    private static readonly TimeSpan NodeAfterNode = TimeSpan.FromDays(7);

    /// <summary>How often the members are asked for a renewed authority in its last year.</summary>
    private static readonly TimeSpan AskEvery = TimeSpan.FromMinutes(10);

    /// <summary>A database server reads its certificates in milliseconds.</summary>
    private static readonly TimeSpan LoadTakes = TimeSpan.FromSeconds(30);

    private readonly CertificateAuthority _authority = new(Installation.SettingsFolder, TimeProvider.System);
    private readonly RepeatedReason _faults = new(progress, TimeSpan.FromHours(1), TimeProvider.System);
    private long? _asked;

    /// <summary>Exists from before a file changes until HAProxy has it. So the next run finishes an interrupted one.</summary>
    private static string Unfinished => Path.Combine(Services.RunFolder, "certificates.unfinished");

    /// <summary>The same for the database server. It can be down for long, and HAProxy must not be reloaded with each try.</summary>
    private static string ServerOutdated => Path.Combine(Services.RunFolder, "certificates.unread");

    /// <summary>Whether a node's certificate is renewed now. One that ends with the authority cannot get any better.</summary>
    internal static bool IsDue(string node, DateTimeOffset ends, DateTimeOffset authorityEnds, DateTimeOffset now)
    {
        var number = int.TryParse(node.AsSpan(1), CultureInfo.InvariantCulture, out var parsed) ? Math.Clamp(parsed, 1, Ports.MaxNodes) : 1;
        return ends < authorityEnds && ends - now < FirstRenewal - (NodeAfterNode * (number - 1));
    }

    /// <summary>Does what is due. Usually that is nothing, and then it only reads a few files.</summary>
    /// <param name="isAsked">A member has a renewed authority.</param>
    public async Task RunAsync(bool isAsked, CancellationToken cancel)
    {
        // A restore or a wipe can be at work on the files.
        if (!MachineSetup.IsEnrolled)
            return;
        var settings = NodeSettings.Load(Installation.SettingsFile);
        var (now, authorityEnds) = (DateTimeOffset.UtcNow, EndOf(NodeCertificate.AuthorityFile));
        var isLastYear = authorityEnds - now < CertificateCheck.AuthorityWarnBefore;
        var asks = isAsked || (isLastYear && (_asked is not { } asked || Stopwatch.GetElapsedTime(asked) > AskEvery));
        var renewals = asks ? await RenewalsOfMembersAsync(settings, cancel) : [];
        var isDue = IsDue(settings.Name, EndOf(settings.Tls.Certificate), authorityEnds, now);
        if (renewals.Length > 0 || isDue || File.Exists(Unfinished))
            await RenewAsync(settings, () => Array.ForEach(renewals, pem => _authority.Adopt(pem)), cancel);
        await TakePublicCertificateAsync(settings, cancel);
        await LoadIntoServerAsync(settings.Database.Engine, cancel);
    }

    /// <summary>Renews the authority and this node's certificate.</summary>
    /// <returns>The end of the authority.</returns>
    public async Task<DateTimeOffset> RenewAuthorityAsync(CancellationToken cancel)
    {
        var settings = NodeSettings.Load(Installation.SettingsFile);
        await RenewAsync(settings, () => _authority.Renew(), cancel);
        await LoadIntoServerAsync(settings.Database.Engine, cancel);
        return EndOf(NodeCertificate.AuthorityFile);
    }

    private static DateTimeOffset EndOf(string file)
    {
        using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(file));
        return certificate.NotAfter;
    }

    private async Task<string[]> RenewalsOfMembersAsync(NodeSettings settings, CancellationToken cancel)
    {
        _asked = Stopwatch.GetTimestamp();
        var daemons = new MembershipStore(Installation.StateFolder)
            .Load(out _)
            .Where(member => member.Liveness != Liveness.Left && member.Facts.Name != settings.Name)
            .Select(member => member.Facts.DaemonUrl);
        var answers = await Task.WhenAll(daemons.Select(daemon => Inviter.UnverifiedAuthorityAsync(daemon, cancel)));
        return [.. answers.OfType<string>().Where(_authority.IsRenewedBy)];
    }

    private async Task RenewAsync(NodeSettings settings, Action changeAuthority, CancellationToken cancel)
    {
        using var turn = MachineSetup.TakeTurn(cancel: cancel);
        await File.WriteAllTextAsync(Unfinished, "", cancel);
        changeAuthority();
        var end = _authority.Extend(settings.Name);
        await File.WriteAllTextAsync(ServerOutdated, "", cancel);
        progress.Doing($"The certificate of {settings.Name} was renewed, and is valid until {end.UtcDateTime:yyyy-MM-dd}");
        // The daemon and the board follow the files by themselves.
        if (settings.LoadBalancer.PerNode)
        {
            var changes = new MachineChanges(dryRun: false, progress, cancel);
            await MachineBalancer.WriteNodeCertificateAsync(settings.Name, changes);
            await BalancerUpdate.ReloadAsync(changes, cancel);
        }
        File.Delete(Unfinished);
    }

    /// <summary>Through the socket file, which needs no valid certificate. Open connections stay.</summary>
    private static async Task LoadIntoServerAsync(Engine engine, CancellationToken cancel)
    {
        if (!File.Exists(ServerOutdated))
            return;
        using var turn = MachineSetup.TakeTurn(cancel: cancel);
        var sql = engine == Engine.MariaDB ? "FLUSH NO_WRITE_TO_BINLOG SSL" : "ALTER INSTANCE RELOAD TLS";
        using var server = SuperuserSql.Open(Installation.DataFolder, Superuser.Account);
        try
        {
            if (await Services.IsActiveAsync(Installation.DatabaseService, cancel))
                await SuperuserSql.RunAsync(server, sql, LoadTakes, cancel);
            File.Delete(ServerOutdated);
        }
        catch (Exception e) when (e is DbException or DatabaseUnavailableException)
        {
            throw new SettingsException($"The database server has not read its new certificate: {e.Message}", e);
        }
    }

    /// <summary>Gives HAProxy the operator's own certificate for the board, after a program like certbot has renewed its files.</summary>
    private async Task TakePublicCertificateAsync(NodeSettings settings, CancellationToken cancel)
    {
        if (
            !settings.LoadBalancer.PerNode
            || PublicCertificate.Remembered is not { } files
            || files == AutomaticCertificate.Files
            || !MachineBalancer.EndsTls
        )
            return;
        var fault = files.Fault(new(settings.Web.LinksBegin));
        _faults.Report(fault is null ? null : $"HAProxy keeps its certificate: {fault}");
        if (fault is not null || files.Pem == await File.ReadAllTextAsync(MachineBalancer.PublicPem, cancel))
            return;
        using var turn = MachineSetup.TakeTurn(cancel: cancel);
        var changes = new MachineChanges(dryRun: false, progress, cancel);
        await changes.WriteAsync(MachineBalancer.PublicPem, files.Pem, MachineChanges.BalancerUser);
        await BalancerUpdate.ReloadAsync(changes, cancel);
    }
}
