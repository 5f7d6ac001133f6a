namespace Connect.Node.Ring;

/// <summary>Rules for the replication links between nodes. Pure.</summary>
public static class RingLinks
{
    /// <summary>True if the sources lead from any node through all others and back to it. A single node is a closed ring.</summary>
    /// <param name="sources">The source of each alive node; null if its replication does not run.</param>
    public static bool AreClosed(IReadOnlyDictionary<string, string?> sources)
    {
        if (sources.Count <= 1)
            return sources.Count == 1;
        var first = sources.Keys.First();
        var (at, visited) = (first, new HashSet<string>());
        while (visited.Add(at))
        {
            if (sources.GetValueOrDefault(at) is not { } next)
                return false;
            at = next;
        }
        return at == first && visited.Count == sources.Count;
    }
}
