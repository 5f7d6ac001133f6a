using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Convergence;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon;

/// <summary>Which rows of an old data folder the ring must not simply take: the answer to <c>POST /v1/rows/judge</c>.</summary>
public sealed record RowVerdicts(IReadOnlyList<string> Deleted, IReadOnlyList<string> Unknown);

/// <summary>Applies the <see cref="DeletionRule"/> to the rows of this node's server.</summary>
/// <param name="database">This node's server.</param>
public sealed class DeletionReview(
    Database database,
    DeletionWitnesses witnesses,
    DeletionJournal journal,
    TableRows rows,
    HeldRows held,
    AgentCore agent,
    IAudit audit
) : IDeletionGuard
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    /// <summary>Members that are behind are asked again after this pause, up to <see cref="MaxQuestions"/> times in all.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private const int MaxQuestions = 10;

    private int _removals;

    /// <summary>Rises when this node has removed rows.</summary>
    public int Removals => Volatile.Read(ref _removals);

    public async Task<string[]?> ReviewAsync(string table, string[] keys, string? lacking, CancellationToken cancel)
    {
        keys = [.. keys.Select(key => key.ToLowerInvariant())];
        // The others come first: a row that is put back in between must count as back.
        if (await witnesses.OthersAsync(table, keys, lacking) is not { } others)
            return null;
        var own = await witnesses.OwnAsync(table, keys, cancel);
        // The position of a server says nothing about the rows of a dump that was loaded into it.
        if (agent.Report.Condition.Damage is { Kind: DamageKind.ChangedByHand })
            own = own with { Executed = GtidSet.Empty(own.Executed.Engine) };
        var fates = DeletionRule.Judge(keys, own, others);
        string[] deleted = [.. fates[RowFate.Deleted]];
        if (await LostAsync(table, fates[RowFate.Kept], own, others, cancel) is not { } lost)
            return null;
        string[] granting = [.. await GrantingAsync(table, [.. fates[RowFate.Unknown]], cancel), .. lost];
        // In other phases the server still replicates, and the deletion can be on its way.
        if (deleted.Length + granting.Length > 0 && agent.Report.Phase is (Phase.Serving or Phase.Resyncing) and var phase)
        {
            await HoldAsync(table, granting, cancel);
            // A row that was gone a moment ago can be here only because it was just put back.
            var gone = own.Deletions.Where(d => !d.IsHere).Select(d => d.Key);
            await RemoveAsync(table, [.. deleted.Except(gone), .. granting], logged: phase == Phase.Serving, cancel);
            journal.Learn(table, others.SelectMany(other => other.Deletions).Where(d => deleted.Contains(d.Key)));
        }
        return [.. keys.Except(deleted).Except(granting)];
    }

    public async Task<string[]> NotDeletedAsync(string table, string[] keys, CancellationToken cancel) =>
        [.. keys.Except((await JudgeAsync(table, keys, cancel)).Deleted)];

    /// <summary>Judges rows of unknown age that this node lacks.</summary>
    public async Task<RowVerdicts> JudgeAsync(string table, string[] keys, CancellationToken cancel)
    {
        var own = await witnesses.OwnAsync(table, keys, cancel);
        var others = await witnesses.OthersAsync(table, keys, needed: null) ?? [];
        var fates = DeletionRule.Judge(keys, Witness.WithoutHistory(GtidSet.Empty(own.Executed.Engine)), [own, .. others]);
        return new([.. fates[RowFate.Deleted]], [.. fates[RowFate.Unknown]]);
    }

    private async Task<string[]> GrantingAsync(string table, string[] keys, CancellationToken cancel) =>
        keys.Length == 0 ? [] : await database.RunAsync(connection => GrantingRows.Among(connection, table, keys), Deadline, cancel);

    /// <summary>The rows that grant and are <see cref="DeletionRule.LostByOthers"/>; null if members stay too far behind to tell.</summary>
    private async Task<string[]?> LostAsync(string table, IEnumerable<string> keys, Witness own, Witness[] others, CancellationToken cancel)
    {
        if (!own.Serves || !DeletionWitnesses.HasRights(table))
            return [];
        var granting = await GrantingAsync(table, [.. keys.Intersect(others.SelectMany(other => other.Lacks))], cancel);
        for (var asked = 1; ; asked++)
        {
            var lost = DeletionRule.LostByOthers(granting, own.Executed, others);
            if (lost is not null || asked == MaxQuestions)
                return lost;
            await Task.Delay(Pause, cancel);
            others = await witnesses.OthersAsync(table, granting, needed: null) ?? [];
        }
    }

    private async Task HoldAsync(string table, string[] keys, CancellationToken cancel)
    {
        for (var left = keys; left.Length > 0 && await rows.ReadAsync(table, left, cancel) is [_, ..] page; )
            left = [.. left.Except(held.Add(table, page))];
    }

    /// <param name="logged">True for a node that serves, because others may have copied its rows.</param>
    private async Task RemoveAsync(string table, string[] keys, bool logged, CancellationToken cancel)
    {
        string[] here = [.. (await rows.KeysAsync(table, keys, cancel)).Select(row => row.Key)];
        if (here.Length == 0)
            return;
        await database.RunAsync(
            connection =>
            {
                using var unlogged = logged ? null : new UnloggedWrites(connection);
                using var transaction = connection.BeginTransaction();
                RowDeletion.Run(connection, transaction, table, here);
                rows.Version.During(transaction.Commit);
            },
            Deadline,
            cancel
        );
        Interlocked.Increment(ref _removals);
        audit.Add(
            $"remove {RowCount.Text(here.Length)} of {table}",
            "this node has missed their deletion, or they are held back because it may have",
            string.Join(", ", here)
        );
    }
}
