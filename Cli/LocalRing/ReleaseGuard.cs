using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.Cli.Local;

/// <summary>Keeps a node from starting with this release if it is too old for the data, or cannot run beside the other members. It runs
/// before the schema is changed. So an older <c>connect upgrade</c> fails at once with its message, and rolls back.</summary>
internal static class ReleaseGuard
{
    /// <summary>Only members that answer count, because all nodes can be stopped and then started with this release.</summary>
    /// <exception cref="SettingsException">This release must not start.</exception>
    public static async Task RequireAsync(NodeSettings node, CancellationToken cancel) => Require(node, await MembersAsync(node, cancel));

    /// <param name="members">Those that run.</param>
    /// <exception cref="SettingsException">This release must not start.</exception>
    public static void Require(NodeSettings node, IReadOnlyList<UpgradeReport> members)
    {
        if (Refusal(ReleaseVersion.Current, new NeededReleaseFile(node).Current, members) is { } refusal)
            throw new SettingsException($"{node.Name} was not started. {refusal}");
    }

    /// <param name="version">Of this release.</param>
    /// <param name="needed">What the node's last daemon has saved.</param>
    /// <returns>Null if this release can run.</returns>
    internal static string? Refusal(string version, NeededRelease? needed, IReadOnlyList<UpgradeReport> members)
    {
        if (NeededRelease.Of([needed, .. members.Select(member => member.Needs)])?.Refusal(version, BoardSchema.Steps.Count) is { } refusal)
            return refusal;
        if (members.FirstOrDefault(member => member.SchemaStep < BoardSchema.Floor) is { } old)
            return $"{Beside(old)} Upgrade the ring to {ReleaseVersion.OfFloor} first. Or stop all nodes, and then start each one with "
                + "this release (docs/operate/upgrades.md).";
        return members.FirstOrDefault(member => !ReleaseVersion.AreNeighbors(member.Version, version)) is { } far
            ? $"{Beside(far)} Give all nodes a version of each series between them first."
            : null;

        string Beside(UpgradeReport member) => $"This release ({version}) cannot run in one ring with {member.Version} on {member.Name}.";
    }

    private static async Task<UpgradeReport[]> MembersAsync(NodeSettings node, CancellationToken cancel)
    {
        var saved = new MembershipStore(node.Resolve(node.StateFolder)).Load(out _);
        // The node's own entry can have its former address.
        var others = saved.Where(member => member.Liveness != Liveness.Left && member.Facts.Name != node.Name);
        var daemons = (saved.IsEmpty ? node.Daemon.Join : others.Select(member => member.Facts.DaemonUrl)).Except([node.Daemon.Url]);
        return [.. (await Task.WhenAll(daemons.Select(AskAsync))).OfType<UpgradeReport>()];

        async Task<UpgradeReport?> AskAsync(string url)
        {
            try
            {
                var daemon = new DaemonClient(url, ClusterKeys.Load(node.Resolve(node.KeyFile)).ApiToken, node.Tls.Ca);
                return (await daemon.GetAsync("/v1/upgrade", cancel)).Read<UpgradeReport>();
            }
            catch (Exception e) when (e is DaemonUnreachableException or DaemonRefusedException)
            {
                return null;
            }
        }
    }
}
