using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Data.KeyRing;

/// <summary>Encrypted texts that expire by the node's time. They have the format of <see cref="ITimeLimitedDataProtector"/>, which
/// links of earlier releases have, and which knows only the machine's clock.</summary>
public sealed class ExpiringTokens(IDataProtectionProvider protection, TimeProvider time)
{
    private const string Format = "Microsoft.AspNetCore.DataProtection.TimeLimitedDataProtector.v1";

    private IDataProtector Protector => field ??= protection.CreateProtector(Format);

    /// <summary>Tokens that are valid only for this purpose.</summary>
    public ExpiringTokens For(string purpose) => new(protection.CreateProtector(purpose), time);

    public string Protect(string text, TimeSpan lifetime) => Protect(text, time.GetUtcNow() + lifetime);

    public string Protect(string text, DateTimeOffset end)
    {
        byte[] content = [.. new byte[sizeof(long)], .. Encoding.UTF8.GetBytes(text)];
        BinaryPrimitives.WriteInt64BigEndian(content, end.UtcTicks);
        return WebEncoders.Base64UrlEncode(Protector.Protect(content));
    }

    /// <inheritdoc cref="Unprotect(string, out DateTimeOffset)"/>
    public string Unprotect(string token) => Unprotect(token, out _);

    /// <exception cref="CryptographicException">The token is not valid, or has expired.</exception>
    public string Unprotect(string token, out DateTimeOffset end)
    {
        try
        {
            var content = Protector.Unprotect(WebEncoders.Base64UrlDecode(token));
            end = new(BinaryPrimitives.ReadInt64BigEndian(content), TimeSpan.Zero);
            return time.GetUtcNow() <= end
                ? Encoding.UTF8.GetString(content.AsSpan(sizeof(long)))
                : throw new CryptographicException("The token has expired.");
        }
        catch (FormatException e)
        {
            throw new CryptographicException("The token is not valid.", e);
        }
    }
}
