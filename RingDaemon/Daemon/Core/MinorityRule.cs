using Connect.Node.Settings;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon.Core;

/// <summary>With <c>minority: readonly</c>, the smaller side of a partition accepts no posts. Its nodes still replicate, serve as sources,
/// and can be read. Pure.</summary>
internal sealed class MinorityRule(MinorityPolicy policy)
{
    /// <summary>
    /// A daemon that has just started assumes that all stored members are alive. After this time, failure detection has corrected that.
    /// Until then, the node accepts no posts, and gets no traffic, because visitors could not post.
    /// </summary>
    private static readonly TimeSpan DetectionTime = TimeSpan.FromSeconds(8);

    /// <summary>How many members this node sees.</summary>
    public Quorum Quorum { get; private set; } = Quorum.Alone;

    /// <summary>Why the node accepts no posts; null if it does.</summary>
    public string? ReadOnly { get; private set; }

    /// <summary>The node can be read: its server was opened since it began to serve, or only this rule keeps the server closed.</summary>
    public bool IsReadable { get; private set; }

    /// <param name="joinedAt">When the node joined; null before that.</param>
    /// <param name="serves">The node serves, and its server works.</param>
    /// <param name="isOpen">Its server takes writes.</param>
    /// <returns>True if the node became read-only or writable.</returns>
    public bool Judge(TimeSpan now, View view, TimeSpan? joinedAt, bool serves, bool isOpen)
    {
        Quorum = Quorum.Of(view);
        var wasReadOnly = ReadOnly is not null;
        ReadOnly = policy == MinorityPolicy.ReadOnly && joinedAt is { } joined ? Reason(now - joined) : null;
        if (!serves)
            IsReadable = false;
        else if (isOpen || (ReadOnly is not null && !Quorum.Holds))
            IsReadable = true;
        return wasReadOnly != (ReadOnly is not null);
    }

    private string? Reason(TimeSpan sinceJoined)
    {
        if (!Quorum.Holds)
            return $"{Quorum}, fewer than a majority";
        return sinceJoined < DetectionTime ? "its daemon has just started and does not know yet whether it can see a majority" : null;
    }
}
