using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Connect.Node.Ring;
using Connect.Node.Tables;

namespace Connect.Cli.Upgrades;

/// <summary>Keeps a ring from going back to a release that would show what the board hides.</summary>
internal static class RestrictionCheck
{
    /// <summary>The last release without <see cref="CoreTables.Restriction"/>.</summary>
    private const string LastWithoutStep = "0.1.1098";

    /// <summary>Why the release must not be installed; null if nothing is known against it. <see cref="NodeUpgrade"/> asks the running
    /// release again before it gets traffic, because packages can have numbers of their own.</summary>
    /// <param name="programs">As in <see cref="INodeInstaller.ProgramsOf"/>.</param>
    public static string? Obstacle(Release release, string? programs, IReadOnlyList<UpgradeReport> nodes) =>
        Loss(nodes) is { } loss && !(HasStep(programs) ?? !IsEarlier(release.Version, nodes))
            ? $"It {loss}. People could read what is hidden from them. Choose a later release."
            : null;

    /// <summary>What a release without the step fails to do; null if the board has used no restriction.</summary>
    public static string? Loss(IReadOnlyList<UpgradeReport> nodes) =>
        nodes.SelectMany(node => node.Restrictions ?? []).Distinct().ToList() is { Count: > 0 } kinds
            ? $"does not enforce these restrictions, which the board has used: {string.Join(", ", kinds)}"
            : null;

    private static bool IsEarlier(string version, IReadOnlyList<UpgradeReport> nodes) =>
        ReleaseVersion.IsValid(version)
        && ReleaseVersion.Order.Compare(version, LastWithoutStep) <= 0
        && nodes.All(node => ReleaseVersion.Order.Compare(version, node.Version) < 0);

    /// <summary>Looks for the step among the resources of the programs, without running them. Null if they cannot be read.</summary>
    private static bool? HasStep(string? programs)
    {
        if (programs is null)
            return null;
        try
        {
            using var file = new PEReader(File.OpenRead(Path.Combine(programs, "Connect.Node.dll")));
            var metadata = file.GetMetadataReader();
            return metadata
                .ManifestResources.Select(resource => metadata.GetString(metadata.GetManifestResource(resource).Name))
                .Any(name => name.StartsWith($"Schema/{CoreTables.Restriction.Step:0000}", StringComparison.Ordinal));
        }
        catch (Exception e) when (e is IOException or BadImageFormatException or InvalidOperationException)
        {
            return null;
        }
    }
}
