using System.Text.Json;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;

namespace Connect.Cli.Machines;

/// <summary>Finds out what can forbid a restart on this machine's node. It reads the daemon's files, because the daemon may hang.</summary>
internal static class SituationReader
{
    /// <summary>Far more than the members of a ring need.</summary>
    private const int MaxBytes = 1 << 20;

    /// <summary>A status waits for the members and programs that do not answer.</summary>
    private static readonly TimeSpan StatusTakes = TimeSpan.FromSeconds(15);

    /// <param name="settings">The node's settings.</param>
    /// <param name="vitals">The daemon's last answer; null if there was none.</param>
    /// <param name="ring">The result of <see cref="RingAsync"/>.</param>
    /// <exception cref="JsonException">A file is damaged.</exception>
    public static NodeSituation Read(NodeSettings settings, Vitals? vitals, RingReport? ring)
    {
        var state = settings.Resolve(settings.StateFolder);
        var data = settings.Database.DataFolder is { } folder ? settings.Resolve(folder) : null;
        return new()
        {
            IsInMaintenance = Content<OperatorRequests>(OperatorRequestStore.File) is { Maintenance: true } or { Leave: true },
            IsUpgrading = vitals is { IsUpgrading: true } || Content<UpgradeJournal>("upgrade.json") is { Version: not null },
            // A node notes its server when it has its first data.
            IsCopying = vitals is { IsCopying: true } || Has(ResyncFile.File) || !Has("server.json") || Installation.IsRestoring,
            HasLostRows = Has(RowLoss.File),
            HasDiskFault = DiskWatch.Fault(data, settings.Database.MinFreeBytes) is not null,
            Ring = ring,
        };

        bool Has(string file) => File.Exists(Path.Combine(state, file));

        // Not with a StateFile, which would rename a damaged file as root.
        T? Content<T>(string file)
            where T : class =>
            Has(file) ? JsonSerializer.Deserialize<T>(File.ReadAllText(Ordinary(Path.Combine(state, file))), DaemonJson.Options) : null;
    }

    /// <summary>The daemon's user can put anything into its folder. A pipe or a device has no length. The limits of
    /// <c>connect-watch.service</c> end a watcher that finds one later.</summary>
    /// <exception cref="IOException">It exists, but is not a small ordinary file.</exception>
    private static string Ordinary(string path) =>
        new FileInfo(path) is { Exists: false } or { LinkTarget: null, Length: > 0 and <= MaxBytes }
            ? path
            : throw new IOException($"{path} is empty, too large, or not an ordinary file.");

    /// <summary>The status of the ring; null if no daemon answers.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="fromOthers">Asks the other members, because the own daemon is silent.</param>
    /// <param name="cancel">Ends the call.</param>
    public static async Task<RingReport?> RingAsync(NodeSettings settings, bool fromOthers, CancellationToken cancel)
    {
        var ring = InstalledNode.Connect(TextWriter.Null);
        var members = new MembershipStore(settings.Resolve(settings.StateFolder));
        if (fromOthers)
            Ordinary(members.Path);
        var urls = fromOthers
            ? members
                .Load(out _)
                .Where(member => member.Name != settings.Name && member.Liveness != Liveness.Left)
                .Select(member => member.Facts.DaemonUrl)
            : ring.Urls;
        foreach (var url in urls)
        {
            try
            {
                return (await ring.Daemon(url).GetAsync("/v1/status", cancel, StatusTakes)).Read<RingReport>();
            }
            catch (Exception e) when (e is DaemonUnreachableException or DaemonRefusedException)
            {
                // The next one.
            }
        }
        return null;
    }
}
