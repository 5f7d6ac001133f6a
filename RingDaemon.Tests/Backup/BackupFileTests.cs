using System.Security.Cryptography;
using Connect.Backup.Format;
using Connect.Backup.Support;
using Connect.Cli.Output;
using Connect.Node.Database;
using Connect.Node.Tables;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;
using static Connect.RingDaemon.Tests.Backup.TestBackups;

namespace Connect.RingDaemon.Tests.Backup;

[Trait("Run", "slow")]
public sealed class BackupFileTests : IDisposable
{
    private const int Chunk = AgeCipher.ChunkBytes + AgeCipher.TagBytes;

    private static readonly BackupTable Codes = new("used_code", ["id", "node", "code_hash"], Rows: 2, "");

    /// <summary>Random bytes do not compress, so these rows need four chunks.</summary>
    private static readonly byte[]?[][] Rows =
    [
        [RandomNumberGenerator.GetBytes(200_000), null, []],
        [
            [0],
            [0xED, 0xA0, 0x80],
            [1],
        ],
    ];

    private readonly TemporaryFolder _temporary = new();

    public void Dispose() => _temporary.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(AgeCipher.ChunkBytes - 1)]
    [InlineData(AgeCipher.ChunkBytes)]
    [InlineData(AgeCipher.ChunkBytes + 1)]
    [InlineData(2 * AgeCipher.ChunkBytes)]
    public void Contents_that_end_near_the_end_of_a_chunk_are_decrypted_unchanged(int length)
    {
        var plain = RandomNumberGenerator.GetBytes(length);
        Assert.Equal(plain, Decrypt(Encrypt(plain)));
    }

    [Fact, Trait("Run", "all")]
    public async Task The_program_age_reads_our_files_and_we_read_its_files()
    {
        var plain = RandomNumberGenerator.GetBytes(2 * AgeCipher.ChunkBytes);
        await File.WriteAllBytesAsync(_temporary.At("ours"), Encrypt(plain));
        await AgeAsync("--decrypt --output plain ours");
        Assert.Equal(plain, await File.ReadAllBytesAsync(_temporary.At("plain")));
        await AgeAsync("--passphrase --output theirs plain");
        Assert.Equal(plain, Decrypt(await File.ReadAllBytesAsync(_temporary.At("theirs"))));
    }

    [Fact]
    public void Rows_are_read_as_they_were_written_and_only_the_owner_can_read_the_file()
    {
        var path = Write(Empty with { Tables = [Codes] });
        var read = new List<byte[]?[]>();
        Open(path).Read((_, row) => read.Add(row));
        Assert.Equal(Rows, read);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
    }

    [Fact]
    public void A_file_with_a_changed_byte_is_refused()
    {
        var file = File.ReadAllBytes(Write(Empty with { Tables = [Codes] }));
        foreach (var at in Enumerable.Range(0, AgeHeader.Length + 1).Concat([Chunk, 2 * Chunk, file.Length - 1]))
            AssertRefused([.. file[..at], (byte)(file[at] ^ 1), .. file[(at + 1)..]]);
    }

    [Fact]
    public void A_file_with_missing_added_or_moved_parts_is_refused()
    {
        var file = File.ReadAllBytes(Write(Empty with { Tables = [Codes] }));
        var (first, second, third) = (AgeHeader.Length, AgeHeader.Length + Chunk, AgeHeader.Length + 2 * Chunk);
        foreach (var length in (int[])[0, first - 1, first, first + 1, second, third, third + 3, file.Length - 1])
            AssertRefused(file[..length]);
        AssertRefused([.. file, 0]);
        AssertRefused([.. file[..second], .. file[third..]]);
        AssertRefused([.. file[..first], .. file[second..third], .. file[first..second], .. file[third..]]);
    }

    [Fact]
    public void Another_file_with_the_same_passphrase_is_refused() => AssertRefused(Encrypt("a letter"u8.ToArray()));

    [Fact]
    public void A_table_that_the_schema_step_does_not_have_is_refused()
    {
        var path = Write(Empty with { Tables = [Codes], SchemaStep = CoreTables.SecondFactor.Step - 1 });
        Assert.Contains("its table used_code", Assert.Throws<BackupException>(() => Open(path)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_backup_with_fewer_rows_than_its_snapshot_fails_and_leaves_no_valid_file()
    {
        Assert.Throws<BackupException>(() => Write(Empty with { Tables = [Codes with { Rows = 3 }] }));
        Assert.Throws<InvalidDataException>(() => Decrypt(File.ReadAllBytes(_temporary.At("backup.age"))));
    }

    [Theory]
    [InlineData(Words, 1, "comes from a newer version")]
    [InlineData("five other words than those", 0, "the passphrase is wrong")]
    public async Task Restore_refuses_a_backup_that_it_cannot_use_before_it_creates_anything(string words, int newer, string reason)
    {
        var path = _temporary.At("backup.age");
        BackupWriter.Write(path, new(words) { WorkFactor = 10 }, Empty with { SchemaStep = BoardSchema.Steps.Count + newer }, _ => []);
        var (code, _, error) = await RunAsync(["restore", path, "--data", _temporary.At("ring"), .. PassphraseOptions(_temporary.Path)]);
        Assert.Equal(ExitCodes.Failed, code);
        Assert.Contains(reason, error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_temporary.At("ring")));
    }

    private static byte[] Encrypt(byte[] plain)
    {
        using var file = new MemoryStream();
        using var encrypted = AgeStream.Create(file, Cheap);
        encrypted.Write(plain);
        encrypted.Complete();
        return file.ToArray();
    }

    private static byte[] Decrypt(byte[] file)
    {
        using var decrypted = AgeStream.Open(new MemoryStream(file), Cheap);
        using var plain = new MemoryStream();
        decrypted.CopyTo(plain);
        return plain.ToArray();
    }

    private string Write(BackupHeader header)
    {
        BackupWriter.Write(_temporary.At("backup.age"), Cheap, header, _ => Rows);
        return _temporary.At("backup.age");
    }

    private void AssertRefused(byte[] file)
    {
        File.WriteAllBytes(_temporary.At("changed"), file);
        Assert.Throws<BackupException>(() => Open(_temporary.At("changed")));
    }

    /// <summary>age reads a passphrase only from a terminal, which script provides.</summary>
    private async Task AgeAsync(string arguments)
    {
        var result = await Tool.RunAsync(
            ["sh", "-c", $"cd \"$0\" && printf '{Words}\\n{Words}\\n' | script -qec 'age {arguments}' /dev/null", _temporary.Path],
            TimeSpan.FromMinutes(2),
            TestContext.Current.CancellationToken
        );
        Assert.True(result.ExitCode == 0, result.Output);
    }
}
