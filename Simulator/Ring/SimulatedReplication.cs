using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.Simulator.Network;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>
/// A daemon's own server, asked over the simulated loopback. A change of source is the statements that <see cref="OwnServer"/> sends, one
/// after the other: the daemon may die, or the server freeze, between any two. A change that takes too long is given up by who wanted it
/// and goes on all the same, as on the driver's thread.
/// </summary>
internal sealed class SimulatedReplication(
    SimulatedDaemon daemon,
    NetworkCalls calls,
    Func<string, SimulatedServer> servers,
    PlantedBug plant,
    TimeProvider time
) : IReplicationServer, ISecondSource
{
    private static readonly TimeSpan DriverGivesUp = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ApplyBeforeStop = TimeSpan.FromSeconds(1);

    private Task _last = Task.CompletedTask;

    private SimulatedServer Own => daemon.Server;

    public Task<ServerIdentity> IdentityAsync(CancellationToken cancel = default) => AskAsync(s => s.Identity);

    public Task<GtidSet> PositionAsync(CancellationToken cancel = default) => AskAsync(s => s.Executed);

    public Task<OwnLogs> LogsAsync(CancellationToken cancel = default) =>
        AskAsync(s => new OwnLogs(
            plant.IgnoresPurged ? GtidSet.Empty(s.Identity.Engine) : s.Disk.Purged,
            (uint)TimeSpan.FromDays(7).TotalSeconds
        ));

    public Task<ReplicaStatus> StatusAsync(CancellationToken cancel = default) => AskAsync(s => s.Replica.Status);

    public Task<LogEnd> LogEndAsync(CancellationToken cancel = default) =>
        AskAsync(s => plant.MissesReset ? new LogEnd(1, 0, 0) : s.Disk.LogEnd);

    public Task PointAtAsync(
        ServerAddress source,
        Account replication,
        ServerTls tls,
        TimeSpan applyReceived,
        long lacking = 0,
        CancellationToken cancel = default
    )
    {
        daemon.ChangesSource($"replicates from {source.Host}");
        return ChangeAsync(
            async () =>
            {
                await DrainAsync(applyReceived);
                await SayAsync(s =>
                {
                    s.Replica.StopReceiver();
                    s.Replica.StopApplier();
                });
                await DropSecondAsync();
                await SayAsync(s => s.Replica.Change(servers(source.Host)));
                await SayAsync(s => s.Replica.Start());
            },
            applyReceived + OwnServer.ChangeDeadline
        );
    }

    public Task<ReplicaStatus> SecondStatusAsync(CancellationToken cancel = default) => AskAsync(s => s.Second.Status);

    public async Task<bool> PointSecondAtAsync(ServerAddress source, Account replication, ServerTls tls, CancellationToken cancel = default)
    {
        var isPointed = false;
        await ChangeAsync(
            async () =>
            {
                await DropSecondAsync();
                if (
                    await StatusAsync(cancel) is not { Running: true, Filter: ReplicationFilter.Everything } first
                    || first.Source == source
                )
                    return;
                await SayAsync(s => s.Second.Change(servers(source.Host)));
                await SayAsync(s => s.Second.Start());
                isPointed = true;
            },
            OwnServer.ChangeDeadline
        );
        return isPointed;
    }

    public Task RemoveSecondAsync(CancellationToken cancel = default) => ChangeAsync(DropSecondAsync, OwnServer.ChangeDeadline);

    /// <summary>Simulated servers have no other schemas, so no filter gets them past a transaction.</summary>
    public Task FilterAsync(ReplicationFilter filter, CancellationToken cancel = default) =>
        ChangeAsync(
            () =>
                SayAsync(s =>
                {
                    s.Second.Reset();
                    s.Replica.Filter = filter;
                    s.Replica.Start();
                }),
            OwnServer.ChangeDeadline
        );

    public Task StopAsync(CancellationToken cancel = default)
    {
        daemon.ChangesSource("stops replicating");
        return ChangeAsync(
            async () =>
            {
                await DrainAsync(ApplyBeforeStop);
                await SayAsync(s =>
                {
                    s.Replica.StopReceiver();
                    s.Replica.StopApplier();
                });
                await DropSecondAsync();
                await SayAsync(s => s.Replica.Reset());
            },
            ApplyBeforeStop + OwnServer.ChangeDeadline
        );
    }

    /// <summary>Waits for locks, as <c>SET GLOBAL read_only</c> does.</summary>
    public Task OpenAsync(bool open, CancellationToken cancel = default) => calls.AskAsync<bool>(Own, OwnServer.Deadline, (s, answer) =>
        {
            if (!s.IsLocked)
                answer(s.Open = open);
        });

    public Task AdoptAsync(GtidSet position, CancellationToken cancel = default) =>
        ChangeAsync(() => SayAsync(s => s.StandAt(position)), OwnServer.ChangeDeadline);

    public async Task<bool> WaitForAsync(GtidSet position, TimeSpan timeout, CancellationToken cancel = default) =>
        (await calls.WaitForAsync(Own, position, timeout, s => s.Held)).Contains(position);

    public Task<IReadOnlyList<SettingFault>> CheckSettingsAsync(CancellationToken cancel = default) =>
        AskAsync<IReadOnlyList<SettingFault>>(_ => []);

    private Task DropSecondAsync() => Own.Second.Source is null ? Task.CompletedTask : SayAsync(s => s.Second.Reset());

    private async Task DrainAsync(TimeSpan limit)
    {
        await SayAsync(s => s.Replica.StopReceiver());
        try
        {
            await calls.AskAsync<bool>(Own, limit, (s, answer) => s.Replica.WhenDrained(() => answer(true)));
        }
        catch (DatabaseUnavailableException) when (Own.Power == Power.On)
        {
            // Not all of it in time: the rest is thrown away, and fetched again from the new source.
        }
    }

    private Task<T> AskAsync<T>(Func<SimulatedServer, T> question) => calls.AskAsync(Own, OwnServer.Deadline, question);

    private Task<bool> SayAsync(Action<SimulatedServer> statement) => calls.AskAsync(Own, DriverGivesUp, s =>
        {
            statement(s);
            daemon.StatementDone();
            return true;
        });

    private async Task ChangeAsync(Func<Task> statements, TimeSpan deadline)
    {
        var change = AfterAsync(_last, statements);
        _last = change;
        if (await Task.WhenAny(change, Task.Delay(deadline, time)) != change)
            throw new DatabaseUnavailableException($"{Own.Name} did not change its replication within {deadline.TotalMilliseconds:0} ms");
        await change;
    }

    private static async Task AfterAsync(Task before, Func<Task> statements)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await statements();
    }
}
