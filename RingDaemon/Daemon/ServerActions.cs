using System.Data.Common;
using Connect.Node.Database;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon;

/// <summary>The longer actions of the agent on its own database server.</summary>
public sealed class ServerActions(
    OwnServerWatch own,
    Peers peers,
    CatchUp catchUp,
    SourceSwitch sources,
    Resync resync,
    Departure departure,
    TimeProvider time
)
{
    /// <inheritdoc cref="Peers.KeepOnly"/>
    public void Viewed(View view) => peers.KeepOnly(view);

    /// <summary>The next comparison sets a new position to reach.</summary>
    public void ForgetGoal() => catchUp.Restart();

    /// <summary>Compares the own server with the other members, then waits until the next comparison makes sense.</summary>
    /// <returns>Null if the comparison failed.</returns>
    public async Task<CatchUpResult?> CompareAsync(AgentEffect.Compare compare, CancellationToken cancel)
    {
        var result = own.Identity is { } identity
            ? await catchUp.LookAsync(compare.Others, compare.Source, identity.Origin, compare.Gaps, compare.Apart, cancel)
            : null;
        await Task.Delay(AgentCore.CompareAgainAfter(result), time, cancel);
        return result;
    }

    /// <inheritdoc cref="Replication.IPeerServer.ProbeAsync" path="/summary"/>
    public async Task<AgentInput.LinkProbed> ProbeAsync(Member member, CancellationToken cancel)
    {
        var (finding, theirs) = await peers[member].ProbeAsync(LinkProbes.Deadline, cancel);
        if (theirs is null || own.Fault is not null || own.Replica is not { Receiving: true, Received: { } received })
            return new(member.Name, finding);
        try
        {
            var mine = await own.Server.PositionAsync(cancel);
            return new(member.Name, finding, Awaited: !mine.Contains(theirs) && mine.Contains(GtidSet.Parse(mine.Engine, received)));
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return new(member.Name, finding);
        }
    }

    public Task<RingInput.Ended> ChangeSourceAsync(RingEffect change, CancellationToken cancel) =>
        sources.ApplyAsync(change, own.Identity!, own.Replica, cancel);

    /// <inheritdoc cref="Replication.IReplicationServer.OpenAsync"/>
    public Task OpenAsync(bool open, CancellationToken cancel) => own.Server.OpenAsync(open, cancel);

    /// <inheritdoc cref="Resync.RunAsync"/>
    public Task<ResyncResult> ResyncAsync(Damage damage, Member? donor, ServerHistory? history, CancellationToken cancel) =>
        own.Data?.OtherRing is { } other ? Task.FromResult(new ResyncResult(other, null)) : resync.RunAsync(damage, donor, history, cancel);

    /// <inheritdoc cref="IResyncActions.RepairAllAsync"/>
    public Task RepairAllAsync(CancellationToken cancel) => resync.RepairAllAsync(cancel);

    /// <inheritdoc cref="Departure.IsHeldElsewhereAsync"/>
    public Task<bool> IsHeldElsewhereAsync(IReadOnlyList<Member> others, LogEnd? log, CancellationToken cancel) =>
        departure.IsHeldElsewhereAsync(others, log, cancel);

    /// <inheritdoc cref="Departure.LeaveAsync"/>
    public Task LeaveAsync() => departure.LeaveAsync();
}
