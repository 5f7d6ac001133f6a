using System.Diagnostics;
using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Cli;
using Connect.RingDaemon.Tests.Local;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Checks;

/// <summary>Logs and replaced programs, with real processes.</summary>
[Trait("Run", "slow")]
public sealed class UpkeepFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("systemd")]
    [InlineData("local ring")]
    public async Task A_long_log_is_emptied_under_its_program_and_its_end_is_kept(string place)
    {
        var log = Path.Combine(Directory.CreateDirectory(_folder.At("n1/log")).FullName, "mysql.log");
        Task TrimAsync() => place == "systemd" ? RunAsync("trim-log", log) : new LocalLogLimits(_folder.Path, "n1").RunAsync(Cancel);
        await TrimAsync();
        await File.WriteAllTextAsync(log, new string('x', (int)LogLimit.MaxBytes - 1) + "\n", Cancel);
        await TrimAsync();
        Assert.Equal(LogLimit.MaxBytes, new FileInfo(log).Length);

        using var writer = Process.Start(new ProcessStartInfo("sh", ["-c", "exec cat >>\"$0\"", log]) { RedirectStandardInput = true })!;
        await writer.StandardInput.WriteLineAsync("before");
        await Eventually.IsTrueAsync(() => new FileInfo(log).Length > LogLimit.MaxBytes);
        await TrimAsync();
        await writer.StandardInput.WriteLineAsync("after");
        writer.StandardInput.Close();
        await writer.WaitForExitAsync(Cancel);

        Assert.Equal("after\n", await File.ReadAllTextAsync(log, Cancel));
        var kept = await File.ReadAllTextAsync(log + ".1", Cancel);
        Assert.Equal((LogLimit.KeptBytes, "x\nbefore\n"), (kept.Length, kept[^9..]));
    }

    [Fact]
    public async Task Status_names_a_program_whose_file_was_replaced_until_it_has_ended()
    {
        var (program, list) = (Path.Combine(Directory.CreateDirectory(_folder.At("my programs")).FullName, "cat"), _folder.At("list"));
        Task InstallAsync() => Containers.Shell.RunAsync("cp", "--remove-destination", "/bin/cat", program);
        var check = CheckOf(list, TimeProvider.System);
        await InstallAsync();
        using var running = Process.Start(new ProcessStartInfo(program) { RedirectStandardInput = true })!;
        async Task<IReadOnlyList<RingProblem>> WarningsAsync()
        {
            await RunAsync("list-replaced", list, "connect-dns=0", $"connect-balancer={running.Id}");
            return (await check.RunAsync(Cancel)).Warnings;
        }
        Assert.Empty(await WarningsAsync());

        await InstallAsync();
        var warning = Assert.Single(await WarningsAsync());
        Assert.EndsWith(": connect-balancer (cat)", warning.Reason, StringComparison.Ordinal);
        Assert.Equal("connect restart", warning.Fix);
        SuggestedCommand.AssertWorks(warning.Fix);

        running.StandardInput.Close();
        await running.WaitForExitAsync(Cancel);
        Assert.Empty(await WarningsAsync());
    }

    [Fact]
    public async Task Status_warns_while_the_job_for_logs_and_programs_does_not_run()
    {
        var (list, time) = (_folder.At("list"), new FakeTimeProvider());
        var check = CheckOf(list, time);
        async Task<IReadOnlyList<RingProblem>> WarningsAfterAsync(int minutes)
        {
            time.Advance(TimeSpan.FromMinutes(minutes));
            return (await check.RunAsync(Cancel)).Warnings;
        }
        Assert.Empty(await WarningsAfterAsync(0));
        Assert.Empty(await WarningsAfterAsync(9));
        var warning = Assert.Single(await WarningsAfterAsync(2));
        Assert.Contains(ProblemKind.Of(warning.Problem)!, ProblemKind.Reminded);
        SuggestedCommand.AssertWorks(warning.Fix);

        await RunAsync("list-replaced", list, "connect-dns=0");
        Assert.Empty(await WarningsAfterAsync(1));
        Assert.Equal(warning, Assert.Single(await WarningsAfterAsync(11)));

        // The machine's clock was set back.
        File.SetLastWriteTimeUtc(list, DateTime.UtcNow.AddYears(-3));
        Assert.Empty(await WarningsAfterAsync(1));
    }

    [Fact]
    public void The_units_use_the_files_that_the_programs_name_and_the_package_has_their_scripts()
    {
        static string Text(string file) => File.ReadAllText(Path.Combine(Programs.Repository, file));
        var (requests, files) = (Text("config/systemd/connect-upkeep.path"), Text("config/systemd/connect-files.service"));
        Assert.Contains($"={Installation.RestartRequest}\n", requests, StringComparison.Ordinal);
        Assert.Contains($"={Installation.AuthorityRequest}\n", requests, StringComparison.Ordinal);
        Assert.Contains($"list-replaced {Installation.ReplacedList}\n", files, StringComparison.Ordinal);
        Assert.Contains($"trim-log {Installation.DataFolder}/{OptionFile.ErrorLog}\n", files, StringComparison.Ordinal);
        Assert.Matches("(?s)list-replaced.*trim-log", Text("scripts/package"));
    }

    private static ReplacedProgramsCheck CheckOf(string list, TimeProvider time) =>
        new(new() { Name = "n1" }, RingCommands.Installed(Engine.MariaDB), time) { List = list };

    private static async Task RunAsync(string script, params string[] arguments)
    {
        var result = await Tool.RunAsync([Programs.Configuration(script), .. arguments], TimeSpan.FromMinutes(2), Cancel);
        Assert.Equal((0, ""), (result.ExitCode, result.Output));
    }
}
