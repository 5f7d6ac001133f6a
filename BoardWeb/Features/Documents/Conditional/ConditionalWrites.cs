using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Checks the condition of a change for the whole ring, so that of several such changes only one succeeds
/// (docs/reference/conditional-writes.md).</summary>
public sealed class ConditionalWrites(DocumentStore store, RingLocks locks, WriteBatcher writes)
{
    /// <summary>How long a change waits for its lock and for the latest revision. 3 s.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);

    /// <summary>A revision gets its id within this time, 2 s before the lock can pass to another request. So if its node stalls and commits
    /// it late, it sorts before the revisions that were acknowledged meanwhile, and does not replace them.</summary>
    private static readonly TimeSpan WriteWithin = DocumentLock.Lifetime - TimeSpan.FromSeconds(2);

    /// <param name="expected">The latest revision that fulfils the condition; null if that is not known.</param>
    /// <param name="majority">Refuses the change unless a majority of the members takes part.</param>
    /// <returns>As <see cref="DocumentStore.WriteAsync"/>. The result is satisfied only if the lock was confirmed too.</returns>
    /// <exception cref="NodeBusyException">It could not be decided. The message says whether something was written.</exception>
    public Task<(WriteResult? Result, Document? Before)> WriteAsync(
        DocumentChange change,
        Guid? expected,
        bool majority,
        CancellationToken cancel
    )
    {
        if (writes.Closed is { } why)
            throw new NodeBusyException(why);
        return locks.OnThisNode.RunAsync<(WriteResult?, Document?)>(
            change.Collection,
            change.Key,
            async () =>
            {
                // A replaced revision never counts again, so the losers of a race need no lock.
                var latest = expected is null ? null : await store.LatestAsync(change.Collection, change.Key, cancel);
                return latest?.Revision > expected ? (null, DocumentStore.IfExists(latest)) : await DecideAsync(change, majority, cancel);
            },
            cancel
        );
    }

    private async Task<(WriteResult?, Document?)> DecideAsync(DocumentChange change, bool majority, CancellationToken cancel)
    {
        var (taken, refusal) = await locks.TakeAsync(change.Collection, change.Key, MaxWait, majority, cancel);
        await using var held = taken ?? throw new NodeBusyException(refusal!);
        var (result, before) = await SaveAsync();
        if (result is null)
            return (null, before);
        var outcome = await held.ReleaseAsync(result.Ids[0]);
        if (outcome.IsLost)
            throw new NodeBusyException(
                $"The change was saved as revision {result.Ids[0]}, but its lock had ended. Another change may have replaced it. "
                    + "Read the document and its conflicts."
            );
        return (result with { Satisfied = result.Satisfied && outcome.IsConfirmed }, before);

        async Task<(WriteResult?, Document?)> SaveAsync()
        {
            try
            {
                return await store.WriteAsync(change with { Record = RecordParent }, cancel);
            }
            catch (OutcomeUnknownException)
            {
                await held.LetExpireAsync(); // the row can still appear
                throw;
            }
        }

        NewRow[] RecordParent(Guid revision, Guid? parent) =>
            held.Age < WriteWithin
                ? [ParentTable.Row(revision, parent)]
                : throw new NodeBusyException(LockGrant.Refused("this node was too slow").Refusal!);
    }
}
