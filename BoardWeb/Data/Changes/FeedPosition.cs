using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Data.Changes;

/// <summary>An answer of <see cref="ChangeQueries.PositionAsync"/>.</summary>
/// <param name="Applied">MariaDB's <c>gtid_slave_pos</c>, whose rows are visible. Empty on MySQL.</param>
/// <param name="Logged">MariaDB's <c>gtid_binlog_pos</c>, whose last rows may not be visible yet. Null on MySQL.</param>
/// <param name="Ends">The highest ids of the tables that were asked for, and MySQL's position.</param>
public sealed record ServerPosition(string Applied, string? Logged, string Ends);

/// <summary>
/// What the server had before a step read its rows. If all logged transactions were visible then, an equal log proves that nothing has
/// arrived. Otherwise the next step must also compare the ends of all tables, which is much slower. Immutable.
/// </summary>
/// <param name="Asked">The last answer of the server; null if it says nothing about this step.</param>
/// <param name="Applied">The transactions of other nodes that are known to be visible.</param>
/// <param name="Included">The transactions whose rows the step has.</param>
/// <param name="NeedsEnds">The next question must include the ends of the tables.</param>
public sealed record FeedPosition(ServerPosition? Asked, GtidSet Applied, GtidSet Included, bool NeedsEnds)
{
    public static readonly FeedPosition Unknown = new(null, GtidSet.Empty(Engine.MariaDB), GtidSet.Empty(Engine.MariaDB), NeedsEnds: true);

    /// <summary>The position of a step that reads rows without asking first.</summary>
    /// <param name="committed"><see cref="OwnCommits.Last"/> before the step.</param>
    public FeedPosition After(GtidSet committed)
    {
        var included = Applied.Union(committed);
        // A new commit of this process is usually the end of the log.
        return included.Equals(Included) ? this : new(null, Applied, included, NeedsEnds: false);
    }

    /// <summary>The position of a step that has asked, and whether it must read rows.</summary>
    /// <param name="committed"><see cref="OwnCommits.Last"/> before the question.</param>
    public (FeedPosition Position, bool HasNews) After(GtidSet committed, ServerPosition asked)
    {
        if (asked.Logged is null)
            return (this with { Asked = asked }, asked != Asked);
        if (!NeedsEnds && asked == Asked)
            return (this, false);
        var applied = GtidSet.Parse(Engine.MariaDB, asked.Applied);
        var (all, included) = (applied.Union(GtidSet.Parse(Engine.MariaDB, asked.Logged)), applied.Union(committed));
        var isIncluded = all.Equals(Included);
        return (
            new(asked, applied, isIncluded ? all : included, NeedsEnds: !isIncluded && !all.Equals(included)),
            !isIncluded && asked != Asked
        );
    }
}
