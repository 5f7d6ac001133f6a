using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Ring;

/// <summary>Chooses the second source of a node: the source of its source.</summary>
public static class SecondSourceRule
{
    /// <param name="view">The members.</param>
    /// <param name="me">This node's name.</param>
    /// <param name="source">Its first source, or null.</param>
    /// <returns>Null if the ring has only two nodes, or if that member does not serve or cannot be reached.</returns>
    public static Member? Of(View view, string me, string? source) =>
        view.Find(source ?? "")?.Facts.Source is { } name
        && name != me
        && view.Find(name) is { HasServer: true, Facts.Phase: Phase.Serving } second
        && view.Find(me)?.Facts.Unreached.Names.Contains(name) != true
            ? second
            : null;
}
