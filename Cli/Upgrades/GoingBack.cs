using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Connect.Node.Ring;

namespace Connect.Cli.Upgrades;

/// <summary>Keeps <c>connect upgrade</c> from installing a release below the <see cref="NeededRelease"/> of a ring.</summary>
internal static class GoingBack
{
    /// <summary>Why the release must not be installed; null if nothing is known against it.</summary>
    /// <param name="programs">As in <see cref="INodeInstaller.ProgramsOf"/>.</param>
    public static string? Obstacle(Release release, string? programs, IReadOnlyList<UpgradeReport> nodes) =>
        NeededRelease.Of(nodes.Select(node => node.Needs))?.Refusal(release.Version, StepIn(programs));

    /// <summary>Counts the steps among the resources of the programs, without running them. Null if they cannot be read.</summary>
    private static int? StepIn(string? programs)
    {
        if (programs is null)
            return null;
        try
        {
            using var file = new PEReader(File.OpenRead(Path.Combine(programs, "Connect.Node.dll")));
            var metadata = file.GetMetadataReader();
            return metadata
                .ManifestResources.Select(resource => metadata.GetString(metadata.GetManifestResource(resource).Name))
                .Count(name => name.StartsWith("Schema/", StringComparison.Ordinal));
        }
        catch (Exception e) when (e is IOException or BadImageFormatException or InvalidOperationException)
        {
            return null;
        }
    }
}
