using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;

namespace Connect.Node.Security;

/// <summary>Reads password hashes in their usual text forms. Each method returns the check of a password, or null if the text has another
/// form. A hash names its own cost and comes from a dump, so one that needs more than a few seconds is null too.</summary>
[SuppressMessage("Security", "CA5350", Justification = "Other programs chose these algorithms. The board only checks their hashes.")]
[SuppressMessage("Security", "CA5351", Justification = "Other programs chose these algorithms. The board only checks their hashes.")]
internal static partial class HashForms
{
    /// <summary>The logarithm of the rounds. Forums use 10 to 12.</summary>
    private const int MaxBcryptCost = 14;

    /// <summary>The logarithm of the rounds. phpBB uses 11.</summary>
    private const int MaxPhpassCost = 20;

    /// <summary>In KiB; twice the default of phpBB. Two checks can run at a time.</summary>
    private const int MaxArgon2Memory = 128 << 10;

    /// <summary>The memory in KiB times the passes; four times the default of phpBB.</summary>
    private const int MaxArgon2Work = 1 << 20;

    /// <summary>Discourse uses 600,000.</summary>
    private const int MaxPbkdf2Rounds = 3_000_000;

    private const string PhpassDigits = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    public static Predicate<string>? Bcrypt(string hash) =>
        BcryptForm().Match(hash) is { Success: true } form && Number(form, "cost") is >= 4 and <= MaxBcryptCost
            ? password => OpenBsdBCrypt.CheckPassword(hash, password.ToCharArray())
            : null;

    public static Predicate<string>? Argon2(string hash)
    {
        if (Argon2Form().Match(hash) is not { Success: true } form)
            return null;
        var (memory, passes, lanes) = (Number(form, "m"), Number(form, "t"), Number(form, "p"));
        if (passes < 1 || lanes < 1 || memory < 8 * lanes || memory > MaxArgon2Memory || (long)memory * passes > MaxArgon2Work)
            return null;
        if (Unpadded(form.Groups["salt"].Value) is not { } salt || Unpadded(form.Groups["hash"].Value) is not { } expected)
            return null;
        return password =>
        {
            var (generator, found) = (new Argon2BytesGenerator(), new byte[expected.Length]);
            generator.Init(
                new Argon2Parameters.Builder(form.Groups["id"].Success ? Argon2Parameters.Argon2id : Argon2Parameters.Argon2i)
                    .WithVersion(form.Groups["v19"].Success ? Argon2Parameters.Version13 : Argon2Parameters.Version10)
                    .WithMemoryAsKB(memory)
                    .WithIterations(passes)
                    .WithParallelism(lanes)
                    .WithSalt(salt)
                    .Build()
            );
            generator.GenerateBytes(Encoding.UTF8.GetBytes(password), found);
            return CryptographicOperations.FixedTimeEquals(found, expected);
        };
    }

    /// <param name="hash">Rounds, salt and hexadecimal hash of PBKDF2 with SHA-256, separated by colons.</param>
    public static Predicate<string>? Pbkdf2(string hash)
    {
        if (Pbkdf2Form().Match(hash) is not { Success: true } form || Number(form, "rounds") is < 1 or > MaxPbkdf2Rounds)
            return null;
        var (salt, expected) = (Encoding.UTF8.GetBytes(form.Groups["salt"].Value), Convert.FromHexString(form.Groups["hash"].Value));
        return password =>
            CryptographicOperations.FixedTimeEquals(
                Rfc2898DeriveBytes.Pbkdf2(
                    Encoding.UTF8.GetBytes(password),
                    salt,
                    Number(form, "rounds"),
                    HashAlgorithmName.SHA256,
                    expected.Length
                ),
                expected
            );
    }

    public static Predicate<string>? Phpass(string hash) =>
        hash.Length == 34 && IsPhpassSetting(hash[..12]) ? password => AreEqual(PhpassOf(hash[..12], password), hash) : null;

    /// <summary>bcrypt of a phpass hash, with which phpBB protects the passwords of people who have not signed in for long.</summary>
    public static Predicate<string>? PhpassInBcrypt(string hash)
    {
        if (CombinedForm().Match(hash) is not { Success: true } form)
            return null;
        var setting = form.Result("$$${inner}$$${setting}");
        return IsPhpassSetting(setting) && Bcrypt(form.Result("$$${outer}$$${cost}$$${salt}${hash}")) is { } outer
            ? password => outer(PhpassOf(setting, password)[setting.Length..])
            : null;
    }

    /// <summary>MD5 or SHA-1 without a salt, in hexadecimal digits.</summary>
    public static Predicate<string>? Unsalted(string hash) =>
        hash.Length is 32 or 40 && hash.All(char.IsAsciiHexDigitLower)
            ? password => AreEqual(hash.Length == 32 ? Md5Of(password) : Sha1Of(password), hash)
            : null;

    public static string Md5Of(string password) => Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(password)));

    private static string Sha1Of(string password) => Convert.ToHexStringLower(SHA1.HashData(Encoding.UTF8.GetBytes(password)));

    private static bool IsPhpassSetting(string setting) => PhpassSetting().IsMatch(setting) && CostOf(setting) is >= 7 and <= MaxPhpassCost;

    private static int CostOf(string setting) => PhpassDigits.IndexOf(setting[3], StringComparison.Ordinal);

    /// <summary>The portable hash of phpass (openwall.com/phpass): repeated MD5, written with six bits in a digit, lowest first.</summary>
    private static string PhpassOf(string setting, string password)
    {
        byte[] block = [.. MD5.HashData(Encoding.UTF8.GetBytes(setting[4..] + password)), .. Encoding.UTF8.GetBytes(password)];
        for (var rounds = 1 << CostOf(setting); rounds > 0; rounds--)
            MD5.HashData(block).CopyTo(block, 0);
        var (text, bits) = (new StringBuilder(setting), BitConverter.ToUInt128(block));
        for (var at = 0; at < MD5.HashSizeInBits; at += 6)
            text.Append(PhpassDigits[(int)((bits >> at) & 63)]);
        return text.ToString();
    }

    private static bool AreEqual(string one, string other) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(one), Encoding.UTF8.GetBytes(other));

    private static int Number(Match form, string group) => int.Parse(form.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

    private static byte[]? Unpadded(string base64) =>
        base64.PadRight((base64.Length + 3) / 4 * 4, '=') is var padded && Base64.IsValid(padded) ? Convert.FromBase64String(padded) : null;

    [GeneratedRegex(@"\A\$2[aby]\$(?<cost>[0-9]{2})\$[./A-Za-z0-9]{53}\z")]
    private static partial Regex BcryptForm();

    [GeneratedRegex(
        @"\A\$argon2i(?<id>d)?\$((?<v19>v=19\$)|v=16\$)?m=(?<m>[0-9]{1,7}),t=(?<t>[0-9]{1,2}),p=(?<p>[0-9]{1,2})"
            + @"\$(?<salt>[A-Za-z0-9+/]{11,})\$(?<hash>[A-Za-z0-9+/]{22,})\z"
    )]
    private static partial Regex Argon2Form();

    [GeneratedRegex(@"\A(?<rounds>[0-9]{1,8}):(?<salt>[^:]+):(?<hash>[0-9a-fA-F]{64})\z")]
    private static partial Regex Pbkdf2Form();

    [GeneratedRegex(@"\A\$[HP]\$[./A-Za-z0-9]{9}\z")]
    private static partial Regex PhpassSetting();

    [GeneratedRegex(@"\A\$(?<inner>[HP])\\(?<outer>2[ay])\$(?<setting>.{9})\$(?<cost>[0-9]{2})\\(?<salt>.{22})\$(?<hash>.{31})\z")]
    private static partial Regex CombinedForm();
}
