using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>Stores the <see cref="NeededRelease"/> of a node in <c>restrictions.json</c>. The file maps names to schema steps, and a
/// release refuses to start if one is above its own. Other releases read it, so its format must not change.</summary>
public sealed class NeededReleaseFile(NodeSettings node)
{
    private const string BeforeVersion = "those of release ";

    private readonly StateFile<Dictionary<string, int>> _file = new(node.Resolve(node.StateFolder), "restrictions.json");

    /// <summary>Null until the ring has finished an upgrade beyond <see cref="BoardSchema.Floor"/>.</summary>
    public NeededRelease? Current =>
        Entries
            .Select(entry => new NeededRelease(entry.Key.Replace(BeforeVersion, "", StringComparison.Ordinal), entry.Value))
            .MaxBy(release => release.SchemaStep);

    /// <summary>For <see cref="UpgradeReport.Restrictions"/>.</summary>
    public IReadOnlyList<string> Names => [.. Entries.Select(entry => entry.Key)];

    private IEnumerable<KeyValuePair<string, int>> Entries => (_file.Current ?? []).Where(entry => entry.Value > BoardSchema.Floor);

    /// <inheritdoc cref="IStateFile{T}.Write" path="/exception"/>
    public void Write(NeededRelease release) => _file.Write(new() { [BeforeVersion + release.Version] = release.SchemaStep });
}
