using System.Net.Security;
using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Health;

namespace Connect.RingDaemon.Api;

/// <summary>Explains why a member whose daemon runs gives this node no report. It blames the network only if gossip and a new connection
/// disagree about that member.</summary>
internal static class MissingReport
{
    /// <param name="me">The node that has asked.</param>
    /// <param name="url">The address of the member's daemon.</param>
    /// <param name="isAlive">Whether gossip hears the member.</param>
    /// <param name="trust">Verifies certificates of https addresses.</param>
    /// <returns>Null if nothing shows that its daemon runs.</returns>
    public static async Task<RingProblem?> ExplainAsync(
        string member,
        string me,
        string url,
        bool isAlive,
        SslClientAuthenticationOptions trust,
        TimeProvider time
    )
    {
        // A frozen daemon accepts connections too. So one that gossip does not hear must answer a request.
        var daemon = isAlive ? await SilentMember.PortAsync(url, time) : await SilentMember.LiveAsync(url, trust, time);
        return (isAlive, daemon) switch
        {
            (true, Finding.Up) => new(
                member,
                ProblemKind.NoAnswer,
                $"its daemon runs, but gives {me} no report. It may be starting or overloaded",
                $"if this lasts, check the load and the certificate of {member}, and the MTU between {member} and {me}"
            ),
            (true, Finding.Silent) or (false, Finding.Up) => BrokenLinkCheck.Problem(
                member,
                me,
                $"its daemon runs, so the network between {me} and {member} is probably broken or slow",
                losesLargePackets: false
            ),
            _ => null,
        };
    }
}
