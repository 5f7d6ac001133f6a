using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>The steps on real servers: rows are copied through the daemons' API, and the identity is renewed by the operator's
/// program.</summary>
public sealed class ResyncActions(
    NodeSettings settings,
    DatabaseAccounts accounts,
    Repair repair,
    MemberClient members,
    IdentityRenewal renewal
) : IResyncActions
{
    /// <summary>Half an hour. A million rows take a minute or two.</summary>
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromMinutes(30);

    public async Task<long> SaveRowsAsync(Member donor, CancellationToken cancel) =>
        (
            await members.PostAsync<Saved>(
                donor.Facts.DaemonUrl,
                "/v1/repair/take",
                new { from = settings.Name, origin = donor.Facts.Origin },
                SaveTimeout,
                cancel
            )
            ?? throw new ResyncException(
                $"{donor.Name} no longer serves, has other table definitions, or could not store the rows that only this node has. "
                    + $"See status and the log of {donor.Name}"
            )
        ).Rows;

    public async Task<GtidSet> SettledPositionAsync(Member donor, CancellationToken cancel)
    {
        using var seeding = Seeding.For(settings, accounts);
        return await seeding.SettledPositionAsync(new(donor.Facts.MysqlHost, donor.Facts.MysqlPort), accounts.Seed, cancel);
    }

    public async Task<long> CopyRowsAsync(Member donor, CancellationToken cancel) =>
        (
            await repair.CopyFromAsync(donor, logged: false, cancel)
            ?? throw new ResyncException($"{donor.Name} did not send all of its rows")
        ).Rows;

    public Task RepairAllAsync(CancellationToken cancel) => repair.AllAsync(dryRun: false, cancel, afterReset: true);

    public uint NewServerId() => renewal.NewServerId();

    public Task RenewIdentityAsync(ServerIdentity retired, uint serverId, CancellationToken cancel) =>
        renewal.RunAsync(retired, serverId, cancel);

    private sealed record Saved(long Rows);
}
