using System.Diagnostics;
using Connect.Cli.Local;
using Connect.LoadTests.Ring;
using Xunit;

namespace Connect.RingDaemon.Tests.Local;

public sealed class ProcessTests : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    private readonly TemporaryFolder _temporary = new();

    public void Dispose()
    {
        foreach (var process in ProcessTable.Marked(_temporary.Path))
            process.Send(Signal.Kill);
        _temporary.Dispose();
    }

    [Fact]
    public void A_reused_process_id_is_not_mistaken_for_the_earlier_process()
    {
        var me = ProcessIdentity.Of(Environment.ProcessId)!;
        Assert.True(me.IsAlive);
        var earlier = me with { StartTicks = me.StartTicks - 1 };
        Assert.False(earlier.IsAlive);
        Assert.False(earlier.Send(Signal.Stop));
        Assert.False((me with { Boot = "another boot" }).IsAlive);
    }

    [Theory]
    [InlineData('Z', 1, 'Z')]
    [InlineData('Z', 2, 'R')]
    [InlineData('T', 2, 'T')]
    public void A_process_runs_until_its_last_thread_has_ended(char ofFirstThread, int threads, char expected)
    {
        var stat = $"812 (haproxy) {ofFirstThread} 1 812 812 0 -1 4228108 950 0 0 0 3 1 0 0 20 0 {threads} 0 8110754 0 0";
        Assert.Equal(expected, ProcessTable.ParseStat(stat).State);
        Assert.Equal(expected, ProcessUsage.Parse(stat).State);
    }

    [Fact]
    public void A_process_file_reports_no_process_after_it_has_ended()
    {
        var file = new ProcessFile(_temporary.At("x.pid"));
        Assert.Null(file.Running);
        var me = ProcessIdentity.Of(Environment.ProcessId)!;
        file.Write(me);
        Assert.Equal(me, file.Running);
        file.Write(me with { StartTicks = 1 });
        Assert.Null(file.Running);
        Assert.NotNull(file.Read());
    }

    [Fact]
    public async Task A_started_process_has_its_own_session_and_log_and_is_found_by_its_mark()
    {
        var process = Start("echo hello; exec sleep 60");
        await Eventually.IsTrueAsync(() => LogTail.Lines(_temporary.At("log/x.log"), 1) is ["hello"]);
        Assert.Equal(process.Identity, Assert.Single(ProcessTable.Marked(_temporary.Path)));
        var stat = await File.ReadAllTextAsync($"/proc/{process.Identity.Pid}/stat", TestContext.Current.CancellationToken);
        Assert.Equal(process.Identity.Pid.ToString(), stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[3]); // session id
        await process.StopAsync(Deadline);
        Assert.False(process.IsAlive);
        Assert.Null(new ProcessFile(_temporary.At("x.pid")).Read());
    }

    [Fact]
    public async Task Killing_by_the_mark_ends_a_process_and_its_child()
    {
        Start("sh -c 'echo child; kill -STOP $$' & wait");
        await Eventually.IsTrueAsync(() => LogTail.Lines(_temporary.At("log/x.log"), 1) is ["child"]);
        var both = ProcessTable.Marked(_temporary.Path).ToList();
        Assert.Equal(2, both.Count);
        var cancel = TestContext.Current.CancellationToken;
        Assert.Empty(await ProcessHandle.KillMarkedAsync(_temporary.Path, ProcessTable.Mark, Deadline, cancel));
        Assert.DoesNotContain(both, process => process.IsAlive);
    }

    [Fact]
    public async Task A_frozen_process_can_be_stopped()
    {
        var process = Start("exec sleep 60");
        process.Identity.Send(Signal.Stop);
        await Eventually.IsTrueAsync(() => process.Identity.IsStopped);
        await process.StopAsync(Deadline);
        Assert.False(process.IsAlive);
    }

    [Fact]
    public async Task A_process_that_ignores_SIGTERM_is_killed()
    {
        var process = Start("trap '' TERM; echo deaf; while :; do sleep 60; done");
        await Eventually.IsTrueAsync(() => LogTail.Lines(_temporary.At("log/x.log"), 1).Count == 1);
        await process.StopAsync(TimeSpan.FromMilliseconds(100));
        Assert.False(process.IsAlive);
    }

    [Fact]
    public async Task The_guard_runs_its_command_when_its_owner_ends_without_dismissing_it()
    {
        var made = _temporary.At("taken-down");
        using (Guard.Start(["touch", made], _temporary.At("guard.log")))
        {
            Assert.False(File.Exists(made));
        }
        await Eventually.IsTrueAsync(() => File.Exists(made));
    }

    [Fact]
    public void A_dismissed_guard_does_not_run_its_command()
    {
        var made = _temporary.At("taken-down");
        using (var guard = Guard.Start(["touch", made], _temporary.At("guard.log")))
            guard.Dismiss(); // returns after the guard has ended
        Assert.False(File.Exists(made));
    }

    [Fact]
    public async Task The_guard_runs_its_command_when_its_owner_is_killed()
    {
        // Simulates the death of `up` with a shell: SIGKILL ends the pipe's only writer.
        var made = _temporary.At("taken-down");
        var script = $"sleep 60 | sh -c 'read -r word || touch {made}'";
        using var shell = Process.Start(new ProcessStartInfo("/bin/sh", (string[])["-c", script]))!;
        ProcessIdentity? sleep = null;
        await Eventually.IsTrueAsync(() => (sleep = ChildNamed(shell.Id, "sleep")) is not null);
        Assert.False(File.Exists(made));
        sleep!.Send(Signal.Kill);
        await Eventually.IsTrueAsync(() => File.Exists(made));
        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);
    }

    private static ProcessIdentity? ChildNamed(int parent, string name) =>
        File.ReadAllText($"/proc/{parent}/task/{parent}/children")
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(int.Parse)
            .Where(pid => File.Exists($"/proc/{pid}/comm") && File.ReadAllText($"/proc/{pid}/comm").Trim() == name)
            .Select(ProcessIdentity.Of)
            .FirstOrDefault();

    private ProcessHandle Start(string script) =>
        ProcessHandle.Start(new(["/bin/sh", "-c", script], _temporary.At("log/x.log"), _temporary.Path), new(_temporary.At("x.pid")));
}
