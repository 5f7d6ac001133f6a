using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Connect.Node.Settings;

namespace Connect.Node.Security;

/// <summary>An operator's permission for one change of the <see cref="RingSettings"/> in the browser. The ring keeps the hash of the latest
/// code as a group of these settings, so every node knows it. The change removes that group.</summary>
/// <param name="Code">Like <c>7KQ2-M9XD-4TRB-HW3F</c>.</param>
public sealed record OperatorCode(string Code, DateTimeOffset ValidUntil)
{
    public const string Group = "operatorCode";

    /// <summary>Enough to pass the code on, and to correct a form several times. 30 minutes.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(30);

    /// <summary>Without characters that look alike.</summary>
    private const string Alphabet = "23456789ABCDEFGHJKMNPQRSTVWXYZ";

    /// <summary>In characters, which are 78 bits. So attempts need no limit.</summary>
    private const int Length = 16;

    public static OperatorCode New(DateTimeOffset now) =>
        new(string.Join('-', RandomNumberGenerator.GetString(Alphabet, Length).Chunk(4).Select(part => new string(part))), now + Lifetime);

    /// <summary>Whether a text is the ring's current code. Case, spaces and hyphens do not matter.</summary>
    public static bool IsValid(RingSettings ring, string? typed, DateTimeOffset now)
    {
        var values = ring.ValuesOf(Group);
        return long.TryParse(values.GetValueOrDefault("until"), CultureInfo.InvariantCulture, out var until)
            && now.ToUnixTimeSeconds() < until
            && values.GetValueOrDefault("hash") == HashOf(typed ?? "");
    }

    /// <summary>The values of <see cref="Group"/>.</summary>
    public Dictionary<string, string> Values() =>
        new() { ["hash"] = HashOf(Code), ["until"] = ValidUntil.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture) };

    /// <summary>Never prints the code.</summary>
    public override string ToString() => Group;

    private static string HashOf(string code) => Convert.ToHexString(SHA256.HashData(Encoding.ASCII.GetBytes(Plain(code))));

    private static string Plain(string code) => string.Concat(code.ToUpperInvariant().Where(char.IsAsciiLetterOrDigit));
}
