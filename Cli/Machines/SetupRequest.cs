using System.Net;
using Connect.Node.Settings;

namespace Connect.Cli.Machines;

/// <summary>The options of <c>init</c> and <c>join HOST</c>. Null means the current value, or the default on a new machine.</summary>
/// <param name="Address">The address at which the other machines reach this one.</param>
/// <param name="PublicUrl">The address that users type.</param>
/// <param name="Certificate">The certificate for <paramref name="PublicUrl"/>.</param>
/// <param name="Engine">The database server.</param>
/// <param name="DryRun">Only checks, and lists what would be done.</param>
/// <param name="Wait">The longest wait until the node gets traffic; zero for no wait.</param>
internal sealed record SetupRequest(
    IPAddress? Address,
    Uri? PublicUrl,
    PublicCertificate? Certificate,
    Engine? Engine,
    bool DryRun,
    TimeSpan Wait
)
{
    /// <summary>The load balancer on AWS that a new node uses instead of its own HAProxy.</summary>
    public TargetGroup? TargetGroup { get; init; }

    /// <summary>The address that moves between the machines; <see cref="IPAddress.None"/> to stop using one.</summary>
    public IPAddress? FloatingAddress { get; init; }
}

/// <summary>A target group of Elastic Load Balancing with the target type <c>ip</c>.</summary>
/// <param name="Arn">Its ARN.</param>
/// <param name="Proxies">The networks from which its load balancer connects.</param>
internal sealed record TargetGroup(string Arn, IReadOnlyList<string> Proxies);
