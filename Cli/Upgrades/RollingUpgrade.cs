using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Ring;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Upgrades;

/// <summary>Goes around the ring and changes the version of one node at a time. At the first failure, all nodes go back
/// (docs/operate/upgrades.md).</summary>
internal sealed class RollingUpgrade(UpgradeMembers members, INodeInstaller installer, ReleaseChoice choice, IRingProgress progress)
{
    /// <summary>A ring that is not healthy at the start gets this long, because a busy node can miss a single check.</summary>
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(15);

    /// <summary>What the operator must do for this upgrade. Empty after a rollback.</summary>
    public IReadOnlyList<string> Notes { get; private set; } = [];

    private string Again => members.Commands.Verb("upgrade");

    /// <param name="named">The release; null to continue an interrupted upgrade, or to look for a new one.</param>
    /// <param name="dryRun">Only checks, and lists the steps.</param>
    /// <returns>It is not <see cref="OperatorAnswer.Done"/> after a failure and in a dry run.</returns>
    /// <exception cref="UpgradeException">A check failed, or the command was interrupted.</exception>
    public async Task<OperatorAnswer> RunAsync(Release? named, bool dryRun, CancellationToken cancel)
    {
        progress.Doing("Checking the ring and the release");
        var nodes = await members.ReportsAsync(cancel);
        var journal = NewestJournal(nodes);
        var goesBack = journal.Failure is not null && (named is null || named.Version == journal.Version);
        var release = goesBack ? null : await choice.FindAsync(named, journal, nodes, cancel);
        if (journal.Version is null)
        {
            if (release is null)
                return new(true, "There is no new release to install.", []);
            await RequireHealthAsync(HealthTimeout, cancel);
            if (nodes.Count < members.Names.Count)
                throw new UpgradeException("Not all daemons answer. Nothing was changed. Run the command again.");
            if (nodes.All(node => node.Version == release.Version))
                return new(true, $"All nodes already run {release.Version}.", []);
        }
        var steps = StepsOf(journal, release, nodes);
        // An interrupted upgrade can have changed the version of every node.
        UpgradeReport[] before =
        [
            .. nodes.Select(node => node with { Version = journal.Before.GetValueOrDefault(node.Name, node.Version) }),
        ];
        Notes = release is null ? [] : await UpgradeNotes.OfAsync(release, before, cancel);
        if (dryRun)
            return new(false, "All checks have passed. Nothing was changed.", steps);
        await using var lease = await UpgradeLease.TakeAsync(members, journal, cancel);
        try
        {
            var failure = release is null ? journal.Failure : await GoForwardAsync(lease, release);
            if (failure is null)
                return new(true, $"All nodes run {release!.Version}.", steps);
            Notes = [];
            return new(false, $"{failure}\n{await GoBackAsync(lease, failure)}", steps);
        }
        catch (OperationCanceledException e) when (lease.Held.IsCancellationRequested)
        {
            var isOpen = lease.Journal.Version is not null;
            throw new UpgradeException(lease.Loss ?? $"Interrupted. {(isOpen ? $"To continue, run: {Again}" : "Nothing was changed.")}", e);
        }
    }

    /// <exception cref="UpgradeException">Another command holds the lease.</exception>
    public static UpgradeJournal NewestJournal(IReadOnlyList<UpgradeReport> nodes) =>
        nodes.Select(node => node.HeldBy).FirstOrDefault(name => name is not null) is { } holder
            ? throw new UpgradeException(
                $"An upgrade by {holder} is running. If it was killed, try again in {LeaseRequest.Lifetime.TotalSeconds:0} s."
            )
            : nodes.Select(node => node.Journal).MaxBy(journal => journal.Serial) ?? new();

    /// <returns>Why a node has failed; null if all nodes run the release.</returns>
    private async Task<string?> GoForwardAsync(UpgradeLease lease, Release release)
    {
        var cancel = lease.Held;
        if (lease.Journal.Version is not null)
        {
            await RestoreOrExplainAsync(lease);
            await RequireHealthAsync(members.Wait, cancel);
        }
        var nodes = await Task.WhenAll(members.Names.Select(name => members.ReportAsync(name, cancel)));
        var outdated = Array.FindAll(nodes, node => node.Version != release.Version);
        foreach (var node in outdated)
            await PrepareAsync(node, release, cancel);
        // An archive is unpacked only now.
        if (GoingBack.Obstacle(release, installer.ProgramsOf(release), nodes) is { } obstacle)
            throw new UpgradeException($"{release.Version} was not installed. {obstacle}");
        var before = lease.Journal.Version == release.Version ? lease.Journal.Before : nodes.ToDictionary(n => n.Name, n => n.Version);
        var newest = before.Values.Concat([release.Version, lease.Journal.Newest]).Max(ReleaseVersion.Order)!;
        var journal = new UpgradeJournal
        {
            Version = release.Version,
            Before = before,
            Newest = newest,
        };
        await lease.SaveAsync(journal, (members.Names[0], $"the ring begins to install {release.Version}"));
        foreach (var node in outdated)
        {
            try
            {
                await NodeOf(node.Name, lease).RunAsync(node.Version, release.Version);
            }
            catch (Exception e) when (IsFailure(e))
            {
                return $"{release.Version} failed on {node.Name}: {e.Message}";
            }
        }
        await EndAsync(lease, $"all nodes run {release.Version}");
        return null;
    }

    private async Task PrepareAsync(UpgradeReport node, Release release, CancellationToken cancel)
    {
        progress.Doing($"Preparing {release.Version} on {node.Name}");
        try
        {
            await installer.PrepareAsync(node, release, cancel);
        }
        catch (Exception e) when (IsFailure(e))
        {
            throw new UpgradeException($"{release.Version} was not installed: {e.Message}", e);
        }
    }

    /// <returns>The result as text.</returns>
    private async Task<string> GoBackAsync(UpgradeLease lease, string failure)
    {
        await lease.SaveAsync(lease.Journal with { Failure = failure });
        try
        {
            await RestoreAsync(lease);
            foreach (var name in members.Names.Reverse().Where(lease.Journal.Before.ContainsKey))
            {
                var (running, before) = ((await members.ReportAsync(name, lease.Held)).Version, lease.Journal.Before[name]);
                if (running != before)
                    await NodeOf(name, lease).RunAsync(running, before);
            }
        }
        catch (Exception e) when (IsFailure(e))
        {
            return $"The rollback has stopped: {e.Message}\nFix what {members.Commands.Verb("status")} shows. Then run: {Again}";
        }
        await EndAsync(lease, $"rolled back, because {failure}");
        return "The upgrade was rolled back. All nodes run their previous version.";
    }

    private Task RestoreAsync(UpgradeLease lease) =>
        lease.Journal.Node is { } name && members.Names.Contains(name) ? NodeOf(name, lease).RestoreAsync() : Task.CompletedTask;

    private async Task RestoreOrExplainAsync(UpgradeLease lease)
    {
        try
        {
            await RestoreAsync(lease);
        }
        catch (UpgradeException e)
        {
            throw new UpgradeException(
                $"{lease.Journal.Node} could not be put back into service: {e.Message}\n"
                    + $"Fix what {members.Commands.Verb("status")} shows. Then run: {Again}",
                e
            );
        }
    }

    private async Task EndAsync(UpgradeLease lease, string note) =>
        await lease.SaveAsync(new() { Newest = lease.Journal.Newest }, (members.Names[0], note));

    private async Task RequireHealthAsync(TimeSpan wait, CancellationToken cancel)
    {
        try
        {
            await members.UntilAsync(async () => ServiceRules.WholeRing(await members.StatusesAsync(cancel)), cancel, wait);
        }
        catch (UpgradeException e)
        {
            throw new UpgradeException(
                $"All nodes must serve before an upgrade, but {e.Message}. See {members.Commands.Verb("status")}",
                e
            );
        }
    }

    private NodeUpgrade NodeOf(string name, UpgradeLease lease) => new(name, members, installer, lease, progress);

    /// <param name="release">Null if an interrupted rollback is finished.</param>
    private List<string> StepsOf(UpgradeJournal journal, Release? release, IReadOnlyList<UpgradeReport> nodes)
    {
        List<string> steps = journal.Node is { } left ? [$"{left}: undo the interrupted step, and put it back into service"] : [];
        var drain = members.Names.Count == 1 ? "the board is down meanwhile, because there is no other node" : "drained meanwhile";
        foreach (var node in nodes)
        {
            var wanted = release?.Version ?? journal.Before.GetValueOrDefault(node.Name, node.Version);
            if (node.Version != wanted)
                steps.Add($"{node.Name}: from {node.Version} to {wanted} ({drain})");
        }
        return steps;
    }

    private static bool IsFailure(Exception e) =>
        e is UpgradeException or DaemonUnreachableException or DaemonRefusedException or LocalRingException or ToolException or IOException;
}
