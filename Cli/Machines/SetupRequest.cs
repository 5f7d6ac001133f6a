using System.Net;
using Connect.Node.Settings;

namespace Connect.Cli.Machines;

/// <summary>The options of <c>init</c>, <c>join HOST</c> and <c>run</c>. Null means the current value, or the default on a new
/// machine. Each start of <c>run</c> has all its options, so there null means the default, except for address and database port.</summary>
/// <param name="Address">The name or address at which the other machines reach this one (<see cref="HostName.Parse"/>).</param>
/// <param name="PublicUrl">The address that users type.</param>
/// <param name="Certificate">The certificate for <paramref name="PublicUrl"/>.</param>
/// <param name="Engine">The database server.</param>
/// <param name="DryRun">Only checks, and lists what would be done.</param>
/// <param name="Wait">The longest wait until the node gets traffic; zero for no wait.</param>
internal sealed record SetupRequest(
    string? Address,
    Uri? PublicUrl,
    PublicCertificate? Certificate,
    Engine? Engine,
    bool DryRun,
    TimeSpan Wait
)
{
    /// <summary>The address on which the node's programs listen.</summary>
    public IPAddress? Listen { get; init; }

    /// <summary>The port at which the HAProxy of a node in the foreground answers users. That of the public URL can differ.</summary>
    public int? Port { get; init; }

    /// <summary>The port at which it redirects to HTTPS and answers a certificate authority.</summary>
    public int? HttpPort { get; init; }

    /// <summary>The longest wait for the caches of resolvers before the HAProxy of a node in the foreground stops.</summary>
    public TimeSpan StopWait { get; init; }

    /// <summary>The node has no peers, so it needs no address, and its programs use free ports on loopback.</summary>
    public bool IsAlone { get; init; }

    /// <summary>The networks of the proxies in front of the node's own HAProxy.</summary>
    public IReadOnlyList<string>? Proxies { get; init; }

    /// <summary>The value of the setting <c>zone</c>.</summary>
    public string? Zone { get; init; }

    /// <summary>The load balancer that a new node uses instead of its own HAProxy.</summary>
    public OtherBalancer? OtherBalancer { get; init; }

    /// <summary>The operator's address for a certificate authority, from which the ring then gets its certificate.</summary>
    public string? Email { get; init; }

    /// <summary>The ACME directory of that authority.</summary>
    public string? AcmeServer { get; init; }

    /// <summary>The port of a new node's database server, for a machine on which another server has the usual one.</summary>
    public int? DatabasePort { get; init; }

    /// <summary>Where other machines of the ring are now, if they have new addresses; empty if the node knows where they are.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>The address that moves between the machines; <see cref="IPAddress.None"/> to stop using one.</summary>
    public IPAddress? FloatingAddress { get; init; }
}

/// <summary>A load balancer that does not run on the ring's machines.</summary>
/// <param name="Proxies">The networks from which it connects.</param>
/// <param name="TargetGroup">The ARN of a target group of Elastic Load Balancing with the target type <c>ip</c>. Null for a load balancer
/// that the daemons do not control: it relies on its health checks.</param>
internal sealed record OtherBalancer(IReadOnlyList<string> Proxies, string? TargetGroup);
