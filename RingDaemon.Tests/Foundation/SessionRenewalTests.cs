using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Foundation;

/// <summary>Tests that cause <see cref="Database.RenewSessions"/>. It closes the sessions of the whole process, including those of other
/// tests, so these tests run alone.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class RenewsSessions;

[Collection<RenewsSessions>, Trait("Run", "slow")]
public sealed class SessionRenewalTests(TestServers servers)
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task After_a_renewal_each_thread_opens_a_new_session_and_keeps_it()
    {
        using var server = await servers.StartAsync(Engine.MariaDB);
        using var database = new Database(server, server.Accounts.Board, TestServer.Schema, tls: false, maxThreads: 1);
        Task<long> SessionAsync() => database.RunAsync(c => c.ExecuteScalar<long>("SELECT CONNECTION_ID()"), Long);
        var before = await SessionAsync();
        Database.RenewSessions();
        var after = await SessionAsync();
        Assert.NotEqual(before, after);
        Assert.Equal(after, await SessionAsync());
    }
}
