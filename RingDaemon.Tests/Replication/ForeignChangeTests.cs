using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Replication;
using Dapper;
using Xunit;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class ForeignChangeTests(TestServers servers)
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    /// <summary>MariaDB reads the whole table for each row, because there is no primary key. That would take minutes here.</summary>
    [Fact]
    public async Task Posts_need_not_wait_for_a_long_change_in_another_schema()
    {
        var pair = await servers.StartManyAsync(Engine.MariaDB, 2);
        var (source, replica) = (pair[0], pair[1]);
        await RingStories.PointAsync(replica, source);
        await RingStories.RunningAsync(replica);
        await source.AdminAsync("CREATE DATABASE app; USE app; CREATE TABLE log SELECT seq AS a FROM seq_1_to_60000");
        await source.WriteAsync(1); // the applier treats a change directly after CREATE TABLE differently
        await source.AdminAsync("DELETE FROM app.log");
        await source.WriteAsync(1);
        await Eventually.IsTrueAsync(async () => await ForeignSchemaAsync(replica) == "app");

        await replica.Replication.FilterAsync(ReplicationFilter.BoardAndAccounts);
        await RingStories.RunningAsync(replica);
        await RingStories.EqualAsync(pair);
        foreach (var server in pair)
            server.Dispose();
    }

    private static async Task<string?> ForeignSchemaAsync(TestServer server)
    {
        using var daemon = new Database(server.Address, server.Accounts.Daemon, null, tls: false, maxThreads: 1);
        return await daemon.RunAsync(
            connection =>
                ApplierActivity.ForeignSchema(connection.Query("SHOW PROCESSLIST").Cast<IDictionary<string, object?>>(), TestServer.Schema),
            Soon
        );
    }
}
