using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Stores;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Backup.Restoring;

/// <summary>The settings of the ring with which a restored board starts.</summary>
/// <param name="Groups">Their values by the names of their groups.</param>
internal sealed record RestoredSettings(IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> Groups)
{
    public static RestoredSettings None { get; } = new(new Dictionary<string, IReadOnlyDictionary<string, string>>());

    /// <summary>Their author, in place of a node. A repeated restore replaces what an interrupted one has written.</summary>
    private const string Author = "the restore";

    /// <summary>What the new ring replaces; null unless it takes over.</summary>
    public Replacement? Replaces { get; init; }

    /// <summary>On a new node, they put files into a bucket.</summary>
    public bool HasBucket => OptionalSettings.Of(On(RingSettings.Empty)).Files is { IsSetUp: true, Store: FileStoreName.S3 };

    /// <summary>Only a takeover says that the board is the real one, so all others are silent.</summary>
    public RestoredSettings For(BackupHeader header, RestoreKind kind) =>
        new(
            new Dictionary<string, IReadOnlyDictionary<string, string>>(Groups)
            {
                [RingSettings.Silent] = OneValue(kind == RestoreKind.TakeOver ? null : "true"),
                [Lineage.Group] = Lineage.After(header, isCopy: kind == RestoreKind.Copy),
            }
        );

    /// <summary>The settings that a node will have. A group that the operator has set on the new ring stays.</summary>
    public RingSettings On(RingSettings ring)
    {
        var now = DateTimeOffset.UtcNow;
        foreach (var name in ring.Names().Where(name => ring.Groups[name].Node == Author).ToList())
            ring = ring.With(name, [], Author, now);
        foreach (var (name, values) in Groups.Where(group => group.Value.Count > 0))
        {
            if (ring.ValuesOf(name).IsEmpty || name == RingSettings.Silent)
                ring = ring.With(name, values, Author, now);
            else if (name == RingSettings.Inbox && values.TryGetValue("key", out var key)) // for replies to old emails
                ring = ring.With(name, ring.ValuesOf(name).SetItem("key", key), ring.Groups[name].Node, now);
        }
        return ring;
    }

    /// <summary>The bucket that takes the files of a node with these settings; null for the database.</summary>
    public FileSettings? BucketOn(NodeSettings node) =>
        node.With(On(RingSettingsFile.Of(node))).Files is { IsSetUp: true, Store: FileStoreName.S3 } files ? files : null;

    /// <summary>The nodes must not run, so that no board starts without them.</summary>
    /// <param name="ringId">That of the new ring.</param>
    public void Write(IReadOnlyList<NodeSettings> nodes, Guid ringId)
    {
        var ring = On(RingSettingsFile.Of(nodes[0]));
        if (Replaces is not null)
            ring = ring.With(Succession.Group, Replaces.By(ringId).Values(), Author, DateTimeOffset.UtcNow);
        foreach (var node in nodes)
        {
            var file = new RingSettingsFile(node);
            file.Write(ring, ClusterKeys.Load(node.Resolve(node.KeyFile)));
            FolderOwner.Give(file.Path, Path.GetDirectoryName(file.Path)!);
        }
    }

    private static Dictionary<string, string> OneValue(string? value) => value is null ? [] : new() { [RingSettings.OnlyValue] = value };
}
