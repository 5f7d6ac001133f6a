using Connect.Backup.Format;
using Connect.Backup.Settings;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Backup;

[Trait("Run", "slow")]
public sealed class EnvironmentFileTests : IDisposable
{
    private readonly TemporaryFolder _temporary = new();

    /// <summary>The text after the equals sign, the passphrase that it means, and what systemd makes of it.</summary>
    public static TheoryData<string, string, string> Passphrases { get; } =
        new()
        {
            { @"one\two-and-some-more", @"one\two-and-some-more", "onetwo-and-some-more" },
            { @"one\\two\three-and-more", @"one\\two\three-and-more", @"one\twothree-and-more" },
            { @"one\\two\ and\$some-more", @"one\two and$some-more", @"one\two and$some-more" },
            { @"'one\two and some more'", @"one\two and some more", @"one\two and some more" },
            { @"""one\two \""and\"" $some more""", @"one\two ""and"" $some more", @"one\two ""and"" $some more" },
            { @"""one two and some more"" # mine", "one two and some more", "one two and some more# mine" },
            { @"""One"" said the other one", @"""One"" said the other one", "Onesaid the other one" },
            { "  it's one #2 and $more;  ", "it's one #2 and $more;", "it's one #2 and $more;" },
            { "' one two and some more '", " one two and some more ", " one two and some more " },
            { "Größe=ändern 🙂 and more", "Größe=ändern 🙂 and more", "Größe=ändern 🙂 and more" },
        };

    public void Dispose() => _temporary.Dispose();

    [Theory, MemberData(nameof(Passphrases))]
    public void The_text_in_the_file_opens_new_and_old_backups_also_from_a_passphrase_file(string text, string meant, string ofSystemd)
    {
        var file = $"{Passphrase.Variable}={text}\n";
        Assert.Equal(meant, new EnvironmentFile("f", file)[Passphrase.Variable]);
        Assert.Equal(ofSystemd, SystemdValue.In(file, Passphrase.Variable));
        SecretFile.Write(_temporary.At("secret"), text + "\r\n");
        var read = Passphrase.Read(_temporary.At("secret"));
        Assert.All([meant, ofSystemd, text], written => Open(Encrypt(written), read));
        Assert.Throws<InvalidDataException>(() => Open(Encrypt(meant + "x"), read));
    }

    [Fact]
    public void A_backslash_at_the_end_of_a_passphrase_keeps_the_next_line_and_old_backups()
    {
        var file = new EnvironmentFile("f", $"{Passphrase.Variable}=one two and some more\\\nAWS_REGION=auto\n");
        Assert.Equal((@"one two and some more\", "auto"), (file[Passphrase.Variable], file["AWS_REGION"]));
        Assert.Contains("one two and some moreAWS_REGION=auto", file.OtherPassphrases);
    }

    [Theory]
    [InlineData("A=1\r\nCONNECT_BACKUP_OPTIONS=--verify --keep 3\r\n")]
    [InlineData("  export CONNECT_BACKUP_OPTIONS = --verify\t--keep 3 # three nights")]
    [InlineData("# note \\\nCONNECT_BACKUP_OPTIONS=\"--verify --keep 3\" # it's enough\n;B=2\n")]
    [InlineData("CONNECT_BACKUP_OPTIONS=--force\n\nCONNECT_BACKUP_OPTIONS=--verify \\\r\n  --keep '3'\r\n")]
    [InlineData("CONNECT_BACKUP_OPTIONS='--verify\n  --keep 3'\nB=2")]
    public void Options_are_read_as_people_write_them(string text)
    {
        var file = new EnvironmentFile("f", text);
        Assert.Equal(["--verify", "--keep", "3"], EnvironmentFile.Words(file[EnvironmentFile.Options]!));
        Assert.Empty(file.Warnings);
    }

    [Fact]
    public void Doubtful_lines_are_named_without_their_values()
    {
        var warnings = new EnvironmentFile("f", "A=1\nmy hush\nCONNECT_BACKUP_PASSWORD=hush\nexport B=hush").Warnings;
        Assert.Equal(["2", "3", "4"], warnings.Select(warning => string.Concat(warning.Where(char.IsAsciiDigit))));
        Assert.DoesNotContain("hush", string.Concat(warnings), StringComparison.Ordinal);
        Assert.Throws<UsageException>(() => new EnvironmentFile("f", "A=Gr\uFFFD\uFFFDe"));
    }

    [Theory]
    [InlineData("\uFEFFCONNECT_BACKUP_OPTIONS=--verify", "has no target")]
    [InlineData("\uFEFFCONNECT_BACKUP_TARGET=b\nCONNECT_BACKUP_MAX_AGE=2d", "CONNECT_BACKUP_MAX_AGE in backup.env is wrong")]
    [InlineData("CONNECT_BACKUP_TARGET=b\nCONNECT_BACKUP_OPTIONS=--dry-run\nCONNECT_BACKUP_PASSPHRASE=short", "at least 16 characters")]
    public async Task The_command_of_the_service_names_what_is_wrong_in_the_file(string text, string reason)
    {
        await File.WriteAllTextAsync(_temporary.At("env"), text);
        const string Script = """dotnet "$0" backup --env-file - --data "$1" <"$1/env" """;
        var result = await Tool.RunAsync(["sh", "-c", Script, Programs.Find().Cli, _temporary.Path], TimeSpan.FromMinutes(2), default);
        Assert.Contains(reason, result.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCodes.Usage, result.ExitCode);
    }

    private static MemoryStream Encrypt(string passphrase)
    {
        var file = new MemoryStream();
        AgeHeader.Write(file, new(passphrase) { WorkFactor = 10 });
        file.Position = 0;
        return file;
    }

    private static void Open(MemoryStream file, Passphrase passphrase) => AgeHeader.Read(file, passphrase);
}
