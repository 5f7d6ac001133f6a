using System.Collections.Concurrent;
using System.Text;
using Connect.Cli.Output;
using Connect.Node.Settings;
using Org.BouncyCastle.Crypto.Generators;

namespace Connect.Cli.Backup;

/// <summary>The secret that encrypts backups. Thread-safe.</summary>
internal sealed class Passphrase(string text)
{
    /// <summary>The environment variable with the passphrase.</summary>
    public const string Variable = "CONNECT_BACKUP_PASSPHRASE";

    /// <summary>The minimum number of characters. Anyone who has a backup can guess without a limit.</summary>
    public const int MinLength = 16;

    private const int BlockSize = 8,
        Parallelism = 1,
        KeyBytes = 32;

    /// <summary>A command reads one file several times, and each key takes about a second.</summary>
    private readonly ConcurrentDictionary<(string Salt, int WorkFactor), byte[]> _keys = new();

    /// <summary>The cost of scrypt for new files, as a power of two. 17 needs 128 MiB, which a small machine can spare.</summary>
    public int WorkFactor { get; init; } = 17;

    /// <summary>Reads the passphrase from a file, or else from <see cref="Variable"/>.</summary>
    /// <exception cref="UsageException">There is none, or it is too short.</exception>
    /// <exception cref="SettingsException">The file is missing, or other users can read it.</exception>
    public static Passphrase Read(string? file)
    {
        var text = file is null ? Environment.GetEnvironmentVariable(Variable) : SecretFile.Read(file).TrimEnd('\r', '\n');
        Environment.SetEnvironmentVariable(Variable, null); // servers that this command starts must not inherit it
        if (text is null)
            throw new UsageException(
                $"Backups are encrypted. Name a file with the passphrase with --passphrase-file FILE, or set {Variable}. "
                    + "To create one: (umask 077; head -c 24 /dev/urandom | base64 > FILE)"
            );
        if (text.Length < MinLength || text.Contains('\n'))
            throw new UsageException($"The passphrase in {file ?? Variable} must be one line of at least {MinLength} characters.");
        return new(text);
    }

    /// <summary>A key of 32 bytes (scrypt, RFC 7914).</summary>
    public byte[] Key(byte[] salt, int workFactor) =>
        _keys.GetOrAdd((Convert.ToHexString(salt), workFactor), _ =>
            SCrypt.Generate(Encoding.UTF8.GetBytes(text), salt, 1 << workFactor, BlockSize, Parallelism, KeyBytes)
        );
}
