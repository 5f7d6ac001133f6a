using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Checks.Tables;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Keys;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Dapper;

namespace Connect.RingDaemon.Checks;

/// <summary>Registers the checks of a node.</summary>
internal static class NodeCheckServices
{
    private static readonly TimeSpan ServerTimeout = TimeSpan.FromSeconds(3);

    /// <param name="stats">What membership counts; null while it has not begun.</param>
    public static void AddNodeChecks(
        this IServiceCollection services,
        NodeSettings settings,
        DatabaseAccounts accounts,
        Func<IServiceProvider, MembershipStats?> stats
    )
    {
        services
            .AddSingleton(p => new ClockCheck(
                settings,
                p.GetRequiredService<IMembership>(),
                p.GetRequiredService<MemberClient>().ClockAsync,
                () => stats(p) is { } s ? s.Gossip.Stale + s.Exchanges.Stale : 0,
                p.GetRequiredService<IAudit>(),
                settings.Clock
            ))
            .AddSingleton<INodeCheck>(p => p.GetRequiredService<ClockCheck>())
            .AddSingleton<INodeCheck>(p => new UdpCheck(settings, p.GetRequiredService<IMembership>(), () => stats(p)))
            .AddSingleton<INodeCheck, BrokenLinkCheck>()
            .AddSingleton<INodeCheck, OldPasswordsCheck>()
            .AddSingleton<INodeCheck>(p => new LoginCheck(
                settings,
                accounts,
                p.GetRequiredService<IMembership>(),
                p.GetRequiredService<RingCommands>(),
                p.GetRequiredService<RestoreAccount>()
            )
            {
                Server = ConnectionTo(settings, accounts),
            })
            .AddSingleton<INodeCheck>(p => new CertificateCheck(
                settings,
                cancel => DatabaseCertificateAsync(settings, accounts, cancel),
                settings.Clock
            )
            {
                Audit = p.GetRequiredService<IAudit>(),
            })
            .AddSingleton<INodeCheck>(_ => new DiskCheck(settings, settings.Clock))
            .AddSingleton<INodeCheck>(_ => new SetAsideCheck(settings, settings.Clock))
            .AddSingleton<INodeCheck, OtherZoneCheck>()
            .AddSingleton<INodeCheck, OtherBoardCheck>()
            .AddSingleton<INodeCheck, BoardJobsCheck>()
            .AddSingleton<INodeCheck, AlertReceiverCheck>()
            .AddSingleton<INodeCheck, OverloadCheck>()
            .AddSingleton<INodeCheck, HeldGrantsCheck>()
            .AddSingleton<INodeCheck>(_ => new SettingsCheck(settings))
            .AddSingleton<INodeCheck>(_ => new StateFolderCheck(settings));
        services.AddSingleton<BackupCheck>().AddSingleton<INodeCheck>(p => p.GetRequiredService<BackupCheck>());
        if (settings.Web.HasLocalLinks)
            services.AddSingleton<INodeCheck, MailLinksCheck>();
        if (settings.LoadBalancer.PerNode)
            services
                .AddSingleton<INodeCheck, OwnBalancerCheck>()
                .AddSingleton<INodeCheck>(_ => new UntrustedProxyCheck(settings, TimeProvider.System));
        if (Installation.HasThisProgram && settings.SettingsFile == Installation.SettingsFile)
            services.AddSingleton<INodeCheck, FloatingAddressCheck>();
        if (settings.SettingsFile == Installation.SettingsFile && (Installation.HasThisProgram || Installation.IsForeground))
            services
                .AddSingleton<INodeCheck>(_ => new BufferPoolGrowth(settings, ConnectionTo(settings, accounts)))
                .AddSingleton<INodeCheck>(p => new ReplacedProgramsCheck(settings, p.GetRequiredService<RingCommands>(), settings.Clock));
        if (Environment.GetEnvironmentVariable(RingCommands.FolderVariable) is { Length: > 0 } ring)
            services.AddSingleton<INodeCheck>(_ => new LocalLogLimits(ring, settings.Name));
        services
            .AddSingleton(p => (ISecondSource)p.GetRequiredService<IReplicationServer>())
            .AddSingleton<SecondSourceCheck>()
            .AddSingleton<INodeCheck>(p => p.GetRequiredService<SecondSourceCheck>());
        services.AddSingleton<INodeCheck>(p => new SchemaStepCheck(
            settings,
            () => p.GetRequiredService<IMembership>().Current,
            () => p.GetRequiredService<RingAgent>().Report.Writable,
            p.GetRequiredService<UpgradeLock>(),
            p.GetRequiredService<NeededReleaseFile>()
        ));
        AddServerChecks(services, settings, accounts);
        services.AddHangCheck(settings, accounts);
        services.AddSingleton<NodeChecks>().AddHostedService(p => p.GetRequiredService<NodeChecks>());
    }

    /// <summary>The checks that look for what somebody changed on the own database server by hand.</summary>
    private static void AddServerChecks(IServiceCollection services, NodeSettings settings, DatabaseAccounts accounts)
    {
        Database NewConnection() => ConnectionTo(settings, accounts);
        var server = NewConnection();
        services.AddSingleton<RestoreAccount>(p =>
            async (user, why, cancel) =>
            {
                if (await AccountPasswords.DropAnonymousAsync(server, cancel) is { } dropped)
                    p.GetRequiredService<IAudit>().Add($"drop {dropped}", $"an account without a name hides {user}: {why}", "done");
                await p.GetRequiredService<PasswordKeeper>().RestoreAsync(user, why, cancel);
                p.GetRequiredService<OwnServerWatch>().RenewSessions(); // open sessions keep some limits and rights of their account
            }
        );
        services
            .AddSingleton<OtherNodes>()
            .AddSingleton<TableRecovery>()
            .AddSingleton(p => new TableWatch(
                server,
                NewConnection(),
                settings.Database.Schema,
                p.GetRequiredService<OwnServerWatch>(),
                settings.Clock
            ))
            .AddSingleton<INodeCheck, TableCheck>()
            .AddSingleton(_ => new StoredNote<TableIds>(new StateFile<TableIds>(settings.Resolve(settings.StateFolder), TableIds.File)))
            .AddSingleton<SwapComparison>()
            .AddSingleton<WrittenRows>()
            .AddSingleton<INodeCheck, SwapCheck>()
            .AddSingleton<INodeCheck, OwnDataCheck>()
            .AddSingleton<INodeCheck, DeletionCheck>()
            .AddSingleton<MissingRowsCheck>()
            .AddSingleton<INodeCheck>(p => p.GetRequiredService<MissingRowsCheck>())
            .AddSingleton(p => ActivatorUtilities.CreateInstance<RemovalCheck>(p, NewConnection()))
            .AddSingleton<INodeCheck>(p => p.GetRequiredService<RemovalCheck>())
            .AddSingleton<INodeCheck>(p => new DeletedRowsCheck(
                NewConnection(),
                () => p.GetRequiredService<OwnServerWatch>().Identity,
                p.GetRequiredService<RingCommands>(),
                settings
            )
            {
                Removals = () => p.GetRequiredService<DeletionReview>().Removals,
                Acceptance = () => AcceptedLosses.In(p.GetRequiredService<RingSettingsKeeper>().Current),
            })
            .AddSingleton(p => ActivatorUtilities.CreateInstance<MemberAddressCheck>(p, NewConnection()))
            .AddSingleton<INodeCheck>(p => p.GetRequiredService<MemberAddressCheck>())
            .AddSingleton<INodeCheck, ReplicationFilterCheck>()
            .AddSingleton<INodeCheck, ServerSettingsCheck>()
            .AddSingleton<INodeCheck, SilentDiskCheck>()
            .AddSingleton<INodeCheck, PoolCheck>()
            .AddSingleton<INodeCheck>(p => ActivatorUtilities.CreateInstance<BinaryLogCheck>(p, server))
            .AddSingleton<INodeCheck>(p => new LogExpiryCheck(
                server,
                settings,
                p.GetRequiredService<LostRows>(),
                p.GetRequiredService<IAudit>(),
                () => p.GetRequiredService<OwnServerWatch>() is { FaultBesidesTables: null, Identity: not null, Data.Damage: null },
                p.GetRequiredService<OwnServerWatch>().ReadLogsAgain
            ))
            .AddSingleton<INodeCheck>(p => new ServerVersionCheck(settings, () => p.GetRequiredService<IMembership>().Current))
            .AddSingleton<INodeCheck>(p => ActivatorUtilities.CreateInstance<LagCheck>(p, server));
    }

    private static Database ConnectionTo(NodeSettings settings, DatabaseAccounts accounts) =>
        new(
            new(settings.LocalHost, settings.Database.Port),
            accounts.Daemon,
            settings.Database.Schema,
            settings.Database.ServerTls(),
            maxThreads: 1,
            driverSeconds: 5
        );

    /// <summary>When the certificate of the own database server expires, as the server writes it.</summary>
    private static async Task<string?> DatabaseCertificateAsync(NodeSettings settings, DatabaseAccounts accounts, CancellationToken cancel)
    {
        var (server, tls) = (new ServerAddress(settings.LocalHost, settings.Database.Port), settings.Database.ServerTls());
        using var login = new Database(server, accounts.Daemon, schema: null, tls, maxThreads: 1);
        return await login.RunAsync(
            connection => connection.QueryFirstOrDefault<(string, string?)>("SHOW STATUS LIKE 'Ssl_server_not_after'").Item2,
            ServerTimeout,
            cancel
        );
    }
}
