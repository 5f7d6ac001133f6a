using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Connect.Node.Settings;

/// <summary>The group <c>backup</c> of the <see cref="RingSettings"/>.</summary>
public sealed class BackupSettings(IReadOnlyDictionary<string, string> values)
{
    public const string TargetVariable = "CONNECT_BACKUP_TARGET",
        PassphraseVariable = "CONNECT_BACKUP_PASSPHRASE",
        OptionsVariable = "CONNECT_BACKUP_OPTIONS",
        Scheme = "s3://";

    /// <summary>The file with a node's own variables, beside its settings.</summary>
    public const string OwnFile = "backup.env";

    /// <summary>In days. Each of them costs a full backup.</summary>
    public const int DefaultKeep = 14,
        MaxKeep = 365;

    /// <summary>In characters, as for the commands.</summary>
    private const int MinPassphrase = 16;

    private const string PaperCharacters = "23456789abcdefghjkmnpqrstvwxyz";

    private const int PaperLength = 28;

    /// <summary>In characters. A key in S3 can have 1,024 bytes.</summary>
    private const int MaxTarget = 400;

    /// <summary>A full path or <c>s3://bucket/prefix</c>; empty if there is none.</summary>
    public string Target => Value("target");

    public string Passphrase => Value("passphrase");

    public bool IsSetUp => Target.Length > 0;

    public bool IsBucket => Target.StartsWith(Scheme, StringComparison.Ordinal);

    /// <summary>The operator backs up in another way.</summary>
    public bool IsElsewhere => bool.TryParse(Value("elsewhere"), out var said) && said;

    /// <summary>The days for which backups stay.</summary>
    public int Keep => int.TryParse(Value("keep"), NumberStyles.None, CultureInfo.InvariantCulture, out var days) ? days : DefaultKeep;

    /// <summary>The server and its keys. The name of the bucket is followed by the prefix.</summary>
    public FileSettings Bucket =>
        new()
        {
            Bucket = IsBucket ? Target[Scheme.Length..] : "",
            Endpoint = Value("endpoint"),
            Region = values.GetValueOrDefault("region", "us-east-1"),
            AccessKey = Value("accessKey"),
            SecretKey = Value("secretKey"),
        };

    /// <summary>The target with its server, without a secret.</summary>
    public string Place => IsBucket ? Bucket.Place() : Target;

    /// <summary>Changes when a printed recovery sheet no longer fits. It is as secret as the passphrase.</summary>
    public string Sheet => Convert.ToHexString(HashOf($"{Place}\n{Passphrase}"));

    public static BackupSettings In(RingSettings ring) => new(ring.ValuesOf(RingSettings.Backup));

    /// <summary>137 bits, in characters that can be typed from paper.</summary>
    public static string NewPassphrase() => Grouped(RandomNumberGenerator.GetString(PaperCharacters, PaperLength));

    /// <summary>The <see cref="NewPassphrase"/> that a text is, whatever its case, spaces and dashes; null if it is none.</summary>
    public static string? AsPrinted(string typed) =>
        string.Concat(typed.Where(char.IsLetterOrDigit)).ToLowerInvariant() is { Length: PaperLength } plain
        && plain.All(c => PaperCharacters.Contains(c))
            ? Grouped(plain)
            : null;

    /// <summary>Whether a restore would accept this passphrase.</summary>
    public bool OpensWith(string typed) =>
        IsSetUp
        && new[] { typed.Trim(), AsPrinted(typed) }
            .OfType<string>()
            .Any(reading => CryptographicOperations.FixedTimeEquals(HashOf(reading), HashOf(Passphrase)));

    /// <summary>The environment of a command that uses this target.</summary>
    public Dictionary<string, string> Variables()
    {
        var variables = new Dictionary<string, string> { [TargetVariable] = Target, [PassphraseVariable] = Passphrase };
        if (!IsBucket)
            return variables;
        if (Bucket.Endpoint.Length > 0)
            variables["AWS_ENDPOINT_URL"] = Bucket.Endpoint;
        variables["AWS_REGION"] = Bucket.Region;
        variables["AWS_ACCESS_KEY_ID"] = Bucket.AccessKey;
        variables["AWS_SECRET_ACCESS_KEY"] = Bucket.SecretKey;
        return variables;
    }

    /// <summary>Describes invalid values, for an operator.</summary>
    public IEnumerable<string> Faults()
    {
        if (values.ContainsKey("elsewhere") && !bool.TryParse(Value("elsewhere"), out _))
            yield return "backup:elsewhere must be true or false";
        if (values.ContainsKey("keep") && (Keep is < 1 or > MaxKeep || Value("keep").TrimStart('0') != $"{Keep}"))
            yield return $"backup:keep must be a number of days from 1 to {MaxKeep}";
        if (!IsSetUp)
        {
            if (values.Keys.Any(key => key != "elsewhere"))
                yield return "backup:target is missing. To take no backups, unset backup";
            yield break;
        }
        if (Passphrase.Length < MinPassphrase)
            yield return $"backup:passphrase must have at least {MinPassphrase} characters";
        if (!(IsBucket || Target.StartsWith('/')) || Target.Length > MaxTarget || Target.Split('/').Any(part => part is "." or ".."))
            yield return $"backup:target must be s3://bucket/prefix or a full path, without '..' and of at most {MaxTarget} characters";
        if (!IsBucket)
            yield break;
        var server = Bucket;
        if (!FileSettings.IsBucketName(server.Bucket.Split('/')[0]))
            yield return "backup:target must be like s3://bucket/prefix. The server is in backup:endpoint";
        foreach (var fault in server.ServerFaults("backup"))
            yield return fault;
    }

    private static string Grouped(string plain) => string.Join('-', plain.Chunk(4).Select(part => new string(part)));

    private static byte[] HashOf(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));

    private string Value(string key) => values.GetValueOrDefault(key, "");
}
