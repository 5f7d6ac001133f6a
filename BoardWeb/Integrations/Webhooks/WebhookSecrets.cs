using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data.KeyRing;
using Microsoft.AspNetCore.DataProtection;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>
/// The secrets that sign deliveries, as defined by Standard Webhooks: 256 random bits, stored encrypted with the ring's keys. The signed
/// text is <c>ID.TIMESTAMP.BODY</c>.
/// </summary>
public sealed class WebhookSecrets(IDataProtectionProvider protection)
{
    private const string Prefix = "whsec_";

    public static string New() => Prefix + Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    public string Encrypt(string secret) => protection.CreateProtector("webhook-secret").Protect(secret);

    /// <inheritdoc cref="StoredSecrets.DecryptStored"/>
    public string? Decrypt(string encrypted) => protection.CreateProtector("webhook-secret").DecryptStored(encrypted);

    /// <summary><c>v1,SIGNATURE</c></summary>
    /// <param name="timestamp">Seconds since 1970.</param>
    public static string Sign(string secret, string id, long timestamp, ReadOnlySpan<byte> body)
    {
        var head = Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{id}.{timestamp}."));
        byte[] signed = [.. head, .. body];
        return "v1," + Convert.ToBase64String(HMACSHA256.HashData(Convert.FromBase64String(secret[Prefix.Length..]), signed));
    }
}
