using System.Net;
using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>Keeps this node's <see cref="DnsPlan"/> up to date with the members and the settings.</summary>
public sealed class DnsKeeper(
    NodeSettings settings,
    RingSettingsKeeper ring,
    IMembership membership,
    OperatorRequestStore requests,
    IStateFile<OwnRing> ownRing,
    TimeProvider time
) : BackgroundService
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    /// <summary>The time after which missing files are requested again. The operator may have installed gdnsd meanwhile.</summary>
    private static readonly TimeSpan RequestEvery = TimeSpan.FromSeconds(10);

    private volatile DnsPlan? _plan;
    private (string? Version, string? Fault) _geoIp;
    private long _requestedAt;

    /// <summary>Null while DNS is off.</summary>
    public DnsSettings? Settings => DnsSettings.In(ring.Current);

    /// <summary>Null while DNS is off. It follows <see cref="Settings"/> within a second.</summary>
    public DnsPlan? Plan => _plan;

    /// <summary>Whether systemd or <c>connect run</c> can start gdnsd beside this node's own HAProxy.</summary>
    public static bool CanRunOn(NodeSettings node) => node.LoadBalancer.PerNode && node.SettingsFile == Installation.SettingsFile;

    public IReadOnlyList<DnsMember> Members() =>
        [
            .. from member in membership.Current.Members
            where member.Liveness != Liveness.Left
            select new DnsMember(member.Name, ZoneName.Of(member.Facts.Zone), member.Facts.MysqlHost, Resolved(member.Facts.MysqlHost)),
        ];

    /// <summary>The members whose public ports should work. Other problems name the rest.</summary>
    public IReadOnlyList<DnsMember> Serving() =>
        [.. Members().Where(m => membership.Current.Find(m.Name) is { Liveness: Liveness.Alive, Facts.Phase: Phase.Serving })];

    /// <summary>The members that do not answer in the ring.</summary>
    public IReadOnlyList<DnsMember> Unreachable() =>
        [.. Members().Where(m => membership.Current.Find(m.Name) is { Liveness: Liveness.Unreachable })];

    public DnsPlan PlanWith(DnsSettings dns)
    {
        var (members, url) = (Members(), new Uri(settings.Web.LinksBegin));
        var own = members.FirstOrDefault(member => member.Name == settings.Name)?.AddressesWith(dns) ?? [];
        var isHttps = url.Scheme == Uri.UriSchemeHttps;
        // Never on all addresses, because systemd-resolved has one of them.
        var listen = own.Select(IPAddress.Parse).Select(address => OwnAddress.IsMissing(address) ? OwnAddress.SourceFor(address) : address);
        string[] local = [.. listen.Select(address => $"{address}").Where(DnsSettings.IsAddress).Distinct()];
        return new(dns, members, local, dns.CheckPort ?? (isHttps ? 80 : url.Port))
        {
            Ring = _plan?.Ring,
            TlsPort = isHttps ? url.Port : null,
            BehindNat = own.Except(local).Any() ? own : [],
            GeoIpFault = dns.GeoIp is null ? null : _plan?.GeoIpFault,
        };
    }

    /// <summary>Why this machine's gdnsd does not answer as the settings say; null if it does, or DNS is off.</summary>
    public string? Fault()
    {
        if (Settings is not { } dns || requests.Current.HasLeft)
            return null;
        var plan = PlanWith(dns);
        var hasFiles = Gdnsd.HasFilesOf(plan);
        if (hasFiles && Gdnsd.Listens(plan))
            return null;
        return Gdnsd.Obstacle(plan, settings.Name) ?? (hasFiles ? "gdnsd does not run" : "gdnsd does not have the latest settings yet");
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            for (_plan = Saved(); ; await time.NextTickAsync(LookEvery, stoppingToken))
                await LookAsync(stoppingToken);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping. gdnsd goes on.
        }
    }

    private static DnsPlan? Saved()
    {
        try
        {
            return DnsPlan.Load();
        }
        catch (Exception e) when (e is SettingsException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private async Task LookAsync(CancellationToken cancel)
    {
        var dns = Settings;
        // Settings that cannot be read must not stop the name server.
        if (dns is null && (_plan is null || ring.Fault is not null))
            return;
        try
        {
            var plan = dns is null ? null : await NextAsync(dns, cancel);
            if (DnsPlan.Save(plan) || (plan is not null && IsOverdue(plan)))
            {
                _requestedAt = time.GetTimestamp();
                await File.WriteAllTextAsync(Installation.BalancerRequest, "", cancel);
            }
            _plan = plan;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next look tries again, and status reports a state folder that cannot be written.
        }
    }

    private bool IsOverdue(DnsPlan plan)
    {
        if (time.GetElapsedTime(_requestedAt) < RequestEvery)
            return false;
        _requestedAt = time.GetTimestamp();
        return !Gdnsd.HasFilesOf(plan) && Gdnsd.Obstacle(plan, settings.Name) is null;
    }

    private async Task<DnsPlan?> NextAsync(DnsSettings dns, CancellationToken cancel)
    {
        // Resolvers still ask a node that has left. It names the members that it knew last.
        if (requests.Current.HasLeft && _plan is { } last)
        {
            var rest = last with { Members = [.. last.Members.Where(member => member.Name != settings.Name)], BehindNat = [] };
            return rest.Addresses().Length > 0 ? rest : last;
        }
        if (membership.Current.Find(settings.Name) is null or { Liveness: Liveness.Left })
            return _plan;
        var plan = PlanWith(dns) with { GeoIpFault = null, Ring = ownRing.Current?.Id };
        if (dns.GeoIp is null || plan.Listen.Count == 0 || Gdnsd.Program is not { } program)
            return plan;
        // A missing or damaged file would keep gdnsd from starting.
        var file = new FileInfo(dns.GeoIp);
        var version = $"{ring.Current.Groups[DnsSettings.Group]} {file.LastWriteTimeUtc.Ticks} {file.UnixFileMode}";
        if (_geoIp.Version != version)
            _geoIp = (version, await Gdnsd.RejectionAsync(program, plan, cancel));
        return plan with { GeoIpFault = _geoIp.Fault };
    }

    /// <summary>Until a name is looked up, it keeps its last addresses. Debian gives a machine's own name one of loopback.</summary>
    private IReadOnlyList<string> Resolved(string host)
    {
        var usable = HostAddresses.Shared.Find(host).Where(address => !IPAddress.IsLoopback(address) || $"{address}" == host);
        string[] found = [.. usable.Select(address => $"{address}").Where(DnsSettings.IsAddress).Order(StringComparer.Ordinal)];
        return found.Length > 0 ? found : _plan?.Members.FirstOrDefault(member => member.Host == host)?.RingAddresses ?? [];
    }
}
