using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Connect.Node.Pools;

/// <summary>How a cache node is reached.</summary>
/// <param name="Id">Differs for each start of a server, also at the same address.</param>
/// <param name="Certificate">The SHA-256 hash of its certificate, hexadecimal; null if it does not use TLS.</param>
public sealed record CacheAddress(string Id, string Host, int Port, string? Certificate)
{
    public override string ToString() => $"{Host}:{Port}";
}

/// <summary>Which cache node holds which keys: the 16 equal ranges of their MD5 hashes are assigned to the nodes in turn.</summary>
/// <param name="Nodes">Null stands for a node that is being replaced. It keeps its place, so that no other keys move.</param>
public sealed record CacheLayout(IReadOnlyList<CacheAddress?> Nodes)
{
    /// <summary>There is no cache.</summary>
    public static CacheLayout None { get; } = new([]);

    /// <summary>The range of a key, 0 to 15: the first hexadecimal digit of its hash.</summary>
    [SuppressMessage("Security", "CA5351", Justification = "The hash only spreads keys.")]
    public static int RangeOf(string key) => MD5.HashData(Encoding.UTF8.GetBytes(key))[0] >> 4;

    /// <summary>The node for a key; null if there is none at the moment.</summary>
    public CacheAddress? NodeOf(string key) => Nodes.Count == 0 ? null : Nodes[RangeOf(key) % Nodes.Count];
}
