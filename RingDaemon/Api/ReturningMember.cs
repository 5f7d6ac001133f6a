using System.Net.Sockets;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Api;

/// <summary>Finds out whether an unreachable member is only starting. Gossip does not know that: a daemon begins it after its database
/// server has started, which can take minutes after a crash.</summary>
public sealed class ReturningMember(IMembership membership, MemberClient members, NodeSettings settings)
{
    /// <summary>From the network of a booting machine to its daemon. It is shorter than the command line waits.</summary>
    public static readonly TimeSpan BootTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>How long it waits for one answer of the member's daemon or machine.</summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Asks the member's daemon. While only its machine answers, it asks again, for <see cref="BootTime"/>.</summary>
    /// <param name="waits">False to ask only once.</param>
    /// <returns>Why the member would return; null if nothing shows that, or if it is no unreachable member.</returns>
    public async Task<string?> FindAsync(string name, bool waits, CancellationToken cancel)
    {
        var began = settings.Clock.GetTimestamp();
        while (membership.Current.Find(name) is { Liveness: Liveness.Unreachable, Facts.DaemonUrl: var daemon })
        {
            // Another node can have its address now.
            if (await members.GetAsync<NodeReport>(daemon, "/v1/node?position=false", CallTimeout, cancel) is { } node)
                return node.Name == name && node.State != NodeState.Left
                    ? $"{name} is not dead: its daemon answers{(node.Why.Length > 0 ? $" ({node.Why})" : "")}. It would return by itself. "
                        + "Wait until it is in the ring and use leave, or shut it down first."
                    : null;
            if (!waits || settings.Clock.GetElapsedTime(began) > BootTime || !await MachineAnswersAsync(new(daemon), cancel))
                return null;
            await Task.Delay(Pause, settings.Clock, cancel);
        }
        return null;
    }

    /// <summary>A machine that runs refuses connections to a closed port. That says nothing about a node on this machine.</summary>
    private async Task<bool> MachineAnswersAsync(Uri daemon, CancellationToken cancel)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(daemon.IdnHost, daemon.Port, cancel).AsTask().WaitAsync(CallTimeout, cancel);
            return true;
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            return e is SocketException { SocketErrorCode: SocketError.ConnectionRefused } && !daemon.IsLoopback;
        }
    }
}
