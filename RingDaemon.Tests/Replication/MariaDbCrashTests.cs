using System.Data.Common;
using Connect.Cli.Local;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Replication;

/// <summary>Statements that crash or hang MariaDB if they run at the same time.</summary>
[Trait("Run", "slow")]
public sealed class MariaDbCrashTests(TestServers servers)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Without protection, the server fails within 40 changes. The peers wait as the daemons of all releases do.</summary>
    [Fact]
    public async Task The_position_can_be_set_while_other_nodes_and_the_own_daemon_wait_for_one()
    {
        using var server = await servers.StartAsync(Engine.MariaDB);
        var (position, never) = (GtidSet.Parse(Engine.MariaDB, "7-7-1,8-8-1"), GtidSet.Parse(Engine.MariaDB, "7-7-99"));
        using var first = server.Login(server.Accounts.Peer);
        using var second = server.Login(server.Accounts.Peer);
        using var stop = new CancellationTokenSource();
        async Task RepeatAsync(Func<Task> wait)
        {
            while (!stop.IsCancellationRequested)
                await Eventually.AnsweredAsync(wait);
        }
        Task WaitAsync(Database peer) => peer.RunAsync(c => c.ExecuteScalar<int>("SELECT MASTER_GTID_WAIT('7-7-99', 0.01)"), Soon, Cancel);
        var waiters = Task.WhenAll(
            RepeatAsync(() => Record.ExceptionAsync(() => WaitAsync(first)).AsTask()),
            RepeatAsync(() => Record.ExceptionAsync(() => WaitAsync(second)).AsTask()),
            RepeatAsync(() => server.Own.WaitForAsync(never, TimeSpan.FromMilliseconds(50), Cancel))
        );

        for (var change = 0; change < 60; change++)
        {
            await Eventually.IsTrueAsync(async () => await CountAsync(server, "STATE LIKE '%MASTER_GTID_WAIT%'") > 0);
            await server.Replication.AdoptAsync(position, Cancel);
        }
        await stop.CancelAsync();
        await waiters;

        Assert.Equal(position, await server.Replication.PositionAsync(Cancel));
        Assert.Null((await server.Replication.StatusAsync(Cancel)).Source);
        await WaitAsync(first);

        // A failure leaves the account open too, and the session's changes are logged again.
        using var daemon = server.Login(server.Accounts.Daemon);
        await Assert.ThrowsAnyAsync<DbException>(() => daemon.RunAsync(c => MariaDbPosition.Set(c, TestServer.Schema, "x"), Soon, Cancel));
        Assert.Equal(1, await daemon.RunAsync(c => c.ExecuteScalar<int>("SELECT @@SESSION.sql_log_bin"), Soon, Cancel));
        using var later = server.Login(server.Accounts.Peer);
        await WaitAsync(later);
    }

    [Fact]
    public async Task The_status_is_answered_without_a_query_for_it_until_the_server_has_ended_a_stop()
    {
        var pair = await servers.StartManyAsync(Engine.MariaDB, 2);
        using var source = pair[0];
        using var replica = pair[1];
        await RingStories.PointAsync(replica, source);
        await RingStories.RunningAsync(replica);
        // The applier does not stop while it waits for this row.
        using var blocker = replica.LoginAsAdmin();
        await source.AdminAsync("CREATE TABLE connect.held (i INT PRIMARY KEY); INSERT INTO connect.held VALUES (1)");
        await RingStories.EqualAsync(pair);
        await blocker.RunAsync(c => c.Execute("BEGIN; SELECT * FROM connect.held FOR UPDATE"), Soon, Cancel);
        await source.AdminAsync("UPDATE connect.held SET i = 2");
        await Eventually.IsTrueAsync(async () => await CountAsync(replica, "STATE LIKE '%rows_log_event%'") > 0);

        // The caller of these channels gives up at once, as after the driver's time-out.
        var abandoned = new MariaDbChannels();
        using var daemon = replica.Login(replica.Accounts.Daemon);
        await Assert.ThrowsAsync<TimeoutException>(() =>
            daemon.RunAsync(c => abandoned.Stop(c, () => throw new TimeoutException()), Soon, Cancel)
        );

        var stopping = Record.ExceptionAsync(() => replica.Own.StopAsync(Cancel)).AsTask();
        await Eventually.IsTrueAsync(async () => await CountAsync(replica, "INFO = 'STOP SLAVE'") > 0);
        const string Queries = "SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'COM_SHOW_SLAVE_STATUS'";
        var before = await replica.AdminAsync<string>(Queries);
        Assert.Equal(source.Address, (await replica.Replication.StatusAsync(Cancel)).Source);
        Assert.Null((await Eventually.AnsweredAsync(() => replica.Own.SecondStatusAsync(Cancel))).Source);
        var row = (await daemon.RunAsync(c => abandoned.Read(c), Soon, Cancel))!;
        Assert.Equal(("No", "STOP SLAVE does not end"), (row["Slave_IO_Running"], row["Last_IO_Error"]));
        Assert.Equal(before, await replica.AdminAsync<string>(Queries));

        await blocker.RunAsync(c => c.Execute("ROLLBACK"), Soon, Cancel);
        await stopping;
        await Eventually.IsTrueAsync(async () => !(await replica.Replication.StatusAsync(Cancel)).Applying);
        Assert.NotEqual(before, await replica.AdminAsync<string>(Queries));
        await RingStories.PointAsync(replica, source);
        await RingStories.RunningAsync(replica);
        Assert.Equal("Yes", await daemon.RunAsync(c => abandoned.Read(c)!["Slave_IO_Running"], Soon, Cancel));
    }

    [Fact]
    public void Only_the_type_that_guards_the_status_stops_replication()
    {
        var files = Directory.EnumerateFiles(Path.Combine(Programs.Repository, "RingDaemon"), "*.cs", SearchOption.AllDirectories);
        var stopping = files.Where(file => File.ReadAllText(file).Contains("\"STOP SLAVE", StringComparison.Ordinal));
        // The other two run their stops inside MariaDbChannels.Stop.
        string[] known = ["MariaDbAppliers.cs", "MariaDbChannels.cs", "MariaDbReplication.cs"];
        Assert.Equal(known, stopping.Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    private static Task<long> CountAsync(TestServer server, string sessions) =>
        server.AdminAsync<long>($"SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE {sessions}");
}
