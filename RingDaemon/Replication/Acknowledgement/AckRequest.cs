using System.Collections.Immutable;
using Connect.Node.Database;
using Connect.Node.Ring;
using Level = Connect.Node.Settings.Acknowledgement;

namespace Connect.RingDaemon.Replication.Acknowledgement;

/// <summary>A caller that waits for copies. Use it only under the lock of <see cref="Acknowledgements"/>.</summary>
internal sealed class AckRequest
{
    private readonly HashSet<AckFollower> _have = [],
        _lack = [];

    public AckRequest(GtidSet position, IReadOnlyList<RowKey> rows, Level level)
    {
        (Position, Rows, Level) = (position, rows, level);
        Entry = new(this);
    }

    public GtidSet Position { get; }

    /// <summary>The rows that a peer must have. If empty, the peer's position is sufficient.</summary>
    public IReadOnlyList<RowKey> Rows { get; }

    public Level Level { get; }

    public LinkedListNode<AckRequest> Entry { get; }

    public TaskCompletionSource<AckResult> Done { get; } = new();

    /// <summary>The peer that has a <see cref="Acknowledgements.HeadStart"/>; null if all are asked.</summary>
    public AckFollower? OnlyAsks { get; set; }

    public bool IsHeldBy(AckFollower peer) => Rows.Count == 0 ? peer.Executed.Contains(Position) : _have.Contains(peer);

    /// <summary>Whether this peer should be asked now.</summary>
    public bool Asks(AckFollower peer) => (OnlyAsks ?? peer) == peer && !IsHeldBy(peer) && !_lack.Contains(peer);

    /// <summary>Records a peer's answer about the rows.</summary>
    /// <returns>A row that the peer lacks although its position includes it; null if there is none.</returns>
    public RowKey? Answered(AckFollower peer, PeerCopies copies)
    {
        if (Rows.Count == 0 || !copies.Executed.Contains(Position))
            return null;
        var missing = copies.Rows is { } found ? Rows.FirstOrDefault(row => !found.Contains(row.Id)) : null;
        (missing is null ? _have : _lack).Add(peer);
        if (missing is not null)
            OnlyAsks = null;
        return missing;
    }
}

/// <summary>The next question for a peer.</summary>
/// <param name="Position">The oldest position that a request waits for.</param>
/// <param name="Requests">The requests whose rows are looked up.</param>
internal sealed record AckQuestion(GtidSet Position, ImmutableArray<AckRequest> Requests)
{
    public IReadOnlyCollection<RowKey> Rows => [.. Requests.SelectMany(request => request.Rows)];
}
