namespace Connect.Node.Settings;

/// <summary>The values of the setting <c>zone</c>. A zone is a group of nodes that can fail together (docs/start/zones.md).</summary>
public static class ZoneName
{
    /// <summary>The value of a node whose location is not known.</summary>
    public const string Default = "default";

    /// <summary>The value of a node that the pool of a local ring has added.</summary>
    public const string Pool = "pool";

    /// <summary>In characters. Gossip carries the name.</summary>
    public const int MaxLength = 32;

    /// <summary>The zone that a value names, in lower case; null if it names none.</summary>
    public static string? Of(string? value) => value?.ToLowerInvariant() is { } zone and not (Default or Pool or "") ? zone : null;

    /// <summary>The zones that these values name, sorted, and each once.</summary>
    public static string[] In(IEnumerable<string?> values) =>
        [.. values.Select(Of).OfType<string>().Distinct().Order(StringComparer.Ordinal)];
}
