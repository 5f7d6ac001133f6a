using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Replication;
using Connect.RingDaemon.Tests.Ring;
using Dapper;

namespace Connect.RingDaemon.Tests.Checks;

/// <summary>Nodes without certificates. The test's connections come from 127.0.0.1. The node believes that it has another
/// address.</summary>
[Trait("Run", "slow")]
public sealed class MemberAddressCheckTests(TestServers servers)
{
    private const string Here = "127.0.0.1",
        Elsewhere = "192.0.2.1";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    [InlineData(Engine.MariaDB)]
    public async Task Shared_accounts_work_only_from_members_and_from_nodes_that_may_join(Engine engine)
    {
        using var server = await servers.StartAsync(engine);
        var initConnect = await server.AdminAsync<string>("SELECT @@GLOBAL.init_connect");
        var settings = new NodeSettings { Name = "n1", Database = { Host = Elsewhere, MembersOnly = true } };
        var membership = new NoMembership();
        using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
        var check = new MemberAddressCheck(settings, membership, daemon, RingCommands.InFolder("r"));

        await SeeAsync(Member("n2", "127.0.0.11"), Member("n3", Here, Liveness.Left));
        Assert.Equal(server.Accounts.Shared, await RefusedAsync(server));
        Assert.Empty(await server.Replication.CheckSettingsAsync());

        await check.AdmitAsync(Here, hasCertificate: false, Cancel);
        await SeeAsync(Member("n2", "127.0.0.11"));
        Assert.Empty(await RefusedAsync(server));

        await SeeAsync(Member("n3", Here, Liveness.Unreachable));
        Assert.Empty(await RefusedAsync(server));

        await SeeAsync(Member("n3", Here, Liveness.Left));
        Assert.Equal(server.Accounts.Shared, await RefusedAsync(server));

        settings.Database.MembersOnly = false;
        await SeeAsync();
        Assert.Empty(await RefusedAsync(server));
        Assert.Equal(initConnect, await server.AdminAsync<string>("SELECT @@GLOBAL.init_connect"));

        async Task SeeAsync(params Member[] others)
        {
            membership.Current = new(1, [Member("n1", Elsewhere), .. others]);
            Assert.Empty((await Eventually.AnsweredAsync(() => check.RunAsync(Cancel))).Warnings);
        }
    }

    [Theory]
    [InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    [InlineData(Engine.MariaDB)]
    public async Task Only_an_allowed_address_can_replicate_and_a_refused_node_says_why(Engine engine)
    {
        using var source = await servers.StartAsync(engine);
        using var replica = await servers.StartAsync(engine);
        await source.WriteAsync(3);
        await AllowAsync(Elsewhere);
        await RingStories.PointAsync(replica, source);
        await Eventually.IsTrueAsync(async () => (await source.Log()).Contains("connect_replication", StringComparison.Ordinal));
        Assert.NotEqual(await source.DigestAsync(), await replica.DigestAsync());

        var member = Member("n2", Here);
        var view = new NoMembership { Current = new(1, [member with { Facts = member.Facts with { MysqlPort = source.Port } }]) };
        var logins = new LoginCheck(replica.Settings, replica.Accounts, view, RingCommands.InFolder("r"), (_, _, _) => Task.CompletedTask);
        await Eventually.IsTrueAsync(async () =>
            (await logins.RunAsync(Cancel)).Problems.Any(p => p.Fix.StartsWith("on n2: set database:membersOnly", StringComparison.Ordinal))
        );
        Assert.DoesNotContain((await logins.RunAsync(Cancel)).Problems, p => p.Cause == ProblemCause.ChangedAccount);

        await AllowAsync(Here);
        await RingStories.PointAsync(replica, source);
        await RingStories.EqualAsync(source, replica);

        async Task AllowAsync(string address)
        {
            using var daemon = source.Login(source.Accounts.Daemon, TestServer.Schema);
            await daemon.RunAsync(connection => AllowedAddresses.Set(connection, [System.Net.IPAddress.Parse(address)]), Deadline, Cancel);
        }
    }

    private static Member Member(string name, string host, Liveness liveness = Liveness.Alive) =>
        new(Members.View(name).Find(name)!.Facts with { MysqlHost = host, DaemonUrl = $"http://{host}:7081" }, 1, liveness);

    private static async Task<List<Account>> RefusedAsync(TestServer server)
    {
        List<Account> refused = [];
        foreach (var account in server.Accounts.All)
        {
            using var login = server.Login(account);
            if (await Record.ExceptionAsync(() => login.RunAsync(c => c.ExecuteScalar<int>("SELECT 1"), Deadline, Cancel)) is not { } error)
                continue;
            Assert.True(AllowedAddresses.IsRefusal(error), error.ToString());
            refused.Add(account);
        }
        return refused;
    }
}
