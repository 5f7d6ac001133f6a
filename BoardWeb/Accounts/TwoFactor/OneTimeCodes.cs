using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OtpNet;

namespace Connect.BoardWeb.Accounts.TwoFactor;

/// <summary>Codes of authenticator apps (RFC 6238: six digits every 30 s) and recovery codes.</summary>
public static class OneTimeCodes
{
    /// <summary>160 bits, as RFC 4226 recommends.</summary>
    private const int SecretBytes = 20;

    private const int RecoveryCodes = 10;

    /// <summary>Without characters that look alike.</summary>
    private const string Alphabet = "abcdefghjkmnpqrstuvwxyz23456789";

    /// <summary>A secret for an authenticator app, in Base32.</summary>
    public static string NewSecret() => Base32Encoding.ToString(RandomNumberGenerator.GetBytes(SecretBytes));

    /// <summary>Each has 24 characters in four groups. That is 118 bits, so a fast hash protects them.</summary>
    public static IReadOnlyList<string> NewRecoveryCodes() =>
        [
            .. Enumerable
                .Range(0, RecoveryCodes)
                .Select(_ => string.Join('-', Enumerable.Range(0, 4).Select(_ => RandomNumberGenerator.GetString(Alphabet, 6)))),
        ];

    /// <summary>The number of the time step to which a code belongs; null if it is wrong. Clocks may differ by one step.</summary>
    public static string? StepOf(string secret, string? code, DateTimeOffset now) =>
        new Totp(Base32Encoding.ToBytes(secret)).VerifyTotp(now.UtcDateTime, Plain(code), out var step, new(previous: 1, future: 1))
            ? step.ToString(CultureInfo.InvariantCulture)
            : null;

    /// <param name="factor">The id of the second factor.</param>
    /// <param name="code">A recovery code, or a result of <see cref="StepOf"/>.</param>
    public static string HashOf(Guid factor, string? code) =>
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{factor:N} {Plain(code)}")));

    /// <summary>Spaces, hyphens and upper case do not matter.</summary>
    private static string Plain(string? code) => string.Concat((code ?? "").Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant();
}
