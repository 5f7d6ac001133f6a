using System.Diagnostics;
using System.Globalization;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Health.Heartbeats;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Daemon;
using Connect.RingDaemon.Tests.Local;
using Xunit;

namespace Connect.RingDaemon.Tests.Checks;

[Trait("Run", "slow")]
public sealed class SilentDiskCheckTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>A small file system is frozen, and a process writes to it.</summary>
    [Fact]
    public async Task A_server_that_waits_for_its_disk_is_reported_until_the_disk_responds()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can freeze a disk.");
        using var temporary = new TemporaryFolder();
        var (image, data) = (temporary.At("image"), Directory.CreateDirectory(temporary.At("data")).FullName);
        await RunAsync("truncate", "--size=8M", image);
        await RunAsync("mkfs.ext4", "-q", image);
        var mounted = await Tool.RunAsync(["mount", "-o", "loop", image, data], Soon, Cancel);
        Assert.SkipUnless(mounted.ExitCode == 0, $"This machine does not allow to mount a file: {mounted.Output}");
        using var writer = Process.Start(
            new ProcessStartInfo("/bin/sh", ["-c", "read begin; echo post > post"])
            {
                WorkingDirectory = data,
                RedirectStandardInput = true,
            }
        )!;
        try
        {
            Directory.CreateDirectory(Path.Combine(data, "mysql"));
            var server = new FakeServer();
            var settings = new NodeSettings { Name = "n2", Database = { DataFolder = data, MinFreeBytes = 0 } };
            var own = new OwnServerWatch(server, settings.Database, TimeProvider.System);
            own.Found(Finding.Up);
            await own.LookAsync(Cancel);
            var check = new SilentDiskCheck(settings, own, new BoardHeartbeats(TimeProvider.System));
            await File.WriteAllTextAsync(
                Path.Combine(data, OptionFile.ProcessFile),
                writer.Id.ToString(CultureInfo.InvariantCulture),
                Cancel
            );
            Assert.Empty((await check.RunAsync(Cancel)).Problems);
            server.Asked = _ => throw new DatabaseUnavailableException("it did not answer");
            await Eventually.IsTrueAsync(async () =>
            {
                await own.LookAsync(Cancel);
                return own.FaultBesidesTables is not null;
            });
            for (var run = 0; run < 8; run++)
                Assert.Empty((await check.RunAsync(Cancel)).Problems); // it waits, but not for the disk

            await RunAsync("fsfreeze", "--freeze", data);
            await writer.StandardInput.WriteLineAsync("begin");
            RingProblem? found = null;
            await Eventually.IsTrueAsync(async () => (found = (await check.RunAsync(Cancel)).Problems.SingleOrDefault()) is not null);
            Assert.Equal(("n2", RingProblem.SilentDisk), (found!.Node, found.Problem));

            await RunAsync("fsfreeze", "--unfreeze", data);
            await writer.WaitForExitAsync(Cancel).WaitAsync(Soon, Cancel);
            Assert.Empty((await check.RunAsync(Cancel)).Problems);
        }
        finally
        {
            await Tool.RunAsync(["fsfreeze", "--unfreeze", data], Soon, CancellationToken.None); // fails if it is not frozen
            writer.Kill();
            await writer.WaitForExitAsync(CancellationToken.None);
            await RunAsync("umount", data);
        }
    }

    private static async Task RunAsync(params string[] command)
    {
        var result = await Tool.RunAsync(command, Soon, CancellationToken.None);
        Assert.True(result.ExitCode == 0, $"{string.Join(' ', command)}: {result.Output}");
    }
}
