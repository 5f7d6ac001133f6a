using System.Data.Common;
using Connect.Node.Database;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Tables;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon;

/// <summary>The result of a resync.</summary>
/// <param name="Fault">Why it failed. It is tried again later. Null if it succeeded.</param>
/// <param name="Identity">The identity of the server after the resync; null if it failed.</param>
/// <param name="Gaps">The <see cref="ServerHistory.Gaps"/> of the new binary log; null if the server has kept its log.</param>
public sealed record ResyncResult(string? Fault, ServerIdentity? Identity, GtidSet? Gaps = null)
{
    /// <summary>The end of the new binary log. Without it, a reset before the next check would not be noticed.</summary>
    public LogEnd? Log { get; init; }

    /// <summary>Rows were exchanged with another member.</summary>
    public bool HadDonor { get; init; }
}

/// <summary>
/// A resync (docs/internals/resync.md): repairs a server whose GTIDs are wrong, or whose missing transactions are in no log any more. It
/// copies rows in both directions first, which is always possible because the board updates no content. Only then it sets a new GTID
/// position.
/// <list type="number">
/// <item>Close the server for posts and stop replication. A post that is written after the next step would exist only here.</item>
/// <item>Save: the donor copies the rows that only this node has, as its own transactions. Deleted ones are removed here.</item>
/// <item>Copy the rows that the donor has at a position P.</item>
/// <item>Renew the identity, unless the daemon knows it, and both the server and P have every transaction that was written with it.</item>
/// <item>Discard the own position and binary log, and continue at P.</item>
/// <item>Catch up to the donor's position at the end of step 3. Rows that the donor wrote during the copy may be here and only in the
/// donor's log. If the donor loses its disk now, the resync starts again and saves them.</item>
/// </list>
/// Without a donor, the server gets a new identity if necessary and keeps its position. It can have rows that this position does not show,
/// after a reset of its log or from an earlier attempt. So it adds one transaction to its position that does not exist. A node that returns
/// later lacks this transaction, finds it in no log, and copies rows instead.
/// <para>
/// Every step can be repeated, so an interrupted resync starts from the beginning. The node accepts no posts until the last step is
/// complete. <see cref="AgentCore"/> decides when that is.
/// </para>
/// </summary>
public sealed class Resync(IReplicationServer own, IResyncActions actions, IStateFile<ResyncState> note, IAudit audit, TimeProvider time)
{
    /// <inheritdoc cref="IResyncActions.RepairAllAsync"/>
    public Task RepairAllAsync(CancellationToken cancel) => actions.RepairAllAsync(cancel);

    /// <param name="history">What the daemon knows of the server; null if it never served. The damage is only the first finding. The
    /// server may have got another identity or an old backup since then.</param>
    public async Task<ResyncResult> RunAsync(Damage damage, Member? donor, ServerHistory? history, CancellationToken cancel)
    {
        const string action = "repair this server";
        var started = time.GetTimestamp();
        try
        {
            var before = await own.IdentityAsync(cancel);
            if (donor is null && damage.Kind == DamageKind.ChangedByHand && note.Current is null)
            {
                audit.Add(action, $"{damage.Why}; no other member is available", "it continues with its data and keeps its binary log");
                return new(null, history?.Identity ?? before);
            }
            if (donor is not null && damage.Kind == DamageKind.ChangedByHand && note.Current is null)
                await RequireCopyOfLogAsync(history?.Written ?? 0, donor, before, cancel);
            // Save this before any change: after a crash, an incomplete server must not look complete.
            var noted = note.Current switch
            {
                null => new ResyncState(damage, before),
                { At: ResyncStep.CatchUp } stood => stood with { Damage = damage },
                var cutOff => cutOff,
            };
            void At(ResyncStep step) => note.Write(noted with { At = step });
            At(ResyncStep.Save);
            await own.OpenAsync(false, cancel);
            await own.StopAsync(cancel);
            var saved = donor is null ? 0 : await actions.SaveRowsAsync(donor, cancel);
            var position = donor is null ? await own.PositionAsync(cancel) : await actions.SettledPositionAsync(donor, cancel);
            At(ResyncStep.Copy);
            var brought = donor is null ? 0 : await actions.CopyRowsAsync(donor, cancel);
            // If the donor was reset to an older copy of its data during the copy, it sent fewer rows than it had at that position.
            var mustReach = donor is null ? null : await actions.SettledPositionAsync(donor, cancel);
            if (mustReach?.Contains(position) == false)
                throw new ResyncException($"{donor!.Name} lost transactions in the meantime");
            var executed = await own.PositionAsync(cancel);
            var known = history ?? ServerHistory.First(noted.Found);
            var keepsIdentity =
                before.IsSameAs(known.Identity)
                && executed.LastOf(before.Origin) >= known.Written
                && position.Contains(executed.Only(before.Origin));
            if (noted.NewServerId is not null || noted.Damage.RetiresIdentity || !keepsIdentity)
            {
                noted = noted with { NewServerId = noted.NewServerId ?? actions.NewServerId() };
                At(ResyncStep.NewIdentity);
                if (!noted.IsRenewed(before))
                    await actions.RenewIdentityAsync(before, noted.NewServerId.Value, cancel);
            }
            At(ResyncStep.SetPosition);
            if (donor is null)
                position = position.WithOneMoreOf((await own.IdentityAsync(cancel)).Origin);
            await own.AdoptAsync(position, cancel);
            var log = await own.LogEndAsync(cancel);
            var after = await own.IdentityAsync(cancel);
            if (!(noted.NewServerId is null ? after.IsSameAs(before) : noted.IsRenewed(after)))
                throw new ResyncException($"its identity changed in the meantime to server id {after.ServerId}, origin {after.Origin}");
            note.Write(
                donor is null
                    ? null
                    : new(
                        new(
                            DamageKind.LogsPurged,
                            $"its daemon ended before it had caught up with {donor.Name}, from which it had copied rows"
                        ),
                        after,
                        ResyncStep.CatchUp
                    )
            );
            var identity =
                after.Origin == noted.Found.Origin
                    ? $"server id {after.ServerId} is unchanged"
                    : $"server id {noted.Found.ServerId}, origin {noted.Found.Origin} was replaced by {after.ServerId}, {after.Origin}";
            audit.Add(
                action,
                $"{damage.Why}; {(donor is null ? "no other member is available" : $"exchanged rows with {donor.Name}")}",
                $"done in {time.GetElapsedTime(started).TotalSeconds:0.0} s: {saved} rows that only this server had were sent, "
                    + $"{brought} missing rows were copied, {identity}, at [{position}]"
            );
            return new(null, after, mustReach ?? position) { Log = log, HadDonor = donor is not null };
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or ResyncException or IOException or RowShapeException)
        {
            audit.AddFailure(action, $"{damage.Why}; donor {donor?.Name ?? "none"}", $"not done: {e.Message}");
            return new(e.Message, null);
        }
    }

    /// <summary>Rows that were removed here cannot be saved from the tables. So the log may be discarded only if the donor has all posts
    /// that are in it.</summary>
    private async Task RequireCopyOfLogAsync(long written, Member donor, ServerIdentity server, CancellationToken cancel)
    {
        await own.StopAsync(cancel);
        var executed = await own.PositionAsync(cancel);
        var onlyHere = executed.Except(await actions.SettledPositionAsync(donor, cancel));
        if (onlyHere.Origins.Any(origin => origin != server.Origin || onlyHere[origin][0].First <= written))
            throw new ResyncException(
                $"its binary log has posts that {donor.Name} lacks. If this lasts, use the command rebuild, which takes them from the log"
            );
    }
}
