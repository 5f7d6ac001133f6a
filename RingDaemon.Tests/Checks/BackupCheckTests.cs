using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Tests.Local;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Checks;

[Trait("Run", "slow")]
public sealed class BackupCheckTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    /// <summary>A new check each time, as after a restart of the daemon.</summary>
    private BackupCheck Check => new(new NodeSettings { Name = "n1", StateFolder = _folder.Path }, _time);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_backup_that_failed_or_is_too_old_is_a_warning_until_the_next_good_one()
    {
        Assert.Empty(await WarningsAsync());
        Check.Receive(new("The disk is full.", 48));
        var failed = Assert.Single(await WarningsAsync());
        Assert.Equal(("its last backup failed", "0 h ago: The disk is full."), (failed.Problem, failed.Reason));

        Check.Receive(new(null, 48));
        _time.Advance(TimeSpan.FromHours(48));
        Assert.Empty(await WarningsAsync());
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal("its last backup is too old", Assert.Single(await WarningsAsync()).Problem);

        File.Delete(Assert.Single(Directory.GetFiles(_folder.Path)));
        Assert.Empty(await WarningsAsync());
    }

    [Fact]
    public async Task A_backup_from_a_clock_that_was_ahead_does_not_count_as_recent()
    {
        var ahead = new MovableClock(_time) { Offset = TimeSpan.FromDays(30) };
        new BackupCheck(new NodeSettings { Name = "n1", StateFolder = _folder.Path }, ahead).Receive(new(null, 48));
        Assert.Equal("its age is unknown: its time is 720 h in the future", Assert.Single(await WarningsAsync()).Reason);
    }

    private async Task<IReadOnlyList<RingProblem>> WarningsAsync() => (await Check.RunAsync(CancellationToken.None)).Warnings;
}
