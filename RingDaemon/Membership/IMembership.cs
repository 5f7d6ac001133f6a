using System.Threading.Channels;

namespace Connect.RingDaemon.Membership;

/// <summary>Membership for the rest of the daemon.</summary>
public interface IMembership
{
    View Current { get; }

    /// <summary>Every new view, in order. A slow reader skips to the latest.</summary>
    ChannelReader<View> Views { get; }

    /// <summary>All expected members (seeds and stored members) have been heard.</summary>
    bool Discovered { get; }

    /// <summary>The view contains every member that the settings name (daemon:join), also if it is dead or has left.</summary>
    bool KnowsSeeds { get; }

    /// <summary>Stores a member before gossip has started. Otherwise a new node whose donor fails before their first gossip would take
    /// itself for a ring of one, and acknowledge posts without a copy.</summary>
    void Remember(MemberFacts member);

    /// <summary>Sets what this node reports about itself. Does nothing if it is unchanged.</summary>
    void SetFacts(MemberFacts facts);

    /// <summary>Declares a member dead, because this node has proof. All members are told at once. If the member is alive, it refutes
    /// this.</summary>
    /// <param name="member">The name of the member.</param>
    /// <param name="incarnation">The incarnation that the proof is about. Newer ones are not affected.</param>
    /// <param name="why">The proof, for the log.</param>
    void HardEvidence(string member, ulong incarnation, string why);

    /// <summary>Must be called when other traffic shows that a member is alive. If it is suspected here, it gets more time to refute,
    /// within limits.</summary>
    void SignOfLife(string member);

    /// <summary>Marks a member that will not return as having left. If it is alive, it refutes this.</summary>
    void Forget(string member);

    /// <summary>Leaves the ring permanently.</summary>
    Task LeaveAsync(TimeSpan deadline);
}
