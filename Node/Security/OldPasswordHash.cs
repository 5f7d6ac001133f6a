using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Connect.Node.Security;

/// <summary>The stored forms of password hashes that were imported from other forums. The part before the first colon says how the board
/// checks a password. The board's own hashes contain no colon.</summary>
public static class OldPasswordHash
{
    public const string Phpbb = "phpbb",
        Bcrypt = "bcrypt",
        Sha512Bcrypt = "sha512-bcrypt",
        Pbkdf2 = "pbkdf2-sha256";

    /// <summary>The length of the column, in characters.</summary>
    private const int MaxLength = 200;

    /// <summary>Any hash of phpBB, which prepares passwords in its own way.</summary>
    public static string OfPhpbb(string hash) => $"{Phpbb}:{hash}";

    public static string OfBcrypt(string hash) => $"{Bcrypt}:{hash}";

    /// <summary>bcrypt of the hexadecimal SHA-512 of the password, as in NodeBB.</summary>
    public static string OfSha512Bcrypt(string hash) => $"{Sha512Bcrypt}:{hash}";

    /// <param name="iterations">The number of rounds.</param>
    /// <param name="salt">Its characters are the salt, as in Discourse.</param>
    /// <param name="hash">In hexadecimal digits.</param>
    public static string OfPbkdf2(int iterations, string salt, string hash) =>
        string.Create(CultureInfo.InvariantCulture, $"{Pbkdf2}:{iterations}:{salt}:{hash}");

    /// <summary>False for the board's own hashes.</summary>
    public static bool IsOld(string stored) => stored.Contains(':', StringComparison.Ordinal);

    /// <summary>False if no password can match, because the form is unknown or a check would need too much time or memory.</summary>
    public static bool IsSupported(string stored) => CheckOf(stored) is not null;

    /// <summary>True for a supported hash that nobody can compute from its password alone.</summary>
    public static bool IsSalted(string stored) =>
        IsSupported(stored) && !(stored.Split(':', 2) is [Phpbb, var hash] && PhpbbPassword.IsUnsalted(hash));

    /// <summary>It can take some seconds of processor time, and 128 MiB.</summary>
    public static bool Matches(string stored, string password) =>
        password.Length > 0 && CheckOf(stored)?.Invoke(string.Concat(password.EnumerateRunes())) == true; // half a character would throw

    /// <summary>A matching password without the white space that its forum has ignored.</summary>
    public static string Meant(string stored, string password) =>
        stored.StartsWith($"{Phpbb}:", StringComparison.Ordinal) ? PhpbbPassword.Trimmed(password) : password;

    private static Predicate<string>? CheckOf(string stored) =>
        stored.Split(':', 2) switch
        {
            _ when stored.Length > MaxLength => null,
            [Phpbb, var hash] => PhpbbPassword.CheckOf(hash),
            [Bcrypt, var hash] => HashForms.Bcrypt(hash),
            [Sha512Bcrypt, var hash] when HashForms.Bcrypt(hash) is { } check => password =>
                check(Convert.ToHexStringLower(SHA512.HashData(Encoding.UTF8.GetBytes(password)))),
            [Pbkdf2, var hash] => HashForms.Pbkdf2(hash),
            _ => null,
        };
}
