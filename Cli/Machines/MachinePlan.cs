using System.Net;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Machines;

/// <summary>What this machine's node is, or will be.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="Address">The name or address at which the other machines reach this one.</param>
/// <param name="PublicUrl">The address that users type, as far as it is known (<see cref="HasPublicUrl"/>).</param>
/// <param name="Server">The programs of the database server.</param>
internal sealed record MachinePlan(string Name, string Address, Uri PublicUrl, ServerBinaries Server)
{
    public const int UsualDatabasePort = 3306;

    public const int DaemonPort = 7081;

    public const int BoardPort = 8081;

    /// <summary>The port at which the members' load balancers reach this machine's board, with TLS.</summary>
    public const int BoardTlsPort = 8444;

    /// <summary>The port that redirects to HTTPS.</summary>
    public const int HttpPort = 80;

    /// <summary>The default of <c>run --port</c>.</summary>
    public const int ForegroundPort = 8080;

    /// <summary>The address on which the node's programs listen.</summary>
    public IPAddress Listen { get; init; } = IPAddress.Loopback;

    /// <summary>Where the node's programs reach each other.</summary>
    public string LocalHost => NodeSettings.LocalOf(Listen);

    public bool ListensAtAddress => Listen.ToString() == Address;

    public InnerPorts Ports { get; init; } = InnerPorts.Usual;

    /// <summary>The port of the node's database server. It can differ between machines.</summary>
    public int DatabasePort
    {
        get => Ports.Database;
        init => Ports = Ports with { Database = value };
    }

    /// <summary>The TCP ports that the other machines use.</summary>
    public IReadOnlyList<int> MemberPorts =>
        UsesOtherBalancer ? [Ports.Database, Ports.Daemon, Ports.Board] : [Ports.Database, Ports.Daemon, Ports.Board, Ports.BoardTls];

    /// <summary>False if the board uses the host and port of each request, because nobody has named its address.</summary>
    public bool HasPublicUrl { get; init; } = true;

    /// <summary>The public URL that a node in the foreground gets from its ring now. It is the default at later starts.</summary>
    public string? InheritedUrl { get; init; }

    /// <summary>The port at which the HAProxy of a node in the foreground answers users; null for any other node.</summary>
    public int? OwnPort { get; init; }

    /// <summary>The port at which it redirects to HTTPS; null if there is none.</summary>
    public int? RedirectPort { get; init; } = HttpPort;

    /// <summary>The networks of the proxies in front of the node's HAProxy, if it runs in the foreground.</summary>
    public IReadOnlyList<string> Proxies { get; init; } = [];

    /// <summary>Those proxies have the certificate, and the node's HAProxy serves plain HTTP.</summary>
    public bool ProxyEndsTls { get; init; }

    /// <summary>Users come through a load balancer elsewhere. The machine then has no HAProxy, no public port and no public
    /// certificate.</summary>
    public bool UsesOtherBalancer { get; init; }

    /// <summary>That load balancer, for the settings of a new node; null if it has its own HAProxy.</summary>
    public OtherBalancer? OtherBalancer { get; init; }

    /// <summary>The address that moves between the machines; null if this machine does not take part.</summary>
    public IPAddress? FloatingAddress { get; init; }

    /// <summary>The services with a process, in the order of their start.</summary>
    public IReadOnlyList<string> Programs =>
        [
            .. Services.Programs.Where(service => !UsesOtherBalancer || service != Installation.BalancerService),
            .. FloatingAddress is null ? [] : new[] { Installation.FloatingAddressService },
        ];

    /// <summary>The ring's name.</summary>
    public string Cluster { get; init; } = "connect";

    /// <summary>The value of the setting <c>zone</c>.</summary>
    public string Zone { get; init; } = ZoneName.Default;

    public MinorityPolicy Minority { get; init; }

    /// <summary>The value of <c>database:secondSource</c> for a new node.</summary>
    public bool SecondSource { get; init; }

    /// <summary>The certificate for <see cref="PublicUrl"/>; null without HTTPS.</summary>
    public PublicCertificate? Certificate { get; init; }

    /// <summary>The ring gets <see cref="Certificate"/> by itself.</summary>
    public bool HasAutomaticCertificate => Certificate == AutomaticCertificate.Files;

    /// <summary>Where the ring shall get it from now on; null if the operator asks for no change.</summary>
    public AcmeSettings? Acme { get; init; }

    /// <summary>The machine is not a node yet.</summary>
    public bool IsNew { get; init; }

    /// <summary>The ring does not exist yet, and this node creates it.</summary>
    public bool IsFounder { get; init; }

    /// <summary>The address from which the node moves to <see cref="Address"/>; null if it stays.</summary>
    public string? FormerAddress { get; init; }

    /// <summary>The node gets another <see cref="Address"/> or another <see cref="Listen"/>.</summary>
    public bool Moves { get; init; }

    /// <summary>What may be a mistake of the operator, but is no reason to refuse.</summary>
    public IReadOnlyList<string> Doubts { get; init; } = [];

    /// <summary>The daemons through which the node finds its ring and, if it has none, gets the data. Empty if it needs no new
    /// ones.</summary>
    public IReadOnlyList<string> Donors { get; init; } = [];

    /// <summary>The addresses of the other members, as far as this machine knows them.</summary>
    public IReadOnlyList<string> OtherMachines { get; init; } = [];

    /// <summary>Whether users come with TLS, and no proxy in front of the node's HAProxy ends it.</summary>
    public bool IsHttps => PublicUrl.Scheme == Uri.UriSchemeHttps && !ProxyEndsTls;

    /// <summary><see cref="PublicUrl"/> without a slash at the end.</summary>
    public string Board => PublicUrl.GetLeftPart(UriPartial.Authority);

    /// <summary>The port at which the node's HAProxy serves the board.</summary>
    public int BalancerPort => OwnPort ?? PublicUrl.Port;

    /// <summary>The value of the setting <c>web:balancerUrl</c>.</summary>
    public string BalancerUrl =>
        UsesOtherBalancer || (OwnPort is null && ListensAtAddress)
            ? ""
            : $"{(IsHttps ? "https" : "http")}://{HostName.InUrl(LocalHost)}:{BalancerPort}";

    /// <summary>The TCP ports that users use.</summary>
    public IReadOnlyList<int> PublicPorts =>
        this switch
        {
            { UsesOtherBalancer: true } => [],
            { IsHttps: true, RedirectPort: { } redirect } => [redirect, BalancerPort],
            _ => [BalancerPort],
        };

    /// <summary>The TCP ports that users use with this public address.</summary>
    public static IReadOnlyList<int> PortsOf(Uri publicUrl) =>
        publicUrl.Scheme == Uri.UriSchemeHttps ? [HttpPort, publicUrl.Port] : [publicUrl.Port];

    /// <summary>The address of the daemon on a machine.</summary>
    public static string DaemonAt(string host) => $"https://{HostName.InUrl(host)}:{DaemonPort}";
}
