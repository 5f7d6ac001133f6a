using System.Net;
using Connect.Cli.Local;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Machines;

/// <summary>Makes a plan from the operator's options and from what this machine has. It changes nothing.</summary>
/// <param name="request">The options.</param>
/// <param name="current">The settings of this machine's node; null if it has none.</param>
internal sealed class MachinePlanner(SetupRequest request, NodeSettings? current)
{
    private static readonly string Loopback = IPAddress.Loopback.ToString();

    /// <summary>The plan for the first node of a new ring.</summary>
    public async Task<MachinePlan> FounderAsync(CancellationToken cancel)
    {
        if (request.Members.Count > 0 && !Installation.IsForeground)
            throw new SettingsException("--members is for a machine that is a node. To add this one to a ring, run connect invite there.");
        if (request is { OtherBalancer: not null, PublicUrl: null })
            throw new SettingsException(
                "With --trusted-proxies, name the address of the load balancer in --public-url. Nothing was changed."
            );
        var address = await AddressAsync(null, cancel);
        var url = Installation.IsForeground ? null : UrlAt(Floating?.ToString() ?? address);
        return await PlanAsync("n1", address, url, request.Engine, cancel) with { IsFounder = true, SecondSource = true };
    }

    /// <summary>The address that this machine has in its ring.</summary>
    /// <param name="member">The member through which it joins; null if there is none.</param>
    public async Task<string> AddressAsync(string? member, CancellationToken cancel)
    {
        var known = current is null ? null : CurrentAddress();
        return IsAlone ? Loopback : request.Address ?? known ?? await MachineNetwork.FindAddressAsync(member, cancel);
    }

    /// <summary>The plan for a node that gets its name and secrets from a member.</summary>
    public async Task<MachinePlan> NewcomerAsync(string member, Introduction ring, Enrollment enrollment, CancellationToken cancel)
    {
        var address = await AddressAsync(member, cancel);
        var url = enrollment.PublicUrl.Length > 0 ? new Uri(enrollment.PublicUrl) : null;
        // Without a common name or address, users type the address of any machine.
        if (!Installation.IsForeground)
            url = url is null ? UrlAt(address) : Moved(url, member, address);
        var plan = current is null ? await PlanAsync(enrollment.Name, address, url, ring.Engine, cancel) : await CurrentAsync(cancel);
        return plan with
        {
            Certificate = plan.Certificate
                ?? (enrollment.HasCertificate && plan is { IsHttps: true, UsesOtherBalancer: false } ? AutomaticCertificate.Files : null),
            Cluster = enrollment.Cluster,
            Minority = enrollment.Minority,
            SecondSource = enrollment.SecondSource,
            InheritedUrl = Installation.IsForeground && request.PublicUrl is null && url is not null ? enrollment.PublicUrl : null,
            Donors = [MachinePlan.DaemonAt(member), .. enrollment.OtherMembers],
            OtherMachines = [member, .. plan.OtherMachines],
            // With the same port on all machines, they need the same firewall rules.
            DatabasePort = DatabasePort ?? enrollment.DatabasePort,
        };
    }

    /// <summary>The plan for the node that this machine already is.</summary>
    public async Task<MachinePlan> CurrentAsync(CancellationToken cancel)
    {
        var address = await AddressAsync(null, cancel);
        var former = AddressChange.Former(current!, address);
        var url = Installation.IsForeground ? MachineSettings.InheritedUrl : CurrentUrl(former, address);
        var plan = await PlanAsync(current!.Name, address, url, current.Database.Engine, cancel);
        string[] named = [.. request.Members.Where(member => member != address).Select(MachinePlan.DaemonAt)];
        // The first node has no members in its settings, but its daemon has saved them.
        var known = SavedMembers.Length > 0 ? SavedMembers.Select(member => member.DaemonUrl).ToArray() : current.Daemon.Join;
        var members = named.Length > 0 ? named : known;
        // If this machine has taken the address of a member, that one has probably taken this machine's.
        var isSwap = former is not null && members.Contains(MachinePlan.DaemonAt(address));
        if (isSwap)
            members = [.. members.Except([MachinePlan.DaemonAt(address)]), MachinePlan.DaemonAt(former!)];
        return plan with
        {
            IsFounder = current.Daemon.Founder,
            FormerAddress = former,
            Moves = former is not null || !plan.Listen.Equals(CurrentListen),
            Donors = named.Length > 0 || isSwap || !MachineDatabase.IsUsable(plan.Server.Engine) ? members : [],
            OtherMachines = [.. members.Select(daemon => AddressChange.HostOf(new(daemon)))],
        };
    }

    /// <summary>A board without a name of its own moves with the machine. A certificate is for its name, so that one stays.</summary>
    internal static Uri Moved(Uri url, string? from, string to) =>
        AddressChange.HostOf(url) == from && (url.Scheme == Uri.UriSchemeHttp || url.HostNameType != UriHostNameType.Dns)
            ? new UriBuilder(url) { Host = HostName.InUrl(to) }.Uri
            : url;

    private static Uri UrlAt(string host) => new($"http://{HostName.InUrl(host)}");

    private Uri CurrentUrl(string? former, string address)
    {
        var url = new Uri(current!.Web.LinksBegin);
        return AddressChange.HostOf(url) == former
            ? Moved(url, former, address)
            : Moved(url, FloatingAddress.Remembered?.ToString(), Floating?.ToString() ?? address);
    }

    private IPAddress? Floating =>
        IPAddress.None.Equals(request.FloatingAddress) ? null : request.FloatingAddress ?? FloatingAddress.Remembered;

    /// <summary>A member of a ring keeps its address if it is started without one. On loopback it would be a second board.</summary>
    private bool IsAlone => request.IsAlone && (current is null || WasAlone || (SavedMembers.Length == 0 && current.Daemon.Join is []));

    private bool WasAlone => Installation.IsForeground && current is not null && InnerPorts.Of(current).Daemon != MachinePlan.DaemonPort;

    /// <summary>The other members, as the daemon has saved them.</summary>
    private MemberFacts[] SavedMembers =>
        field ??= [
            .. new MembershipStore(Installation.StateFolder)
                .Load(out _)
                .Where(member => member.Liveness != Liveness.Left && member.Facts.Name != current!.Name)
                .Select(member => member.Facts),
        ];

    /// <summary>The port that the operator has named or the node has; null if there is none.</summary>
    private int? DatabasePort
    {
        get
        {
            if (current is null || WasAlone || IsAlone)
                return request.DatabasePort;
            if (Installation.IsForeground || request.DatabasePort is null || request.DatabasePort == current.Database.Port)
                return request.DatabasePort ?? current.Database.Port;
            throw new SettingsException(
                $"The database server of {current.Name} has port {current.Database.Port}. To change it, stop {Installation.BoardService} "
                    + $"and {Installation.DaemonService}, set database:port in {Installation.SettingsFile}, and run connect init."
            );
        }
    }

    private string CurrentAddress() =>
        HostName.Parse(current!.Database.Host) is { } address
        && (Installation.IsForeground || current.Database.DataFolder == Installation.DataFolder)
            ? address
            : throw new SettingsException(
                $"{Installation.SettingsFile} was not created by init or join, or database:host or database:dataFolder was changed. "
                    + "Nothing was changed."
            );

    private IPAddress? CurrentListen => current!.ListenAddress() ?? (IPAddress.TryParse(current.Database.Host, out var own) ? own : null);

    private IPAddress ListenFor(string address)
    {
        if (IsAlone)
            return IPAddress.Loopback;
        if (request.Listen is { } wanted)
            return wanted.Equals(IPAddress.IPv6Any) ? MachineNetwork.All : wanted;
        if (Installation.IsForeground)
            return MachineNetwork.Own(address) ?? MachineNetwork.All;
        // Also if the machine has lost it. That is a fault to report, and no NAT.
        if (current is not null && address == CurrentAddress() && CurrentListen is { } unchanged)
            return unchanged;
        // An address of a neighbour is probably mistyped. The checks refuse it, because nothing can listen there.
        if (IPAddress.TryParse(address, out var literal) && (MachineNetwork.Has(literal) || MachineNetwork.IsNeighbour(literal)))
            return literal;
        return current?.ListenAddress() is { } chosen && MachineNetwork.Has(chosen) ? chosen : MachineNetwork.All;
    }

    /// <param name="url">The public URL if the operator names none; null if there is none.</param>
    private async Task<MachinePlan> PlanAsync(string name, string address, Uri? url, Engine? engine, CancellationToken cancel)
    {
        url = request.PublicUrl ?? url;
        var isNewAddress = current is null || address != CurrentAddress();
        var plan = new MachinePlan(name, address, url ?? UrlAt(address), await ServerAsync(engine, cancel))
        {
            IsNew = current is null,
            Zone = request.Zone ?? (Installation.IsForeground ? null : current?.Zone) ?? ZoneName.Default,
            Listen = ListenFor(address),
            DatabasePort = DatabasePort ?? MachinePlan.UsualDatabasePort,
            Doubts = isNewAddress && await AddressChecks.DoubtAsync(address, cancel) is { } doubt ? [doubt] : [],
        };
        if (Installation.IsForeground)
            plan = InForeground(plan, url);
        if (request.OtherBalancer is { } wanted && current is not null && !IsUsed(wanted, current))
            throw new SettingsException(
                $"--trusted-proxies and --target-group are for a new node. To change them on {name}, edit {Installation.SettingsFile}."
            );
        if (request.Email is not null && (request.OtherBalancer is not null || current is { LoadBalancer.Kind: not "haproxy" }))
            throw new SettingsException("This node is behind another load balancer, which has the certificate. Leave --email out.");
        return request.OtherBalancer is not null || current is { LoadBalancer.Kind: not "haproxy" }
            ? plan with
            {
                UsesOtherBalancer = true,
                OtherBalancer = request.OtherBalancer,
            }
            : plan with
            {
                Certificate = CertificateFor(plan),
                Acme = plan.ProxyEndsTls ? null : AcmeFor(plan.PublicUrl.IdnHost),
                FloatingAddress = Floating,
            };
    }

    /// <summary>A node in the foreground does not know under which host and port its HAProxy is published.</summary>
    private MachinePlan InForeground(MachinePlan plan, Uri? url)
    {
        var port = request.Port ?? MachinePlan.ForegroundPort;
        var ports = plan.Ports;
        if (IsAlone)
        {
            var free = InnerPorts.Free(current is null ? null : InnerPorts.Of(current), [port, request.HttpPort ?? 0, ports.Database]);
            ports = free with { Database = request.DatabasePort ?? free.Database };
        }
        return plan with
        {
            Ports = ports,
            PublicUrl = url ?? new($"http://{HostName.InUrl(plan.Address)}:{port}"),
            HasPublicUrl = url is not null,
            OwnPort = port,
            RedirectPort = request.HttpPort,
            Proxies = request.Proxies ?? [],
            ProxyEndsTls = request is { Proxies.Count: > 0, Certificate: null, Email: null },
        };
    }

    private RingSettings Shared => field ??= current is null ? RingSettings.Empty : RingSettingsFile.Of(current);

    /// <summary>A new public address is also the new name of the ring's certificate.</summary>
    private AcmeSettings? AcmeFor(string name)
    {
        var known = AcmeSettings.In(Shared);
        var asks = request is not { Email: null, PublicUrl: null };
        return asks && (request.Email ?? known?.Email) is { } email
            ? new(name, email, request.AcmeServer ?? known?.Server ?? AcmeSettings.LetsEncrypt)
            : null;
    }

    private PublicCertificate? CertificateFor(MachinePlan plan)
    {
        if (request.Certificate is not null || request.Email is not null)
            return request.Certificate ?? AutomaticCertificate.Files;
        var remembered = Installation.IsForeground ? null : PublicCertificate.Remembered;
        return !plan.IsHttps ? null : remembered ?? (RingCertificate.IsUsed(Shared) ? AutomaticCertificate.Files : null);
    }

    private static bool IsUsed(OtherBalancer balancer, NodeSettings settings) =>
        settings.Web.TrustedProxies.SequenceEqual(balancer.Proxies)
        && (
            balancer.TargetGroup is { } arn
                ? settings.LoadBalancer.Elb.TargetGroupArn == arn
                : settings.LoadBalancer.Kind == NoLoadBalancer.Kind
        );

    private async Task<ServerBinaries> ServerAsync(Engine? engine, CancellationToken cancel)
    {
        if (request.Engine is { } wanted && wanted != engine)
            throw new SettingsException($"This ring runs on {engine}. A {wanted} server cannot replicate with it. Leave --engine out.");
        return await ServerPrograms.InstalledAsync(engine, cancel)
            ?? throw new SettingsException(
                engine == Engine.MySQL
                    ? "This ring needs MySQL 8.4 or later, which is not installed. Install its server, then run the command again."
                    : "This ring needs MariaDB 10.11 or later, which is not installed. Run: apt-get install mariadb-server-core"
            );
    }
}
