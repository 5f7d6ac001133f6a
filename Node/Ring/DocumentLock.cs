namespace Connect.Node.Ring;

/// <summary>A request to lock a document on the nodes that serve (docs/reference/conditional-writes.md).</summary>
/// <param name="Id">New for each request.</param>
/// <param name="Key">Empty for the whole collection.</param>
/// <param name="WaitMilliseconds">How long it can wait for other requests.</param>
/// <param name="Majority">A majority of all members must grant it, also counting those that are down.</param>
public sealed record DocumentLock(Guid Id, string Collection, string Key, int WaitMilliseconds, bool Majority)
{
    /// <summary>This long after its arrival, a request loses the lock to a later one: its board may have failed. 6 s.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(6);

    /// <summary>How long a daemon waits for the others when it releases a lock. 1 s.</summary>
    public static readonly TimeSpan ReleaseDeadline = TimeSpan.FromSeconds(1);

    /// <summary>The maximum number of requests of one board at a time. Each needs a connection to every daemon.</summary>
    public const int MaxOfNode = 16;
}

/// <summary>The answer to a <see cref="DocumentLock"/>.</summary>
/// <param name="Refusal">Why it was not granted, as a message for the client; null if it was.</param>
/// <param name="Members">The nodes that have granted it.</param>
/// <param name="Latest">The latest revision of the document on the other nodes; null if they have none.</param>
public sealed record LockGrant(string? Refusal, IReadOnlyList<string> Members, Guid? Latest)
{
    /// <summary>The start of every refusal that a repeated request can overcome soon.</summary>
    public const string NotLocked = "The document could not be locked";

    public static LockGrant Refused(string why) => new($"{NotLocked}, because {why}. Nothing was changed. Try again.", [], null);
}

/// <summary>Ends a lock.</summary>
/// <param name="Members">As in its <see cref="LockGrant"/>.</param>
/// <param name="Revision">The revision that was written; null if there is none.</param>
public sealed record LockRelease(DocumentLock Lock, IReadOnlyList<string> Members, Guid? Revision);

/// <summary>The answer to a <see cref="LockRelease"/>.</summary>
/// <param name="IsLost">A node no longer had the lock, so another request may have changed the document meanwhile.</param>
/// <param name="IsConfirmed">Enough nodes still had it. For a <see cref="DocumentLock.Majority"/>, they also have the revision.</param>
public sealed record LockOutcome(bool IsLost, bool IsConfirmed);
