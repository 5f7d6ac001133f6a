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

    /// <summary>How often the members are asked for a renewed authority.</summary>
    private static readonly TimeSpan AskEvery = TimeSpan.FromMinutes(10);

    /// <summary>A database server reads its certificates in milliseconds.</summary>
    private static readonly TimeSpan LoadTakes = TimeSpan.FromSeconds(30);

    /// <summary>The most bytes of the daemon's list of members that are read. A full ring needs a tenth.</summary>
    private const int MaxMembersFile = 1 << 20;

    private readonly CertificateAuthority _authority = new(Installation.SettingsFolder, TimeProvider.System);
    private readonly RepeatedReason _faults = new(progress, TimeSpan.FromHours(1), TimeProvider.System);
    private long? _asked;

    /// <summary>Exists from before a file changes until the database server has read it. A reboot deletes it, and needs none.</summary>
    private static string ServerOutdated => Path.Combine(Services.RunFolder, "certificates.unread");

    /// <summary>The same for HAProxy.</summary>
    private static string BalancerOutdated => Path.Combine(Services.RunFolder, "certificates.unloaded");

    public static DateTimeOffset AuthorityEnds => EndOf(NodeCertificate.AuthorityFile);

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
        // The own certificate comes first, because a member can take long to answer.
        await EachAsync([
            () => ExtendIfDueAsync(settings, cancel),
            .. Loads(settings, cancel),
            () => AdoptAsync(settings, isAsked, cancel),
        ]);
    }

    private async Task AdoptAsync(NodeSettings settings, bool isAsked, CancellationToken cancel)
    {
        if (!isAsked && _asked is { } asked && Stopwatch.GetElapsedTime(asked) < AskEvery)
            return;
        if (await RenewalsOfMembersAsync(settings, cancel) is not { Length: > 0 } renewals)
            return;
        Renew(settings, () => Array.ForEach(renewals, pem => _authority.Adopt(pem)), cancel);
        await EachAsync(Loads(settings, cancel));
    }

    /// <summary>Renews the authority and this node's certificate.</summary>
    /// <returns>The end of the authority.</returns>
    public async Task<DateTimeOffset> RenewAuthorityAsync(CancellationToken cancel)
    {
        var settings = NodeSettings.Load(Installation.SettingsFile);
        Renew(settings, () => _authority.Renew(), cancel);
        await EachAsync(Loads(settings, cancel));
        return AuthorityEnds;
    }

    /// <summary>Runs one step after the other, also after a failure, and then throws the first one.</summary>
    private static async Task EachAsync(Func<Task>[] steps)
    {
        List<Task> done = [];
        foreach (var step in steps)
        {
            done.Add(step());
            await done[^1].ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        await Task.WhenAll(done);
    }

    /// <summary>The daemon and the board follow the files by themselves.</summary>
    private Func<Task>[] Loads(NodeSettings settings, CancellationToken cancel) =>
        [() => LoadIntoBalancerAsync(settings, cancel), () => LoadIntoServerAsync(settings.Database.Engine, cancel)];

    private Task ExtendIfDueAsync(NodeSettings settings, CancellationToken cancel) =>
        Task.Run(
            () =>
            {
                if (IsDue(settings.Name, EndOf(settings.Tls.Certificate), AuthorityEnds, DateTimeOffset.UtcNow))
                    Renew(settings, null, cancel);
            },
            cancel
        );

    private static DateTimeOffset EndOf(string file)
    {
        using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(file));
        return certificate.NotAfter;
    }

    private async Task<string[]> RenewalsOfMembersAsync(NodeSettings settings, CancellationToken cancel)
    {
        _asked = Stopwatch.GetTimestamp();
        // The daemon's user can put anything there, such as a pipe.
        var store = new MembershipStore(Installation.StateFolder);
        if (new FileInfo(store.Path) is not { Exists: true, LinkTarget: null, Length: > 0 and < MaxMembersFile })
            return [];
        var daemons = store
            .Load(out _)
            .Where(member => member.Liveness != Liveness.Left && member.Facts.Name != settings.Name)
            .Select(member => Uri.TryCreate(member.Facts.DaemonUrl, UriKind.Absolute, out var url) ? url : null)
            .Where(url => url is { Scheme: "https" })
            .Select(url => url!.GetLeftPart(UriPartial.Authority));
        var answers = await Task.WhenAll(daemons.Select(daemon => Inviter.UnverifiedAuthorityAsync(daemon, cancel)));
        return [.. answers.OfType<string>().Where(_authority.IsRenewedBy)];
    }

    private void Renew(NodeSettings settings, Action? changeAuthority, CancellationToken cancel)
    {
        using var turn = MachineSetup.TakeTurn(cancel: cancel);
        File.WriteAllText(ServerOutdated, "");
        changeAuthority?.Invoke();
        var end = _authority.Extend(settings.Name);
        progress.Doing($"The certificate of {settings.Name} was renewed, and is valid until {end.UtcDateTime:yyyy-MM-dd}");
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

    /// <summary>HAProxy has copies of the files. Comparing them each time finishes an interrupted run, even after a reboot.</summary>
    private async Task LoadIntoBalancerAsync(NodeSettings settings, CancellationToken cancel)
    {
        const string Unit = Installation.BalancerService;
        if (!settings.LoadBalancer.PerNode)
            return;
        var renewed = RenewedPublicPem(settings);
        if (renewed is null && !MachineBalancer.HasOldCertificate(settings.Name) && !File.Exists(BalancerOutdated))
            return;
        using var turn = MachineSetup.TakeTurn(cancel: cancel);
        await File.WriteAllTextAsync(BalancerOutdated, "", cancel);
        var changes = new MachineChanges(dryRun: false, progress, cancel);
        await MachineBalancer.WriteNodeCertificateAsync(settings.Name, changes);
        if (renewed is not null)
            await changes.WriteAsync(MachineBalancer.PublicPem, renewed, MachineChanges.BalancerUser, Unit);
        await BalancerUpdate.ReloadAsync(changes, cancel);
        File.Delete(BalancerOutdated);
    }

    /// <summary>The operator's own certificate for the board, if a program like certbot has renewed its files; otherwise null.</summary>
    private string? RenewedPublicPem(NodeSettings settings)
    {
        if (PublicCertificate.Remembered is not { } files || files == AutomaticCertificate.Files || !MachineBalancer.EndsTls)
            return null;
        var fault = files.Fault(new(settings.Web.LinksBegin));
        _faults.Report(fault is null ? null : $"HAProxy keeps its certificate: {fault}");
        return fault is null && files.Pem is var pem && pem != File.ReadAllText(MachineBalancer.PublicPem) ? pem : null;
    }
}
