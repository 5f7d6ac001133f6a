using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Dapper;

namespace Connect.RingDaemon.Tests.Replication;

/// <summary>A statement must last ten seconds before it counts as stuck.</summary>
[Trait("Run", "all")]
public sealed class ServerSilenceTests(TestServers servers)
{
    [Theory]
    [InlineData(Engine.MySQL)]
    [InlineData(Engine.MariaDB)]
    public async Task A_statement_that_the_daemon_has_given_up_shows_that_a_server_hangs_behind_its_greeting(Engine engine)
    {
        using var server = await servers.StartAsync(engine);
        var daemon = server.Accounts.Daemon;
        using var watching = server.Login(daemon);
        using var asking = new Database(server, daemon, schema: null, tls: false, maxThreads: 1, driverSeconds: 300);
        var silence = new ServerSilence(watching, [daemon.User]);
        Task<SessionFinding> LookAsync() => silence.LookAsync(Task.Delay(TimeSpan.FromMinutes(1)));
        Assert.Equal(SessionFinding.Answers, await LookAsync());

        await Assert.ThrowsAsync<DatabaseUnavailableException>(() =>
            asking.RunAsync(connection => connection.Execute("SHOW STATUS WHERE SLEEP(200)"), TimeSpan.FromSeconds(5))
        );
        await Eventually.IsTrueAsync(async () => await LookAsync() == SessionFinding.Stuck, pause: TimeSpan.FromSeconds(1));

        server.Kill();
        await Eventually.IsTrueAsync(async () => await LookAsync() == SessionFinding.Answers);
    }
}
