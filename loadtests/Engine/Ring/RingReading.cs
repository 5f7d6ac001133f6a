using Connect.Node.Ring;

namespace Connect.LoadTests.Ring;

/// <summary>What measurements read from a daemon's answers.</summary>
public static class RingReading
{
    /// <summary>The node with this name.</summary>
    public static NodeStatus Node(this RingReport ring, string name) => ring.Nodes.First(n => n.Name == name);

    public static string Predecessor(this RingReport ring, string name) => ring.Step(name, -1);

    public static string Successor(this RingReport ring, string name) => ring.Step(name, 1);

    /// <summary>What keeps the ring from being complete: every node alive, in the load balancer, and replicating from its predecessor.
    /// Empty if it is complete.</summary>
    /// <param name="expected">Names of its nodes.</param>
    public static string Incomplete(this RingReport ring, IReadOnlyCollection<string> expected)
    {
        if (expected.FirstOrDefault(name => ring.Nodes.All(n => n.Name != name)) is { } unknown)
            return $"{unknown} is not known";
        if (ring.Nodes.FirstOrDefault(n => n.State != NodeState.Alive) is { } sick)
            return $"{sick.Name} is {sick.State.Word()}{(sick.Why.Length > 0 ? $", {sick.Why}" : "")}";
        if (!ring.Ring.Closed)
            return "the ring is not closed";
        if (ring.Nodes.FirstOrDefault(n => !n.InLoadBalancer) is { } outside)
            return $"{outside.Name} is not in the load balancer";
        // A single node has no source.
        if (ring.Nodes.Count > 1 && ring.Nodes.FirstOrDefault(n => n.Source != ring.Predecessor(n.Name)) is { } astray)
            return $"{astray.Name} replicates from {astray.Source ?? "no node"}, not from {ring.Predecessor(astray.Name)}";
        return ring.Converged ? "" : "it has not converged";
    }

    /// <summary>Every node's copy was compared, and all are equal. A daemon also reports equal copies while a node is missing: that is not
    /// enough for a measurement.</summary>
    /// <param name="checksum">Null if no daemon answered.</param>
    public static bool IsEqualOnAll(this ChecksumReport? checksum, IReadOnlyCollection<string> nodes) =>
        checksum is { Equal: true, Tables.Count: > 0 } && checksum.Tables.All(t => nodes.All(t.Digests.ContainsKey));

    private static string Step(this RingReport ring, string name, int by)
    {
        var order = ring.Ring.Order.ToList();
        return order[(order.IndexOf(name) + by + order.Count) % order.Count];
    }
}
