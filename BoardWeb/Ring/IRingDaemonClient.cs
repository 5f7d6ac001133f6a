using Connect.Node.Database;
using Connect.Node.Presence;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Ring;

/// <summary>The client of this node's daemon (docs/reference/daemon-api.md).</summary>
public interface IRingDaemonClient
{
    /// <summary>Waits until enough other nodes have the written rows, or until <paramref name="wait"/> is over.</summary>
    /// <param name="position">A replication position of this node's server that includes them.</param>
    /// <param name="rows">Rows that prove it: one from each transaction.</param>
    /// <exception cref="RingDaemonException">The daemon did not answer.</exception>
    Task<AckResult> AckAsync(string position, IReadOnlyList<RowKey> rows, Acknowledgement level, TimeSpan wait, CancellationToken cancel);

    /// <summary>The state of this node.</summary>
    /// <exception cref="RingDaemonException">The daemon did not answer within a second.</exception>
    Task<NodeReport> NodeAsync(CancellationToken cancel);

    /// <summary>Sends who has which topics open on this node, and returns the readers on the other nodes.</summary>
    /// <exception cref="RingDaemonException">The daemon did not answer within a second.</exception>
    Task<PresenceResponse> ExchangePresenceAsync(PresenceRequest sent, CancellationToken cancel);

    /// <summary>Sends the cursors on this node's whiteboards, and returns those on the other nodes.</summary>
    /// <exception cref="RingDaemonException">The daemon did not answer within a second.</exception>
    Task<CursorList> ExchangeCursorsAsync(CursorList own, CancellationToken cancel);

    /// <summary>Sends the invalid rows that this node skips, for <c>status</c>.</summary>
    /// <exception cref="RingDaemonException">The daemon did not answer within a second.</exception>
    Task SendSkippedRowsAsync(SkippedRowsReport report, CancellationToken cancel);

    /// <summary>Sends the result of the last heartbeat.</summary>
    /// <exception cref="RingDaemonException">The daemon did not answer within a second.</exception>
    Task SendHeartbeatsAsync(HeartbeatReport report, CancellationToken cancel);

    /// <summary>The state of the whole ring. The daemon asks every member.</summary>
    /// <exception cref="RingDaemonException">The daemon did not answer within 4 s.</exception>
    Task<RingReport> RingAsync(CancellationToken cancel);
}

/// <summary>The daemon could not be reached, or answered with an error.</summary>
public sealed class RingDaemonException(string message, Exception? inner = null) : Exception(message, inner);
