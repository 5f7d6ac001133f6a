using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Connect.Backup.Format;
using Connect.Backup.Stores;
using Connect.Backup.Support;

namespace Connect.Backup.Chains;

/// <summary>Encrypts the files of a ring's continuous backup. It is derived once, because that takes a second. Each file has a passphrase
/// of its own, so that none opens under the name of another (docs/operate/backup-format.md).</summary>
internal sealed class ChainKey(byte[] secret)
{
    /// <summary>The key is random enough, so the lowest cost that a file may have is safe.</summary>
    private const int WorkFactor = 10;

    private const int BufferBytes = 16 << 10;

    /// <summary>A part of names. It tells the files of another passphrase from damaged ones.</summary>
    public string Tag { get; } = Convert.ToHexStringLower(SHA256.HashData(secret))[..8];

    private static ReadOnlySpan<byte> Magic => "connect-changes 1\n"u8;

    /// <summary>The key for new files is the first.</summary>
    public static IEnumerable<ChainKey> Of(string ring, Passphrase passphrase) =>
        passphrase.PossibleKeys(Encoding.ASCII.GetBytes($"connect-changes/{ring}"), passphrase.WorkFactor).Select(key => new ChainKey(key));

    /// <param name="name">The path in the target.</param>
    /// <param name="rest">Writes what follows the header.</param>
    public byte[] Seal<T>(string name, T header, Action<BinaryWriter>? rest = null)
    {
        using var file = new MemoryStream();
        using var encrypted = AgeStream.Create(file, PassphraseOf(name));
        var compressed = new GZipStream(encrypted, CompressionLevel.Fastest, leaveOpen: true);
        using (var output = new BinaryWriter(new BufferedStream(compressed, BufferBytes)))
        {
            output.Write(Magic);
            BackupWriter.WriteValue(output, JsonSerializer.SerializeToUtf8Bytes(header, BackupHeader.Json));
            rest?.Invoke(output);
        }
        encrypted.Complete();
        return file.ToArray();
    }

    /// <param name="rest">Reads what follows the header.</param>
    /// <returns>Null if the file is damaged.</returns>
    /// <exception cref="BackupException">A newer version wrote it.</exception>
    public T? Open<T>(string name, Stream file, Action<T, BinaryReader>? rest = null)
        where T : class
    {
        try
        {
            using var decrypted = AgeStream.Open(file, PassphraseOf(name));
            using var input = new BinaryReader(new BufferedStream(new GZipStream(decrypted, CompressionMode.Decompress), BufferBytes));
            if (!Magic.SequenceEqual(input.ReadBytes(Magic.Length)))
                throw new BackupException($"{name} has the format of a newer version of Connect. Upgrade Connect.");
            var header = JsonSerializer.Deserialize<T>(BackupFile.ReadValue(input, BackupFile.MaxHeaderBytes), BackupHeader.Json)!;
            rest?.Invoke(header, input);
            decrypted.CopyTo(Stream.Null); // only the last chunk shows that the file is whole
            return header;
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or JsonException)
        {
            return null;
        }
    }

    private Passphrase PassphraseOf(string name) => new(Convert.ToHexStringLower(secret) + name) { WorkFactor = WorkFactor };
}
