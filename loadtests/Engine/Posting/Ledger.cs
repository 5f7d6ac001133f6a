using System.Collections.Concurrent;

namespace Connect.LoadTests.Posting;

/// <summary>An acknowledged post.</summary>
/// <param name="Key">Its idempotency key.</param>
/// <param name="Token">The unique word in its body.</param>
/// <param name="Id">The id that the board gave it.</param>
/// <param name="BoardNode">The node that answered.</param>
/// <param name="At">When the answer arrived: a <see cref="Load.Clock"/> time stamp.</param>
/// <param name="Status">201, or 202 if the second copy was pending.</param>
/// <param name="Attempts">The number of requests for this post.</param>
public sealed record Acknowledged(string Key, string Token, Guid Id, string BoardNode, long At, int Status, int Attempts)
{
    /// <summary>The number of other nodes that had the post, as reported in the answer; null if it was not reported.</summary>
    public int? Copies { get; init; }
}

/// <summary>A request without an acknowledgement. The client sends it again with the same key.</summary>
/// <param name="Token">The token of the post.</param>
/// <param name="Began">Time stamp of sending.</param>
/// <param name="Ended">Time stamp of the failure.</param>
/// <param name="Detail">The HTTP status or the kind of failure.</param>
/// <param name="BoardNode">The node that answered; null if none did.</param>
public sealed record FailedAttempt(string Token, long Began, long Ended, string Detail, string? BoardNode)
{
    /// <summary>What the board said about the failure; null if it said nothing.</summary>
    public string? Reason { get; init; }
}

/// <summary>Records the acknowledged posts and failed requests of all clients. Thread-safe.</summary>
public sealed class Ledger
{
    private readonly ConcurrentQueue<Acknowledged> _acknowledged = new();
    private readonly ConcurrentQueue<FailedAttempt> _failed = new();
    private readonly ConcurrentQueue<string> _givenUp = new();

    public IReadOnlyCollection<Acknowledged> Acknowledged => _acknowledged;

    public IReadOnlyCollection<FailedAttempt> Failed => _failed;

    /// <summary>Tokens of posts that were never acknowledged. The board may have saved them nevertheless.</summary>
    public IReadOnlyCollection<string> GivenUp => _givenUp;

    public void Add(Acknowledged entry) => _acknowledged.Enqueue(entry);

    public void Add(FailedAttempt attempt) => _failed.Enqueue(attempt);

    public void GiveUp(string token) => _givenUp.Enqueue(token);
}
