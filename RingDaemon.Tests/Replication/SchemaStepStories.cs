using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class SchemaStepStories(TestServers servers)
{
    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task A_server_with_data_of_an_older_version_runs_the_newer_steps_outside_its_binary_log(Engine engine)
    {
        var server = await servers.StartAsync(engine);
        Assert.Equal(BoardSchema.Steps.Count, (await server.Replication.IdentityAsync()).SchemaStep);
        await server.AdminAsync("SET sql_log_bin = 0; DROP VIEW connect.schema_step; DROP TABLE connect.heartbeat");
        Assert.Equal(1, (await server.Replication.IdentityAsync()).SchemaStep);
        server.Kill();

        await server.StartAsync();
        Assert.Equal(BoardSchema.Steps.Count, (await server.Replication.IdentityAsync()).SchemaStep);
        Assert.Equal(0, await server.AdminAsync<long>("SELECT COUNT(*) FROM connect.heartbeat"));
        Assert.True((await server.Replication.PositionAsync()).IsEmpty);
        server.Dispose();
    }
}
