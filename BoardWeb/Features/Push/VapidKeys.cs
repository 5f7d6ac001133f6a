using System.Buffers.Text;
using System.Security.Cryptography;
using Connect.Node.Security;

namespace Connect.BoardWeb.Features.Push;

/// <summary>A P-256 key pair in base64url, with which the board signs its requests to push services (RFC 8292).</summary>
public sealed record VapidKey(string Public, string Private);

/// <summary>Derives the ring's key from the cluster key. So all nodes have the same one, also on two sides of a partition.</summary>
public sealed class VapidKeys(IClusterKeys cluster)
{
    /// <summary>The public key for new subscriptions.</summary>
    public string Current => Derive(cluster.Current.Primary).Public;

    /// <summary>The pair of a public key; null if its cluster key was removed. During a rotation, nodes offer different ones.</summary>
    public VapidKey? Find(string publicKey) => cluster.Current.All.Select(key => Derive(key)).FirstOrDefault(k => k.Public == publicKey);

    private static VapidKey Derive(ReadOnlySpan<byte> clusterKey)
    {
        var secret = ClusterKeys.Derive(clusterKey, "vapid");
        secret[0] &= 0x7F; // below the order of the curve
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = secret });
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        return new(Base64Url.EncodeToString([PushAddress.Uncompressed, .. point.X!, .. point.Y!]), Base64Url.EncodeToString(secret));
    }
}
