using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Replication;
using Connect.RingDaemon.Tests.Ring;
using Dapper;

namespace Connect.RingDaemon.Tests.Tls;

/// <summary>Servers as on machines. The test's connections come from 127.0.0.1, and the node believes that it has another
/// address.</summary>
public sealed class MemberCertificateTests(TestServers servers) : IDisposable
{
    private const string Here = "127.0.0.1",
        Elsewhere = "192.0.2.1";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    private readonly Certificates _certificates = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ServerTls Without => new(true, _certificates.Good.Ca);

    private ServerTls With => Presenting(_certificates.Good);

    public void Dispose() => _certificates.Dispose();

    [Fact]
    public void Only_a_node_whose_server_Connect_has_set_up_presents_its_certificate()
    {
        var tls = _certificates.Good;
        var folder = Path.GetDirectoryName(tls.Key)!;
        var (file, options) = (Path.Combine(folder, "node.json"), Path.Combine(folder, "database.cnf"));
        File.WriteAllText(
            file,
            """{ "name": "n1", "database": { "tls": true }, "tls": { "ca": "ca.crt", "certificate": "good.crt", "key": "good.key" } }"""
        );
        Assert.Equal(Without, NodeSettings.Load(file).Database.MemberTls());
        File.WriteAllText(options, "[mariadbd]\n");
        Assert.Equal(Without, NodeSettings.Load(file).Database.MemberTls());

        File.WriteAllText(options, OptionFile.Text(new(ServerBinaries.InstalledMariaDb("MariaDB 10.11.19"), folder, file, Here, 3306, 1)));
        var database = NodeSettings.Load(file).Database;
        Assert.Equal((With, Without), (database.MemberTls(), database.ServerTls()));
    }

    [Fact]
    public void Passwords_are_old_if_only_the_key_was_replaced()
    {
        var founded = DateTimeOffset.UnixEpoch.AddYears(50);
        var rotated = founded.AddDays(1);
        Assert.False(OldPasswordsCheck.AreOld(founded, founded.AddSeconds(1), passwords: 0));
        Assert.True(OldPasswordsCheck.AreOld(founded, rotated, passwords: 0));
        Assert.True(OldPasswordsCheck.AreOld(founded, rotated, rotated.AddHours(-1).ToUnixTimeMilliseconds()));
        Assert.False(OldPasswordsCheck.AreOld(founded, rotated, rotated.AddSeconds(1).ToUnixTimeMilliseconds()));
    }

    [Theory]
    [Trait("Run", "all")]
    [InlineData(Engine.MySQL)]
    [InlineData(Engine.MariaDB)]
    public async Task Certificates_replace_addresses_while_all_members_and_newcomers_have_one(Engine engine)
    {
        using var server = await StartAsync(engine);
        var position = (await server.Replication.PositionAsync(Cancel)).ToString();
        var settings = new NodeSettings { Name = "n1", Database = { Host = Elsewhere, MembersOnly = true } };
        settings.Database.Present(With.Client);
        var membership = new NoMembership();
        using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
        var check = new MemberAddressCheck(settings, membership, daemon, RingCommands.InFolder("r"));
        await AcceptsAsync(server, certified: true, plain: false); // no daemon has told it anything
        Assert.Empty(await AcceptedAsync(server, Presenting(_certificates.OfAnotherAuthority)));

        await SeeAsync(Member("n2", Here, hasCertificate: false));
        await AcceptsAsync(server, certified: true, plain: true);
        await SeeAsync(Member("n2", Elsewhere, hasCertificate: false, Liveness.Unreachable));
        await AcceptsAsync(server, certified: false, plain: false);
        await SeeAsync(Member("n2", Elsewhere, hasCertificate: true), Member("n3", Here, hasCertificate: false, Liveness.Left));
        await AcceptsAsync(server, certified: true, plain: false);
        var rule = await daemon.RunAsync(c => c.ExecuteScalar<string>("SELECT @@GLOBAL.init_connect"), Deadline, Cancel);
        Assert.Contains($"{Elsewhere}') AND CONNECTION_ID() <= ", rule, StringComparison.Ordinal); // for logins that had begun

        await server.AdminAsync("SET sql_log_bin = 0; ALTER USER connect_seed REQUIRE NONE");
        await check.AdmitAsync(Here, hasCertificate: true, Cancel);
        await SeeAsync();
        await AcceptsAsync(server, certified: true, plain: false);

        // A member was installed again, without a certificate. Then it gets one.
        await check.AdmitAsync(Here, hasCertificate: false, Cancel);
        await SeeAsync(Member("n2", Here, hasCertificate: true, Liveness.Unreachable));
        await AcceptsAsync(server, certified: true, plain: true);
        await SeeAsync(Member("n2", Here, hasCertificate: false));
        await SeeAsync(Member("n2", Here, hasCertificate: true));
        await AcceptsAsync(server, certified: true, plain: false);

        settings.Database.MembersOnly = false;
        await SeeAsync();
        await AcceptsAsync(server, certified: true, plain: true);
        Assert.Equal(position, (await server.Replication.PositionAsync(Cancel)).ToString());

        async Task SeeAsync(params Member[] others)
        {
            membership.Current = new(1, [Member("n1", Elsewhere, hasCertificate: true), .. others]);
            Assert.Empty((await Eventually.AnsweredAsync(() => check.RunAsync(Cancel))).Warnings);
        }
    }

    [Theory]
    [Trait("Run", "all")]
    [InlineData(Engine.MySQL)]
    [InlineData(Engine.MariaDB)]
    public async Task A_repaired_account_needs_a_certificate_and_a_certificate_replaces_no_password(Engine engine)
    {
        using var server = await StartAsync(engine);
        await server.AdminAsync("SET sql_log_bin = 0; DROP USER connect_peer");
        await CallAsync(AccountPasswords.RestoreProcedure, account => account.Password);
        await AcceptsAsync(server, certified: true, plain: false);

        await CallAsync(AccountPasswords.Procedure, _ => "Aa1_after_the_lock_out");
        await AcceptsAsync(server, certified: false, plain: false);
        await CallAsync(AccountPasswords.Procedure, account => account.Password);
        await AcceptsAsync(server, certified: true, plain: false);

        // After going back, the daemon's repair of the refused accounts removes the rule.
        server.Kill();
        server.NeedsCertificates = false;
        await server.StartAsync();
        await CallAsync(AccountPasswords.RestoreProcedure, account => account.Password);
        await AcceptsAsync(server, certified: true, plain: true);

        async Task CallAsync(string procedure, Func<Account, string> password)
        {
            using var daemon = server.Login(server.Accounts.Daemon, TestServer.Schema);
            foreach (var account in server.Accounts.Shared)
            {
                var values = new { user = account.User, password = password(account) };
                await daemon.RunAsync(c => c.Execute($"CALL {procedure}(@user, @password)", values), Deadline, Cancel);
            }
        }
    }

    [Theory]
    [Trait("Run", "all")]
    [InlineData(Engine.MySQL)]
    [InlineData(Engine.MariaDB)]
    public async Task A_newcomer_copies_and_replicates_only_with_its_certificate(Engine engine)
    {
        using var source = await StartAsync(engine);
        using var newcomer = await servers.StartAsync(engine, Certificates.Server(_certificates.Good));
        await source.WriteAsync(3);
        newcomer.Settings.Database.Tls = true;
        newcomer.Settings.Database.TlsCa = _certificates.Good.Ca;
        newcomer.Settings.Database.Present(With.Client);
        using var seeding = Seeding.For(newcomer.Settings, newcomer.Accounts);
        var copy = await Eventually.AnsweredAsync(() => seeding.SeedAsync(source, source.Accounts.Seed, Deadline, Cancel));
        if (copy.Outcome == SeedOutcome.RestartServer)
        {
            await newcomer.ExitedAsync(Deadline);
            await newcomer.StartAsync();
            await Eventually.AnsweredAsync(() => seeding.AfterRestartAsync(Cancel));
        }
        Assert.Equal(await source.DigestAsync(), await newcomer.DigestAsync());

        await source.WriteAsync(3);
        await newcomer.Replication.PointAtAsync(source, source.Accounts.Replication, Without, TimeSpan.Zero, cancel: Cancel);
        await Eventually.IsTrueAsync(
            async () => (await newcomer.Replication.StatusAsync(Cancel)).LastError?.Contains("denied", StringComparison.Ordinal) == true,
            newcomer.Log
        );
        await newcomer.Replication.PointAtAsync(source, source.Accounts.Replication, With, TimeSpan.Zero, cancel: Cancel);
        await Eventually.IsTrueAsync(async () => await newcomer.DigestAsync() == await source.DigestAsync(), newcomer.Log);
    }

    [Theory]
    [Trait("Run", "all")]
    [InlineData(Engine.MySQL)]
    [InlineData(Engine.MariaDB)]
    public async Task A_second_source_accepts_the_certificate(Engine engine)
    {
        using var origin = await StartAsync(engine);
        using var between = await StartAsync(engine);
        using var replica = await StartAsync(engine);
        // The first source has no source itself, so rows can only come through the second channel.
        await replica.Replication.PointAtAsync(between, between.Accounts.Replication, With, TimeSpan.Zero, cancel: Cancel);
        await Eventually.IsTrueAsync(async () => (await replica.Replication.StatusAsync(Cancel)).Running, replica.Log);
        var account = origin.Accounts.Replication;
        Assert.True(await Eventually.AnsweredAsync(() => replica.Own.PointSecondAtAsync(origin, account, With, Cancel)));
        await origin.WriteAsync(3);
        await Eventually.IsTrueAsync(async () => await replica.DigestAsync() == await origin.DigestAsync(), replica.Log);
    }

    private static Member Member(string name, string host, bool hasCertificate, Liveness liveness = Liveness.Alive)
    {
        var facts = Members.View(name).Find(name)!.Facts;
        var version = facts.EngineVersion + (hasCertificate ? MemberFacts.WithCertificate : "");
        return new(facts with { MysqlHost = host, DaemonUrl = $"http://{host}:7081", EngineVersion = version }, 1, liveness);
    }

    private static async Task<List<Account>> AcceptedAsync(TestServer server, ServerTls tls)
    {
        List<Account> accepted = [];
        foreach (var account in server.Accounts.Shared)
        {
            using var login = new Database(server.Address, account, null, tls, maxThreads: 1, (int)Deadline.TotalSeconds);
            if (await Record.ExceptionAsync(() => login.RunAsync(c => c.ExecuteScalar<int>("SELECT 1"), Deadline, Cancel)) is null)
                accepted.Add(account);
        }
        return accepted;
    }

    private ServerTls Presenting(TlsSettings node) => Without with { Client = new(node.Certificate, node.Key) };

    private async Task AcceptsAsync(TestServer server, bool certified, bool plain)
    {
        var all = server.Accounts.Shared.Count;
        var found = ((await AcceptedAsync(server, With)).Count, (await AcceptedAsync(server, Without)).Count);
        var expected = (certified ? all : 0, plain ? all : 0);
        Assert.True(found == expected, $"Logins with and without a certificate: {found}\n{await server.Log()}");
    }

    private async Task<TestServer> StartAsync(Engine engine)
    {
        var server = await servers.StartAsync(engine, Certificates.Server(_certificates.Good));
        server.Kill();
        server.NeedsCertificates = true;
        await server.StartAsync();
        return server;
    }
}
