using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Membership.Wire;

namespace Connect.RingDaemon.Membership;

/// <summary>
/// Describes which transactions a member's binary logs no longer contain, short enough for gossip: for each origin, all transactions up to
/// one number, written like a GTID position. Purged transactions in other places are left out, so the description may be incomplete but is
/// never wrong. A node that lacks one of these transactions cannot replicate from the member.
/// </summary>
public static class RetentionFloor
{
    /// <summary>The maximum number of origins. With more, nothing is reported, and replicas ask the member directly. An origin takes 24
    /// bytes on MySQL and 12 on MariaDB, so this is half of a rumour.</summary>
    public const int MaxOrigins = 24;

    /// <returns>Empty if nothing was purged; null if there are too many origins.</returns>
    public static string? Of(GtidSet purged)
    {
        var floor = GtidSet.Of(
            purged.Engine,
            purged
                .Origins.Where(o => !o.Contains(':', StringComparison.Ordinal) && purged[o][0].First == 1)
                .Select(o => KeyValuePair.Create(o, (IEnumerable<GtidSet.Range>)[purged[o][0]]))
        );
        return floor.Origins.Count() <= MaxOrigins ? floor.ToString() : null;
    }

    /// <returns>Null if it is unknown.</returns>
    public static GtidSet? Read(Engine engine, string? floor)
    {
        try
        {
            return floor is null ? null : GtidSet.Parse(engine, floor);
        }
        catch (FormatException)
        {
            return null; // somebody has edited the file
        }
    }

    /// <summary>The purged transactions of this member that the position lacks. Empty if there are none, or if that is unknown.</summary>
    public static GtidSet Lacking(MemberFacts facts, GtidSet position) =>
        facts.Engine == position.Engine && Read(facts.Engine, facts.Floor) is { } floor
            ? floor.Except(position)
            : GtidSet.Empty(position.Engine);

    /// <summary>Removes the description if the facts would be too long for a rumour.</summary>
    public static MemberFacts Fit(MemberFacts facts) =>
        facts.Floor is { Length: > 0 } && MessageCodec.SizeOf(Rumour.Alive(facts with { Unreached = NameList.None }, 0)) > WireLimits.Facts
            ? facts with
            {
                Floor = null,
            }
            : facts;
}
