using System.Diagnostics;
using Connect.Cli.Local;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Tests.Health;

public sealed class ProcessSampleTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task A_process_that_computes_is_busy_until_it_is_frozen()
    {
        using var process = Process.Start("sh", ["-c", "while :; do :; done"]);
        try
        {
            ProcessSample Sample() => ProcessSample.Of(process.Id, withThreads: true)!;
            await Eventually.IsTrueAsync(() => Sample().Processor > TimeSpan.Zero && Sample().ExcuseSince(null, Interval) == Excuse.Busy);
            ProcessIdentity.Of(process.Id)!.Send(Signal.Stop);
            await Eventually.IsTrueAsync(() => Sample().Threads is [{ Name: "sh", State: 'T' }]);
            Assert.Equal(Excuse.None, Sample().ExcuseSince(Sample(), Interval));
            Assert.Equal(Environment.ProcessId, Sample().Parent);
        }
        finally
        {
            process.Kill();
        }
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Null(ProcessSample.Of(process.Id));
    }

    [Theory]
    [InlineData('S', 0.2, 0, Excuse.None)]
    [InlineData('S', 2, 0, Excuse.Busy)]
    [InlineData('R', 0, 0, Excuse.Busy)]
    [InlineData('D', 0, 0, Excuse.WaitsForDisk)]
    [InlineData('S', 0, 1, Excuse.WaitsForDisk)]
    [InlineData('t', 0, 0, Excuse.Debugged)]
    public void One_thread_or_the_work_since_the_last_look_can_be_an_excuse(char state, double seconds, int pages, Excuse expected)
    {
        var before = new ProcessSample("one", Parent: 1, TimeSpan.Zero, PagesRead: 0);
        var now = new ProcessSample("one", Parent: 1, TimeSpan.FromSeconds(seconds), pages)
        {
            Threads = [new("first", 'S', ""), new("second", state, "")],
        };
        Assert.Equal(expected, now.ExcuseSince(before, Interval));
    }
}
