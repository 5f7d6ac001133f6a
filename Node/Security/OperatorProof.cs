using System.Security.Cryptography;
using System.Text.Json;

namespace Connect.Node.Security;

/// <summary>A request for a token that is signed with the cluster key, which a shell on any node can read. The key itself must not go to
/// the board's public address.</summary>
/// <param name="Administrator">The account must be an administrator afterwards.</param>
/// <param name="Operator">Who asks, like <c>alice@host</c>.</param>
/// <param name="At">When, in milliseconds since 1970.</param>
public sealed record OperatorProof(string? Account, string? Label, bool Administrator, string? Operator, long At, string? Signature = null)
{
    public const string Route = "/api/v1/tokens/operator";

    /// <summary>By how much the clocks of the command and the board can differ. 5 minutes.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    public OperatorProof SignedWith(ClusterKeys keys) => this with { Signature = SignatureOf(keys.All[0]) };

    public bool IsSignedWith(ClusterKeys keys) =>
        keys.All.Any(key => CryptographicOperations.FixedTimeEquals(Bytes(SignatureOf(key)), Bytes(Signature)));

    public bool IsRecent(DateTimeOffset now) => Math.Abs((double)At - now.ToUnixTimeMilliseconds()) <= Lifetime.TotalMilliseconds;

    private static byte[] Bytes(params object?[] values) => JsonSerializer.SerializeToUtf8Bytes(values);

    private string SignatureOf(byte[] key) =>
        Convert.ToHexStringLower(
            HMACSHA256.HashData(ClusterKeys.Derive(key, "operator-token"), Bytes(Account, Label, Administrator, Operator, At))
        );
}
