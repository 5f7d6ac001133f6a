using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Ring;

/// <summary>
/// Decides whether this node is on the side of a partition that may write: the side with a majority of the members. All members that have
/// not left count, also dead ones, whatever their phase. So both sides count the same members, and at most one of them has a majority. Only
/// an operator can change the number of members, with <c>leave</c> or <c>forget</c>. If both sides have half of the members, the side with
/// the first member by name may write, because names never change.
/// </summary>
/// <param name="Seen">The number of members that are not declared dead, including this node. Suspects count.</param>
/// <param name="Members">The number of known members that have not left.</param>
/// <param name="First">The first of them by name.</param>
/// <param name="SeesFirst">Whether that member is not declared dead.</param>
public sealed record Quorum(int Seen, int Members, string First, bool SeesFirst)
{
    /// <summary>The value before any member is known.</summary>
    public static Quorum Alone { get; } = new(1, 1, "", true);

    /// <summary>This node is on the side that may write.</summary>
    public bool Holds => 2 * Seen > Members || (2 * Seen == Members && SeesFirst);

    /// <summary>How many members it sees, without their names.</summary>
    public string Numbers => $"it sees {Seen} of {Members} members";

    public static Quorum Of(View view)
    {
        var members = view.Members.Where(m => m.Liveness != Liveness.Left).ToArray();
        if (members.Length == 0)
            return Alone;
        var first = members.MinBy(m => m.Name, StringComparer.Ordinal)!;
        return new(
            members.Count(m => m.Liveness != Liveness.Unreachable),
            members.Length,
            first.Name,
            first.Liveness != Liveness.Unreachable
        );
    }

    public override string ToString() =>
        Numbers
        + (
            2 * Seen != Members ? ""
            : SeesFirst ? $", including {First}, which is the first by name"
            : $", but not {First}, which is the first by name"
        );
}
