using Connect.Cli.Daemons;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Cli.Backup;

/// <summary>Chooses the node whose database server a backup reads.</summary>
internal static class BackupSource
{
    /// <summary>A node that lacks posts of more seconds would give an outdated backup, which could replace good ones.</summary>
    private const int MaxLagSeconds = 60;

    /// <summary>The first node that has the board's current data, according to its own daemon.</summary>
    /// <exception cref="BackupException">There is none.</exception>
    public static async Task<NodeSettings> ChooseAsync(IEnumerable<NodeSettings> nodes, CancellationToken cancel)
    {
        var reasons = new List<string>();
        foreach (var node in nodes)
        {
            if (await WhyNotAsync(node, cancel) is not { } reason)
                return node;
            reasons.Add($"{node.Name}: {reason.TrimEnd('.')}.");
        }
        throw new BackupException(
            $"No backup was taken, because the data may be incomplete. {string.Join(' ', reasons)} "
                + "Repair the node (see status), use another node, or take the backup anyway with --force."
        );
    }

    /// <exception cref="SettingsException">The node's key file cannot be read.</exception>
    public static DaemonClient DaemonOf(NodeSettings node) =>
        new(node.Daemon.Url, ClusterKeys.Load(node.Resolve(node.KeyFile)).ApiToken, node.Tls.Ca is { Length: > 0 } ca ? ca : null);

    /// <summary>Why the node may lack data; null if it has all.</summary>
    public static async Task<string?> WhyNotAsync(NodeSettings node, CancellationToken cancel)
    {
        try
        {
            var daemon = DaemonOf(node);
            return (await daemon.GetAsync("/v1/status", cancel)).Read<RingReport>().Nodes.FirstOrDefault(n => n.Name == node.Name) switch
            {
                null => "it is not in the ring",
                { State: not (NodeState.Alive or NodeState.Maintenance) } own => $"it is {own.State.Word()} ({own.Why})",
                { LagSeconds: > MaxLagSeconds } own => $"it is {own.LagSeconds:0} s behind",
                _ => null,
            };
        }
        catch (Exception e) when (e is DaemonUnreachableException or DaemonRefusedException)
        {
            return e.Message;
        }
    }
}
