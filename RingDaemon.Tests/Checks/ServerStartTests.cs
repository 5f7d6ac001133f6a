using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Daemon;
using Connect.RingDaemon.Tests.Local;
using Connect.RingDaemon.Tests.Replication;
using Connect.RingDaemon.Tests.Ring;

namespace Connect.RingDaemon.Tests.Checks;

/// <summary>What the start of a node's database server does with its binary logs and its system tables.</summary>
[Trait("Run", "slow")]
public sealed class ServerStartTests(TestServers servers) : IDisposable
{
    private const string Expiry = "SELECT @@GLOBAL.binlog_expire_logs_seconds";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Engine.MariaDB, "DO 0", 3600)]
    [InlineData(Engine.MySQL, "DO 0", 3600, Traits = ["Run", "all"])]
    [InlineData(Engine.MySQL, "SET PERSIST binlog_expire_logs_seconds = 7200", 7200, Traits = ["Run", "all"])]
    public async Task A_start_deletes_no_log_and_the_operators_expiry_counts_when_no_rows_are_lost(Engine engine, string sql, int seconds)
    {
        using var server = await servers.StartAsync(engine, "binlog_expire_logs_seconds = 3600");
        using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
        (server.Settings.StateFolder, server.Settings.Database.DataFolder) = (_folder.Path, server.DataFolder);
        var lost = new LostRows(daemon, new(new StateFile<RowLoss>(_folder.Path, RowLoss.File)), new FakeAudit(), TimeProvider.System);
        await server.AdminAsync(sql);
        await server.WriteAsync(10);
        var log = Path.Combine(server.DataFolder, await server.NewestLogAsync());
        await server.AdminAsync("TRUNCATE connect.post; FLUSH BINARY LOGS");
        server.Kill();
        foreach (var file in Directory.GetFiles(server.DataFolder, "binlog.0*"))
            File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddDays(-8));

        server.StartsAsNode = true;
        await server.StartAsync();
        lost.Add(["post"], []);
        var check = NewCheck();
        await RunAsync(check);
        await server.AdminAsync("FLUSH BINARY LOGS");
        Assert.True(File.Exists(log));

        lost.Settle(accepted: true, foundNone: false);
        await RunAsync(check);
        Assert.Equal(seconds, await server.AdminAsync<int>(Expiry));
        await RunAsync(check);
        await Eventually.IsTrueAsync(() => Task.FromResult(!File.Exists(log)));

        // Also after a restart of the daemon.
        await server.AdminAsync("SET GLOBAL binlog_expire_logs_seconds = 0");
        await RunAsync(NewCheck());
        Assert.Equal(0, await server.AdminAsync<int>(Expiry));

        LogExpiryCheck NewCheck() =>
            new(daemon, server.Settings, lost, new FakeAudit(), () => true, () => { })
            {
                OptionFolder = Path.GetDirectoryName(server.DataFolder)!,
                PurgeAfter = TimeSpan.Zero,
                Deadline = TimeSpan.FromMinutes(2),
            };

        static Task RunAsync(LogExpiryCheck check) => check.RunAsync(default);
    }

    [Theory]
    [InlineData("", 604_800)]
    [InlineData("[mysqld]\nbinlog-expire-logs-seconds=0", 0)]
    [InlineData("[server]\r\n loose_binlog_expire_logs_seconds = '2M' # long\r\n", 2 << 20)]
    [InlineData("[mariadb-10.11]\nexpire_logs_days = 0.5", 43_200)]
    [InlineData("[mariadb-11.8]\nexpire_logs_days = 1\n[client]\nexpire_logs_days = 2\n[mysqld]\n#expire_logs_days = 3", 604_800)]
    public void The_last_expiry_in_the_servers_option_files_counts(string own, uint seconds)
    {
        Directory.CreateDirectory(_folder.At("own"));
        File.WriteAllText(
            _folder.At("database.cnf"),
            $"[mariadbd]\nbinlog_expire_logs_seconds = 604800\n!includedir {_folder.At("own")}\n"
        );
        File.WriteAllText(_folder.At("own/logs.cnf"), own);
        File.WriteAllText(_folder.At("own/logs.cnf.old"), "[mysqld]\nexpire_logs_days = 9");
        Assert.Equal(new(seconds), ConfiguredExpiry.Read(_folder.Path, _folder.Path, Engine.MariaDB, "10.11.19-MariaDB"));
    }

    [Fact]
    public async Task Old_system_tables_are_reported_and_the_next_start_upgrades_them_outside_the_log()
    {
        using var server = await servers.StartAsync(Engine.MariaDB);
        await server.WriteAsync(3);
        await server.AdminAsync("SET sql_log_bin = 0; DROP VIEW sys.version");
        var (position, digest) = (await server.Replication.PositionAsync(), await server.DigestAsync());
        await File.WriteAllTextAsync(Directory.GetFiles(server.DataFolder, "*_upgrade_info").Single(), "10.6.18-MariaDB");
        var check = VersionCheck(server.DataFolder, await server.AdminAsync<string>("SELECT VERSION()"));
        Assert.Equal(ProblemKind.OldSystemTables.Name, Assert.Single((await check.RunAsync(default)).Warnings).Problem);

        server.Kill();
        server.StartsAsNode = true;
        await server.StartAsync();
        Assert.Empty((await check.RunAsync(default)).Warnings);
        Assert.Equal(1, await server.AdminAsync<int>("SELECT COUNT(*) FROM sys.version"));
        Assert.Equal((position, digest), (await server.Replication.PositionAsync(), await server.DigestAsync()));
    }

    [Fact]
    public async Task Servers_of_different_series_are_named()
    {
        Assert.Empty((await VersionCheck(null, "MariaDB 10.11.6", "MariaDB 10.11.19").RunAsync(default)).Warnings);
        var mixed = await VersionCheck(null, "MariaDB 10.11.6", "MariaDB 11.8.3", "MariaDB 10.11.19").RunAsync(default);
        Assert.StartsWith("MariaDB 10.11 on n1, n3; MariaDB 11.8 on n2.", Assert.Single(mixed.Warnings).Reason, StringComparison.Ordinal);
    }

    private static ServerVersionCheck VersionCheck(string? data, params string?[] versions)
    {
        var view = Members.View(string.Join(' ', versions.Select((_, i) => $"n{i + 1}")));
        var members = view.Members.Zip(versions, (m, version) => m with { Facts = m.Facts with { EngineVersion = version! } });
        var settings = new NodeSettings { Name = "n1", Database = { Engine = Engine.MariaDB, DataFolder = data } };
        return new(settings, () => view with { Members = [.. members] });
    }
}
