using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Upgrades;

/// <summary>Replaces the programs of machines. Their daemons pass its requests on to <c>config/install-release</c>.</summary>
/// <param name="members">The ring.</param>
/// <param name="keys">The folder with this machine's keys for releases; null if this machine is not a node.</param>
internal sealed class MachineInstaller(UpgradeMembers members, string? keys) : INodeInstaller
{
    /// <summary>A machine ends a trial by itself after this many waits of the command: one for the start, one for the health of the ring,
    /// and one in reserve.</summary>
    private const int WaitsOfTrial = 3;

    /// <summary>The id of the last <c>install</c> of each node.</summary>
    private readonly Dictionary<string, string> _trials = [];

    public async Task<string?> ObstacleAsync(UpgradeReport node, Release release, CancellationToken cancel)
    {
        if (node.IsForeground)
            return $"{node.Name} is a node of connect run. Change its image or its programs first, and restart it "
                + "(docs/start/containers.md).";
        if (node.Installer is not { } installer)
            return $"{node.Name} was not installed from the package or the archive. Upgrade it by hand (docs/operate/upgrades.md).";
        if (ReleaseVersion.Order.Compare(release.Version, node.Version) < 0)
            return installer.Kept.Contains(release.Version)
                ? null
                : $"{node.Name} runs {node.Version}, and goes back only to its previous version. Install {release.Version} by hand.";
        if (release.FileFor(installer.Format) is not { } file)
            return installer.Kept.Contains(release.Version)
                ? null
                : $"{node.Name} needs {release.NameFor(installer.Format)}, which was not found. Name this file, or its folder with --from.";
        return installer.HasKeys
            ? await ReleaseSignature.FaultAsync(file, keys, cancel)
            : $"{node.Name} trusts no key for releases. Copy the public key of their publisher (release.pem) "
                + $"into {Installation.ReleaseKeysFolder} there.";
    }

    public async Task PrepareAsync(UpgradeReport node, Release release, CancellationToken cancel)
    {
        var request = new InstallerRequest(NewId(), "prepare", release.Version);
        if (ReleaseVersion.Order.Compare(release.Version, node.Version) > 0 && release.FileFor(node.Installer!.Format) is { } file)
        {
            await members.Daemon(node.Name).UploadAsync("/v1/upgrade/file", file, InstallerRequest.UploadTimeout, cancel);
            request = request with { Signature = await File.ReadAllBytesAsync(ReleaseSignature.FileOf(file), cancel) };
        }
        await AskAsync(node.Name, request, cancel);
        await members.UntilAsync(
            async () =>
                await ReportAsync(node.Name, cancel) switch
                {
                    { } report when report.Request != request.Id => NotStarted(node.Name),
                    { State: InstallerState.Prepared } => null,
                    { State: InstallerState.Refused } report => throw new UpgradeException($"{node.Name} refuses it: {report.Message}"),
                    _ => $"{node.Name} has not checked the release yet",
                },
            cancel
        );
    }

    public Task InstallAsync(string node, string version, CancellationToken cancel) =>
        AskAsync(node, new(_trials[node] = NewId(), "install", version, (int)members.Wait.TotalSeconds * WaitsOfTrial), cancel);

    public async Task<string?> FaultAsync(string node, CancellationToken cancel) =>
        await members.TryReportAsync(node, cancel)
            is { Installer: { State: InstallerState.Refused or InstallerState.Undone or InstallerState.Stuck } report }
        && report.Request == _trials[node]
            ? report.Message
            : null;

    public async Task<bool> IsOnTrialAsync(string node, CancellationToken cancel) =>
        (await members.TryReportAsync(node, cancel))?.Installer
            is null
                or { IsAsked: true }
                or { State: InstallerState.Working or InstallerState.Trial };

    public Task KeepAsync(string node, CancellationToken cancel) =>
        EndTrialAsync(node, "keep", report => report.State == InstallerState.Kept, members.Wait, cancel);

    /// <remarks>If the new daemon does not answer, this lasts until the machine ends the trial by itself.</remarks>
    public Task UndoAsync(string node, CancellationToken cancel) =>
        EndTrialAsync(node, "undo", report => report.State != InstallerState.Stuck, members.Wait * (WaitsOfTrial + 1), cancel);

    private Task EndTrialAsync(string node, string action, Func<InstallerReport, bool> isWanted, TimeSpan wait, CancellationToken cancel) =>
        members.UntilAsync(
            async () =>
            {
                var report = await ReportAsync(node, cancel);
                if (report is { IsAsked: false, State: not (InstallerState.Working or InstallerState.Trial) })
                    return isWanted(report) ? null : throw new UpgradeException(report.Message);
                if (report is { IsAsked: false, State: InstallerState.Trial })
                    await AskAsync(node, new(report.Request, action), cancel);
                return $"the installer of {node} has not finished. To see why, run there: journalctl -u connect-install";
            },
            cancel,
            wait
        );

    private async Task<InstallerReport> ReportAsync(string node, CancellationToken cancel) =>
        (await members.ReportAsync(node, cancel)).Installer ?? throw new DaemonUnreachableException($"{node} reports no installer.");

    private async Task AskAsync(string node, InstallerRequest request, CancellationToken cancel) =>
        await members.Daemon(node).PostAsync("/v1/upgrade/installer", DaemonJson.Write(request), cancel);

    private static string NotStarted(string node) => $"the installer of {node} has not started. To start it, run there: connect init";

    private static string NewId() => Guid.NewGuid().ToString("N");
}
