using Connect.Node.Database;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>Copies rows between servers outside their logs. The node that has a row asks the production <see cref="DeletionRule"/> first,
/// as <see cref="DeletionReview"/> does.</summary>
internal sealed class SimulatedRepair(SimulatedDaemon daemon, DaemonProcess process, SimulatedRing ring, SimulatedJournal journal)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

    /// <summary>Longer than <see cref="Deadline"/>, for which a review can wait for a member.</summary>
    private static readonly TimeSpan ReviewDeadline = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan FollowEvery = TimeSpan.FromSeconds(1),
        CompareEvery = TimeSpan.FromSeconds(10);

    private SimulatedJournal Journal => journal;

    private RowSet Rows => daemon.Server.Disk.Rows;

    public async Task FollowLogAsync()
    {
        while (true)
        {
            await process.Calls.PassAsync(FollowEvery);
            await journal.FollowAsync();
        }
    }

    /// <summary>The continuous comparison, only for rows that somebody has deleted, that a repair has copied, or that a reset made a
    /// replica skip. For others it would hide faults of replication.</summary>
    public async Task CompareAsync()
    {
        while (true)
        {
            await process.Calls.PassAsync(CompareEvery);
            if (ring.Deleted.Count + ring.CopiedByRepair.Count + ring.Skipped.Count == 0 || daemon.Report.Phase != Phase.Serving)
                continue;
            foreach (var other in process.Membership.Current.ServingExcept(daemon.Name).Select(m => ring[m.Name]))
            {
                if (other.Server.Executed.Equals(daemon.Server.Executed) && other.Server.Disk.Rows.Except(Rows).Any(IsCompared))
                    await TryCopyFromAsync(other, IsCompared);
            }
        }

        bool IsCompared(int row) => ring.Deleted.Contains(row) || ring.CopiedByRepair.Contains(row) || ring.Skipped.Contains(row);
    }

    /// <summary>Copies the rows that this node lacks, as far as the donor sends them.</summary>
    /// <param name="wanted">Null for all rows.</param>
    /// <returns>The copied rows.</returns>
    /// <exception cref="ResyncException">The donor did not answer.</exception>
    public async Task<int[]> CopyFromAsync(SimulatedDaemon donor, Func<int, bool>? wanted = null)
    {
        var missing = await AskAsync<int[]>(donor, () =>
            [.. donor.Server.Disk.Rows.Except(Rows).Where(row => wanted?.Invoke(row) != false)]
        );
        var kept = await process.Calls.AskAsync(donor, ReviewDeadline, d => d.Repair.ReviewAsync(missing, lacking: daemon))
            ?? throw new ResyncException($"{donor.Name} did not send all of its rows");
        return await AskAsync(donor, () => kept.Where(donor.Server.Disk.Rows.Contains).Where(Rows.Add).ToArray());
    }

    /// <summary>The same for a repair, which leaves out a donor that does not answer.</summary>
    public async Task TryCopyFromAsync(SimulatedDaemon donor, Func<int, bool>? wanted = null)
    {
        try
        {
            var rows = await CopyFromAsync(donor, wanted);
            ring.CopiedByRepair.UnionWith(rows);
            if (rows.Length == 0)
                return;
            ring.Note($"{daemon.Name}: copied {rows.Length} rows from {donor.Name}");
            await process.Agent.RowsCopiedAsync(CancellationToken.None);
        }
        catch (Exception e) when (e is ResyncException or DatabaseUnavailableException)
        {
            // The next comparison finds the missing rows.
        }
    }

    /// <summary>Judges rows that this node has and another one lacks. Those that must not be copied are removed here.</summary>
    /// <returns>The rows that can be copied; null if one of the two nodes cannot say what it knows.</returns>
    public async Task<IReadOnlyList<int>?> ReviewAsync(IReadOnlyList<int> rows, SimulatedDaemon lacking)
    {
        if (rows.Count == 0 || ring.Plant.CopiesDeletedRows)
            return rows;
        string[] keys = [.. rows.Select(RowKeys.Text)];
        var members = process.Membership.Current.Members.Where(m => m.Name != daemon.Name && m.HasServer).Select(m => ring[m.Name]);
        var answers = await Task.WhenAll(
            members.Prepend(lacking).Distinct().Select(m => process.Calls.TryAskAsync(m, Deadline, d => d.Repair.Journal.AboutAsync(keys)))
        );
        if (answers[0] is null || await journal.AboutAsync(keys) is not { } own)
            return null;
        Witness[] others = [.. answers.OfType<Witness>()];
        var fates = DeletionRule.Judge(keys, own, others);
        var held = fates[RowFate.Unknown].Select(RowKeys.Number).Where(row => ring.GrantsRight(row) && !ring.Plant.CopiesDoubtfulRights);
        int[] removed = [.. fates[RowFate.Deleted].Select(RowKeys.Number).Concat(held)];
        if (removed.Length > 0 && daemon.Report.Phase is Phase.Serving or Phase.Resyncing)
        {
            Remove(removed);
            journal.Learn(others.SelectMany(other => other.Deletions).Where(d => fates[RowFate.Deleted].Contains(d.Key)));
        }
        return [.. rows.Except(removed)];
    }

    /// <summary>Reads or writes rows of both nodes. Their servers must work, and their link must carry large packets.</summary>
    /// <exception cref="ResyncException">The other node did not answer.</exception>
    public Task<T> AskAsync<T>(SimulatedDaemon other, Func<T> question) =>
        process.Calls.AskAsync(other, Deadline, _ =>
            other.Server.Power == Power.On && daemon.Server.Power == Power.On && ring.World.CarriesRows(daemon.Name, other.Name)
                ? Task.FromResult(question())
                : new TaskCompletionSource<T>().Task
        );

    /// <summary>A node that serves logs it, because others may have copied its rows.</summary>
    private void Remove(int[] rows)
    {
        ring.Note($"{daemon.Name}: removes the rows {string.Join(", ", rows)}");
        foreach (var row in rows.Where(Rows.Contains))
        {
            if (daemon.Report.Phase == Phase.Serving)
                daemon.Server.Write(row, _ => { }, deletes: true);
            else
                Rows.Remove(row);
        }
    }
}
