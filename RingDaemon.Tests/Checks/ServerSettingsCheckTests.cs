using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Daemon;
using Connect.RingDaemon.Tests.Foundation;
using Xunit;

namespace Connect.RingDaemon.Tests.Checks;

[Collection<RenewsSessions>]
public sealed class ServerSettingsCheckTests
{
    private static readonly SettingFault Unsafe = new("sync_binlog", "0", "1", "posts could be lost", "SET GLOBAL sync_binlog = 1");

    private readonly FakeServer _server = new();
    private readonly OwnServerWatch _own;
    private readonly ServerSettingsCheck _check;

    public ServerSettingsCheckTests()
    {
        _own = new(_server, new DatabaseSettings(), TimeProvider.System);
        _check = new(_own, new NodeSettings { Name = "n2" }, RingCommands.InFolder("/ring"));
        _own.Found(Finding.Up);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_setting_that_is_changed_on_a_running_server_is_reported_with_the_statement_that_repairs_it()
    {
        await _own.LookAsync(Cancel);
        Assert.Empty((await _check.RunAsync(Cancel)).Problems);
        _server.SettingFaults = [Unsafe];
        await AssertReportedAsync();
    }

    [Fact]
    public async Task A_setting_that_keeps_the_node_out_of_service_is_reported_with_the_same_statement()
    {
        _server.SettingFaults = [Unsafe];
        await _own.LookAsync(Cancel);
        Assert.Contains((await AssertReportedAsync()).Reason, _own.Fault, StringComparison.Ordinal); // so status does not report it twice
    }

    [Fact]
    public async Task After_the_repair_of_a_setting_that_sessions_keep_new_sessions_are_opened()
    {
        await _own.LookAsync(Cancel);
        foreach (
            var (faults, renewals) in new (SettingFault[], int)[]
            {
                ([Unsafe], 0),
                ([], 0),
                ([Unsafe, Unsafe with { Variable = "binlog_format", IsKeptBySessions = true }], 0),
                ([Unsafe], 1),
                ([], 1),
            }
        )
        {
            _server.SettingFaults = faults;
            await _check.RunAsync(Cancel);
            Assert.Equal(renewals, _own.SessionRenewals);
        }
    }

    private async Task<RingProblem> AssertReportedAsync()
    {
        var problem = Assert.Single((await _check.RunAsync(Cancel)).Problems);
        Assert.Equal("./connect sql n2 'SET GLOBAL sync_binlog = 1' --data /ring", problem.Fix);
        return problem;
    }
}
