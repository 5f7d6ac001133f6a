using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Pools.Boards;

/// <summary>A board node that the pool has added.</summary>
/// <param name="Id">What it runs as: an instance, or local processes.</param>
/// <param name="Member">Null while it is no member.</param>
/// <param name="HasEnded">Its machine and its data are gone.</param>
public sealed record BoardWorker(string Id, Member? Member, bool HasEnded = false)
{
    public string Name => Member?.Name ?? Id;
}

/// <summary>Runs board nodes. They join and leave as those of operators do. All asynchronous methods have deadlines, and throw
/// <see cref="WorkerException"/> if they fail.</summary>
public interface IBoardHost
{
    /// <summary>The workers, oldest first.</summary>
    /// <param name="members">All members that have not left.</param>
    Task<IReadOnlyList<BoardWorker>> ListAsync(IReadOnlyList<Member> members, CancellationToken cancel);

    /// <summary>Starts a node that joins the ring.</summary>
    Task AddAsync(CancellationToken cancel);

    /// <summary>Drains a node, lets it leave the ring, and ends it.</summary>
    Task RemoveAsync(BoardWorker worker, CancellationToken cancel);

    /// <summary>Replaces a node that has failed. It must not delete data, because the node may have the only copy of a post.</summary>
    /// <returns>What was done, for the audit log.</returns>
    Task<string> RecoverAsync(BoardWorker worker, CancellationToken cancel);

    Task KillAsync(BoardWorker worker, CancellationToken cancel);
}
