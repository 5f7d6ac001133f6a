using System.Reflection;
using Connect.Cli.Local;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.Cli.Machines;

/// <summary>The checks of <c>connect upgrade</c> for a node whose image or programs were changed while it was stopped. This release
/// cannot know what later ones restrict, so it refuses every kind of restriction that it does not know.</summary>
internal static class ReleaseGuard
{
    /// <summary>The server's first answers can be too slow on a busy machine.</summary>
    private const int Attempts = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private static readonly HashSet<string?> KnownKinds =
    [
        .. typeof(RestrictionKind).GetFields(BindingFlags.Public | BindingFlags.Static).Select(kind => kind.GetValue(null) as string),
    ];

    /// <summary>Before anything is changed: reads the note of the last daemon, and asks the members that answer. They know what was
    /// restricted while this node was stopped.</summary>
    /// <exception cref="SettingsException">This release must not open the data.</exception>
    public static async Task RequireAsync(CancellationToken cancel)
    {
        ForegroundRestore.RequireFinished();
        if (!InstalledNode.Exists)
            return;
        var node = NodeSettings.Load(Installation.SettingsFile);
        DamagedState.Review(Installation.StateFolder);
        Require(node, [], await MembersAsync(node, cancel));
    }

    /// <summary>Between the starts of the database server and the daemon: reads the rows, because a crash leaves an outdated note.
    /// A new node knows its members only now.</summary>
    /// <inheritdoc cref="RequireAsync" path="/exception"/>
    public static async Task RequireRowsAsync(bool isNew, CancellationToken cancel)
    {
        ForegroundRestore.RequireFinished();
        var node = NodeSettings.Load(Installation.SettingsFile);
        Require(node, await StoredKindsAsync(node, cancel), isNew ? await MembersAsync(node, cancel) : []);
    }

    /// <param name="version">Of this release.</param>
    /// <param name="noted">As in <see cref="RestrictionNote"/>.</param>
    /// <param name="stored">The kinds in the own database server.</param>
    /// <returns>Null if this release can run.</returns>
    internal static string? Refusal(
        string version,
        IReadOnlyDictionary<string, int> noted,
        IEnumerable<string> stored,
        IReadOnlyList<UpgradeReport> members
    )
    {
        var unknown = stored.Concat(members.SelectMany(member => member.Restrictions ?? [])).Where(kind => !KnownKinds.Contains(kind));
        var later = noted.Where(kind => kind.Value > BoardSchema.Steps.Count).Select(kind => kind.Key);
        if (later.Union(unknown).ToList() is { Count: > 0 } kinds)
            return $"This release ({version}) does not enforce these restrictions, which the board has used: {string.Join(", ", kinds)}. "
                + "People could read what is hidden from them. Start the later image or programs again.";
        return members.FirstOrDefault(member => !ReleaseVersion.AreNeighbors(member.Version, version)) is { } far
            ? $"This release ({version}) cannot run in one ring with {far.Version} on {far.Name}. "
                + "Give all nodes a version of each series between them first."
            : null;
    }

    private static void Require(NodeSettings node, IReadOnlyList<string> stored, UpgradeReport[] members)
    {
        if (Refusal(ReleaseVersion.Current, RestrictionNote.Of(node).Current ?? [], stored, members) is { } refusal)
            throw new SettingsException($"{node.Name} was not started. {refusal}");
    }

    private static async Task<IReadOnlyList<string>> StoredKindsAsync(NodeSettings node, CancellationToken cancel)
    {
        const string Service = Installation.DatabaseService;
        var accepts = false;
        // The set-up reports a server that does not start.
        async Task<bool> IsDecidedAsync(CancellationToken stop)
        {
            accepts = await ServerGreeting.AcceptsAsync(node.LocalHost, node.Database.Port, stop);
            return accepts || !await Services.IsActiveAsync(Service, stop) || await Services.RestartsAsync(Service, stop) > 0;
        }

        await Eventually.TrueAsync(IsDecidedAsync, Services.Deadline, Pause, cancel);
        for (var attempt = 0; accepts && attempt < Attempts; attempt++)
        {
            if (await RestrictionReader.KindsAsync(node, RingSettings.Empty, cancel) is { } kinds)
                return kinds;
        }
        return [];
    }

    private static async Task<UpgradeReport[]> MembersAsync(NodeSettings node, CancellationToken cancel)
    {
        var saved = new MembershipStore(Installation.StateFolder).Load(out _).Where(member => member.Liveness != Liveness.Left);
        // The node's own entry can have its former address.
        var others = saved.Where(member => member.Facts.Name != node.Name).Select(member => member.Facts.DaemonUrl);
        var daemons = others.Union(node.Daemon.Join).Where(url => url != node.Daemon.Url);
        return [.. (await Task.WhenAll(daemons.Select(AskAsync))).OfType<UpgradeReport>()];

        async Task<UpgradeReport?> AskAsync(string url)
        {
            try
            {
                var daemon = new DaemonClient(url, ClusterKeys.Load(node.Resolve(node.KeyFile)).ApiToken, node.Tls.Ca);
                return (await daemon.GetAsync("/v1/upgrade?restrictions=true", cancel)).Read<UpgradeReport>();
            }
            catch (Exception e) when (e is DaemonUnreachableException or DaemonRefusedException)
            {
                return null; // all nodes can start at once
            }
        }
    }
}
