using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Logs;
using Xunit;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class BinaryLogFilesTests(TestServers servers)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(2);

    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task A_server_whose_binary_logs_were_removed_forgets_them_and_starts_again_with_its_last_posts(Engine engine)
    {
        var server = await servers.StartAsync(engine);
        using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
        // The first logs were purged, so the names of new files begin again with a lower number.
        for (var i = 0; i < 3; i++)
            await server.AdminAsync("FLUSH BINARY LOGS");
        var newest = (await server.Replication.LogEndAsync()).File;
        await daemon.RunAsync(connection => BinaryLogFiles.ForgetBefore(connection, $"binlog.{newest:000000}"), Soon);
        await server.AdminAsync("FLUSH BINARY LOGS");
        await server.WriteAsync(3);
        var before = await server.Replication.LogEndAsync();
        Assert.Empty((await LookAsync()).Missing);

        var (reader, start) = (new LogReader(TestServer.Schema), new LogPlace($"binlog.{before.File:000000}", 4));
        Assert.True((await daemon.RunAsync(c => reader.Read(c, start), Soon)).HasAllFiles);
        File.Delete(Path.Combine(server.DataFolder, start.File));
        Assert.False((await daemon.RunAsync(c => reader.Read(c, start), Soon)).HasAllFiles);

        Remove();
        var (missing, next) = await LookAsync();
        Assert.True(missing.Count >= 2);
        Assert.Null(next);
        await daemon.RunAsync(BinaryLogFiles.StartNew, Soon);
        var after = await server.Replication.LogEndAsync();
        Assert.False(after.IsBefore(before), $"this looks like a reset: {before}, then {after}");
        // MariaDB keeps a log until its last transaction is in the tables for certain.
        await Eventually.IsTrueAsync(async () =>
        {
            (missing, next) = await LookAsync();
            if (missing.Count == 0)
                return true;
            await daemon.RunAsync(connection => BinaryLogFiles.ForgetBefore(connection, next!), Soon);
            return false;
        });

        await server.WriteAsync(4);
        var position = await server.Replication.PositionAsync();
        // The binary log completes transactions that the tables have only prepared. Without it, a killed server loses the last one.
        await server.AdminAsync("FLUSH ENGINE LOGS");
        server.Kill();
        Remove();
        server.StartsAsNode = true;
        await server.StartAsync();
        Assert.Equal(7, await server.AdminAsync<long>("SELECT COUNT(*) FROM connect.post"));
        if (engine == Engine.MySQL)
            Assert.Equal(position, await server.Replication.PositionAsync());
        server.Dispose();

        Task<(IReadOnlyList<string> Missing, string? Next)> LookAsync() => daemon.RunAsync(BinaryLogFiles.Look, Soon);

        void Remove()
        {
            foreach (var file in Directory.GetFiles(server.DataFolder, "binlog.0*"))
                File.Delete(file);
        }
    }
}
