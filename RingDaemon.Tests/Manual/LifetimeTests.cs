using System.Text.RegularExpressions;
using Connect.Cli.Local;

namespace Connect.RingDaemon.Tests.Manual;

/// <summary>Each place that makes a certificate, a key or a log has an entry in docs/reference/lifetimes.md, which says who renews or
/// limits it. <c>lifetimes.txt</c> connects the two.</summary>
public sealed partial class LifetimeTests
{
    private static readonly string[] Projects = ["Backup", "BoardWeb", "Cli", "Importers", "Node", "PictureDecoder", "RingDaemon"];

    private static readonly string[] Configuration = ["aws", "container", "helm", "package", "systemd"];

    [Fact, Trait("Run", "slow")]
    public void Each_certificate_key_and_log_of_the_product_is_registered()
    {
        var found = Sources()
            .Select(file => (File: Path.GetRelativePath(Programs.Repository, file), Places: Making().Count(File.ReadAllText(file))))
            .Where(source => source.Places > 0)
            .Select(source => $"{source.File} | {source.Places}")
            .ToList();
        var listed = Register().Select(cells => $"{cells[0]} | {cells[1]}").ToList();
        string[] faults =
        [
            .. found.Except(listed).Select(line => $"missing: {line}"),
            .. listed.Except(found).Select(line => $"gone: {line}"),
        ];
        const string Advice = "Say who renews it in docs/reference/lifetimes.md, and update RingDaemon.Tests/Manual/lifetimes.txt";
        Assert.True(faults.Length == 0, $"{Advice}:\n{string.Join('\n', faults)}");
    }

    [Fact]
    public void Each_registered_entry_is_a_row_of_the_manual_that_says_who_renews_it()
    {
        var rows = File.ReadLines(At("docs/reference/lifetimes.md"))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells is ["", _, _, { Length: > 0 }, ""])
            .Select(cells => cells[1]);
        var entries = Register().SelectMany(cells => cells[2..]).Where(entry => !entry.StartsWith("none: ", StringComparison.Ordinal));
        Assert.Empty(entries.Except(rows));
    }

    [Theory]
    [InlineData("var request = new CertificateRequest(name, key, hash);")]
    [InlineData("using var key = RSA.Create(2048);")]
    [InlineData("var secret = RandomNumberGenerator.GetBytes(32);")]
    [InlineData("ClusterKeys.Derive(key, \"purpose\")")]
    [InlineData("Path.Combine(folder, \"slow.log\")")]
    [InlineData("await File.AppendAllLinesAsync(path, lines);")]
    [InlineData("new StreamWriter(path, append: true)")]
    [InlineData("StandardOutput=append:/var/tmp/output")]
    [InlineData("openssl req -x509 -newkey ec")]
    public void The_usual_ways_to_make_one_are_found(string code) => Assert.Matches(Making(), code);

    private static IEnumerable<string> Sources() =>
        Projects
            .SelectMany(project => Directory.EnumerateFiles(At(project), "*.cs", SearchOption.AllDirectories))
            .Concat(Directory.EnumerateFiles(At("config")))
            .Concat(Configuration.SelectMany(folder => Directory.EnumerateFiles(At($"config/{folder}"), "*", SearchOption.AllDirectories)))
            .Where(file => !file.EndsWith(".env", StringComparison.Ordinal)); // an owner's own settings

    private static IEnumerable<string[]> Register() =>
        File.ReadLines(At("RingDaemon.Tests/Manual/lifetimes.txt"))
            .Where(line => line.Length > 0 && !line.StartsWith('#'))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Select(cells => cells.Length > 2 ? cells : throw new InvalidDataException($"{cells[0]} has no entry."));

    private static string At(string path) => Path.Combine(Programs.Repository, path);

    [GeneratedRegex(
        """
            new\ CertificateRequest\( | \b(ECDsa|ECDiffieHellman|RSA|Aes)\.Create\( | \.CreateNewKey\( | ClusterKeys\.Derive\(
            | RandomNumberGenerator\.(GetBytes|GetHexString|GetString|Fill) | openssl\ (req|gen|rand|ecparam)
            | File\.Append | FileMode\.Append | append:\ true | =(append|file):/var | \.log("|\s*$)
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Multiline
    )]
    private static partial Regex Making();
}
