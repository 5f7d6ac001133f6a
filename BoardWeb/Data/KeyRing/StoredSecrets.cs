using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Data.KeyRing;

/// <summary>Secrets in the database that are encrypted with the ring's keys.</summary>
public static class StoredSecrets
{
    /// <summary>Null if this node does not have the key. A revoked key still decrypts, because others know only this secret.</summary>
    public static string? DecryptStored(this IDataProtector protector, string encrypted)
    {
        try
        {
            if (protector is not IPersistedDataProtector persisted)
                return protector.Unprotect(encrypted);
            return Encoding.UTF8.GetString(
                persisted.DangerousUnprotect(WebEncoders.Base64UrlDecode(encrypted), ignoreRevocationErrors: true, out _, out _)
            );
        }
        catch (Exception e) when (e is CryptographicException or FormatException)
        {
            return null;
        }
    }
}
