using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.Cli.Upgrades;

/// <summary>Finds the release to install, and checks it for all nodes. It changes nothing.</summary>
/// <param name="source">Where releases are published; null if the operator has named no such place.</param>
internal sealed class ReleaseChoice(INodeInstaller installer, IReleaseSource? source, IRingProgress progress)
{
    /// <summary>How many releases are tried. Anyone who can write to the source can add unsigned ones.</summary>
    private const int MaxCandidates = 5;

    /// <param name="named">The release that the operator has named; null for that of an interrupted upgrade, or else the newest.</param>
    /// <param name="journal">The newest journal of all nodes.</param>
    /// <param name="nodes">The nodes that answer.</param>
    /// <returns>Null if there is no new release.</returns>
    /// <exception cref="UpgradeException">The release cannot be installed.</exception>
    public async Task<Release?> FindAsync(
        Release? named,
        UpgradeJournal journal,
        IReadOnlyList<UpgradeReport> nodes,
        CancellationToken cancel
    )
    {
        if (named is null && journal.Version is null)
            return source is null ? null : await NewestAsync(source, journal, nodes, cancel);
        // All nodes got the files before the interrupted upgrade began.
        var release = named ?? new(journal.Version!);
        if (named is { Folder: null, Programs: null } && source is not null && (await source.VersionsAsync(cancel)).Contains(named.Version))
            release = await source.FetchAsync(named.Version, cancel);
        return await ObstaclesAsync(release, nodes, cancel) is { Count: > 0 } obstacles ? throw Refusal(release, obstacles) : release;
    }

    /// <summary>A version that was rolled back, or that an operator has left, is not installed again.</summary>
    private async Task<Release?> NewestAsync(
        IReleaseSource published,
        UpgradeJournal journal,
        IReadOnlyList<UpgradeReport> nodes,
        CancellationToken cancel
    )
    {
        var known = nodes.Select(node => node.Version).Append(journal.Newest).Max(ReleaseVersion.Order)!;
        var candidates = (await published.VersionsAsync(cancel))
            .Where(version => ReleaseVersion.Order.Compare(version, known) > 0)
            .OrderByDescending(version => nodes.All(node => ReleaseVersion.AreNeighbors(node.Version, version)))
            .ThenByDescending(version => version, ReleaseVersion.Order);
        UpgradeException? first = null;
        foreach (var version in candidates.Take(MaxCandidates))
        {
            var release = await published.FetchAsync(version, cancel);
            if (await ObstaclesAsync(release, nodes, cancel) is not { Count: > 0 } obstacles)
                return release;
            progress.Doing($"Skipping {version}: {obstacles[0]}");
            first ??= Refusal(release, obstacles);
        }
        return first is null ? null : throw first;
    }

    private async Task<List<string>> ObstaclesAsync(Release release, IReadOnlyList<UpgradeReport> nodes, CancellationToken cancel)
    {
        List<string?> found = [GoingBack.Obstacle(release, installer.ProgramsOf(release), nodes)];
        foreach (var node in nodes.Where(node => node.Version != release.Version))
            found.Add(
                ReleaseVersion.AreNeighbors(node.Version, release.Version)
                    ? await installer.ObstacleAsync(node, release, cancel)
                    : $"It cannot run in one ring with {node.Version}. Install a version of each series between them first."
            );
        return [.. found.OfType<string>().Distinct()];
    }

    private static UpgradeException Refusal(Release release, List<string> obstacles) =>
        new($"{release.Version} cannot be installed. Nothing was changed.\n- {string.Join("\n- ", obstacles)}");
}
