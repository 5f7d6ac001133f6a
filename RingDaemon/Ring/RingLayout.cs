using System.Collections.Immutable;

namespace Connect.RingDaemon.Ring;

/// <summary>The result of <see cref="RingOrder"/>.</summary>
/// <param name="Order">All members that have not left. The members of each of the <see cref="Rings"/> are in its order.</param>
public sealed record RingLayout(ImmutableArray<string> Order)
{
    /// <summary>The reported broken links and their consequence, as text; empty if all links work.</summary>
    public string Links { get; init; } = "";

    /// <summary>The separate rings, if no order avoids the broken links; otherwise empty. A ring can be a single member.</summary>
    public ImmutableArray<ImmutableArray<string>> Rings { get; init; } = [];

    /// <summary>The members of the other rings, whose posts the node does not wait for. Empty for a single member outside of a ring:
    /// it gets no traffic until it has all posts.</summary>
    public ImmutableArray<string> ApartFrom(string node)
    {
        var own = Rings.FirstOrDefault(ring => ring.Contains(node), []);
        if (own.IsEmpty || (own.Length == 1 && Rings.Any(ring => ring.Length > 1)))
            return [];
        return [.. Rings.SelectMany(ring => ring).Except(own)];
    }
}
