namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Which channels are subchannels, whoever can see them. It has one level, and never changes.</summary>
/// <param name="parents">By subchannel.</param>
public sealed class ChannelTree(IReadOnlyDictionary<Guid, Guid> parents)
{
    public static readonly ChannelTree Flat = new(new Dictionary<Guid, Guid>());

    private readonly ILookup<Guid, Guid> _below = parents.ToLookup(pair => pair.Value, pair => pair.Key);

    public Guid? ParentOf(Guid channel) => parents.TryGetValue(channel, out var parent) ? parent : null;

    public IEnumerable<Guid> SubchannelsOf(Guid channel) => _below[channel];

    /// <summary>The channel, and its parent if it has one.</summary>
    public Guid[] WithParent(Guid channel) => ParentOf(channel) is { } parent ? [channel, parent] : [channel];

    internal bool Has(IReadOnlyDictionary<Guid, Guid> others) =>
        others.Count == parents.Count && others.All(pair => ParentOf(pair.Key) == pair.Value);
}
