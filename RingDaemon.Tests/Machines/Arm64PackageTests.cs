using Connect.Cli.Local;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Machines;

/// <summary>The package for arm64, built on amd64 and run in an emulator.</summary>
[Trait("Run", "all")]
public sealed class Arm64PackageTests
{
    private const string Emulator = "qemu-aarch64-static";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(15);

    [Fact]
    public async Task All_three_programs_start_on_arm64()
    {
        Assert.SkipUnless(Installation.Architecture == "amd64", "On arm64, the other tests run the programs.");
        Assert.SkipUnless(ServerPrograms.OnPath(Emulator) is not null, $"{Emulator} is missing. Run scripts/setup --all");
        using var folder = new TemporaryFolder();
        const string Script = $"""
            "$1/scripts/package" --no-build --architecture arm64 "$2"
            cd "$2"; dpkg-deb --field connect_*_arm64.deb Architecture; dpkg-deb --extract connect_*_arm64.deb .
            export DOTNET_ROOT=$PWD/opt/connect/dotnet QEMU_LD_PREFIX=/usr/aarch64-linux-gnu
            {Emulator} opt/connect/Cli --help
            for program in RingDaemon BoardWeb; do {Emulator} opt/connect/$program --settings no-$program.json || true; done
            """;
        var result = await Tool.RunAsync(["sh", "-ec", Script, "sh", Programs.Repository, folder.At("packages")], Deadline, default);
        Assert.True(result.ExitCode == 0, result.Output);
        foreach (var text in (string[])["\narm64\n", "upgrade", "no-RingDaemon.json", "no-BoardWeb.json"])
            Assert.Contains(text, result.Output, StringComparison.Ordinal);
    }
}
