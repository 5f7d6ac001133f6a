using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Health;

namespace Connect.RingDaemon.Tests.Daemon;

public sealed class OwnServerWatchTests
{
    private readonly FakeServer _server = new();
    private readonly OwnServerWatch _watch;

    public OwnServerWatchTests() => _watch = new(_server, new DatabaseSettings(), TimeProvider.System);

    /// <summary>Otherwise the old identity would be stored after a resync, and the node would stay joining forever.</summary>
    [Theory]
    [InlineData("identity")]
    [InlineData("settings")]
    [InlineData("status")]
    public async Task If_a_server_is_changed_during_a_check_it_is_checked_again(string during)
    {
        await ChangedDuringAsync(during, _watch.Changed);
        Assert.Null(_watch.Identity);
        Assert.NotNull(_watch.Fault);
        await _watch.LookAsync(TestContext.Current.CancellationToken);
        Assert.Equal(2u, _watch.Identity?.ServerId);
        Assert.Null(_watch.Fault);
    }

    [Theory]
    [InlineData("identity")]
    [InlineData("settings")]
    [InlineData("status")]
    public async Task If_a_server_restarts_during_a_check_its_identity_is_read_again(string during)
    {
        await ChangedDuringAsync(during, () =>
        {
            _watch.Found(Finding.Refused);
            _watch.Found(Finding.Up);
        });
        Assert.NotNull(_watch.Fault);
        await _watch.LookAsync(TestContext.Current.CancellationToken);
        Assert.Equal(2u, _watch.Identity?.ServerId);
    }

    [Fact]
    public async Task A_server_with_a_wrong_setting_is_used_after_the_setting_is_repaired()
    {
        _server.SettingFaults = [new("sync_binlog", "0", "1", "a crash", "SET GLOBAL sync_binlog = 1")];
        await _watch.LookAsync(TestContext.Current.CancellationToken);
        Assert.Contains("sync_binlog", _watch.Fault, StringComparison.Ordinal);
        _server.SettingFaults = [];
        await _watch.LookAsync(TestContext.Current.CancellationToken);
        Assert.Null(_watch.Fault);
    }

    [Fact]
    public async Task Only_a_server_that_runs_but_cannot_be_used_needs_a_restart()
    {
        var cancel = TestContext.Current.CancellationToken;
        _watch.Found(Finding.Up);
        Assert.False(_watch.NeedsRestart);
        _server.Asked = _ => throw new DatabaseUnavailableException("it did not answer within 2000 ms");
        await _watch.LookAsync(cancel);
        Assert.True(_watch.NeedsRestart);
        _watch.Found(Finding.Refused);
        Assert.False(_watch.NeedsRestart);

        _watch.Found(Finding.Up);
        _server.Asked = _ => Task.CompletedTask;
        _server.SettingFaults = [new("sync_binlog", "0", "1", "a crash", "SET GLOBAL sync_binlog = 1")];
        await _watch.LookAsync(cancel);
        Assert.True(_watch.NeedsRestart);
        _server.SettingFaults = [];
        await _watch.LookAsync(cancel);
        Assert.False(_watch.NeedsRestart);
    }

    [Fact]
    public async Task The_cause_is_that_of_the_fault_which_is_reported()
    {
        _watch.Compared(TableDifferences.None, "a column is missing");
        await _watch.LookAsync(TestContext.Current.CancellationToken);
        Assert.Equal(ProblemCause.ChangedTables, _watch.Cause);
        _watch.Found(Finding.Refused);
        Assert.Equal(ProblemCause.Unknown, _watch.Cause);
        _watch.Found(Finding.Up);
        _server.SettingFaults = [new("sync_binlog", "0", "1", "a crash", "SET GLOBAL sync_binlog = 1")];
        await _watch.LookAsync(TestContext.Current.CancellationToken);
        Assert.Equal(ProblemCause.WrongSetting, _watch.Cause);
    }

    [Fact]
    public async Task An_answer_that_cannot_be_read_is_a_fault_until_the_next_good_answer()
    {
        _server.Asked = _ => throw new FormatException("an unknown GTID");
        await _watch.LookAsync(TestContext.Current.CancellationToken);
        Assert.Contains("an unknown GTID", _watch.Fault, StringComparison.Ordinal);
        _server.Asked = _ => Task.CompletedTask;
        await _watch.LookAsync(TestContext.Current.CancellationToken);
        Assert.Null(_watch.Fault);
    }

    private async Task ChangedDuringAsync(string question, Action change)
    {
        _server.Asked = asked =>
        {
            if (asked != question)
                return Task.CompletedTask;
            change();
            return Task.CompletedTask;
        };
        await _watch.LookAsync(TestContext.Current.CancellationToken);
        _server.Asked = _ => Task.CompletedTask;
        _server.Identity = _server.Identity with { ServerId = 2, Origin = "2" };
    }
}
