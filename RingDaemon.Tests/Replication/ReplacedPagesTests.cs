using Connect.Cli.Local;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Replication;

/// <summary>Doublewrite files are deleted only after a clone: after a crash, the server needs them.</summary>
public sealed class ReplacedPagesTests
{
    [Theory]
    [InlineData("local ring", "ibdata1.#clone", 0)]
    [InlineData("local ring", "ibdata1", 2)]
    [InlineData("systemd", "ibdata1.#clone", 0)]
    [InlineData("systemd", "ibdata1", 2)]
    public async Task Before_a_start_only_the_doublewrite_files_of_replaced_data_are_deleted(string starter, string data, int kept)
    {
        using var folder = new TemporaryFolder();
        foreach (var name in new[] { data, "#ib_16384_0.dblwr", "#ib_16384_1.dblwr" })
            await File.WriteAllTextAsync(folder.At(name), "", TestContext.Current.CancellationToken);

        if (starter == "systemd")
            await RunCommandOfUnitAsync(folder.Path);
        else
            DataFolder.ForgetReplacedPages(folder.Path);

        Assert.Equal(kept, Directory.GetFiles(folder.Path, "*.dblwr").Length);
        Assert.True(File.Exists(folder.At(data)));
    }

    private static async Task RunCommandOfUnitAsync(string folder)
    {
        var command = File.ReadLines(Path.Combine(Programs.Repository, "config/systemd/connect-database.service"))
            .Single(line => line.StartsWith("ExecStartPre=", StringComparison.Ordinal) && line.Contains("dblwr", StringComparison.Ordinal))
            .Split('=', 2)[1]
            .Replace(Installation.DataFolder, folder, StringComparison.Ordinal);
        var result = await Tool.RunAsync(["sh", "-c", command], TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.True(result.ExitCode == 0, result.Output);
    }
}
