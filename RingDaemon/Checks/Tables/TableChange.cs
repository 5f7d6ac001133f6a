using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Checks.Tables;

/// <summary>
/// Finds out whether nodes will keep their different table definitions. A replicated ALTER TABLE runs on one server after the other, and
/// can take long on each. So a difference is final only when this node and one with other definitions have executed everything that any
/// node had executed when the difference was seen. Pure.
/// </summary>
/// <param name="me">This node's name.</param>
/// <param name="engine">The ring's engine.</param>
public sealed class TableChange(string me, Engine engine)
{
    private readonly Dictionary<string, string> _seen = new(StringComparer.Ordinal);
    private readonly HashSet<string> _inGoal = new(StringComparer.Ordinal);
    private GtidSet _goal = GtidSet.Empty(engine);

    /// <summary>Must be called again and again, because the first calls only find out what the nodes must execute.</summary>
    /// <param name="mine">What is different here.</param>
    /// <param name="others">What is different on the nodes that answer, by name.</param>
    public bool IsFinal(TableDifferences mine, IReadOnlyDictionary<string, TableDifferences> others)
    {
        var answers = others.Append(KeyValuePair.Create(me, mine));
        var isNew = false;
        foreach (var (name, tables) in answers)
        {
            isNew |= _seen.GetValueOrDefault(name) != tables.Damaging;
            _seen[name] = tables.Damaging;
        }
        // A statement may have ended after the position was read. The next positions include it.
        if (isNew)
        {
            _inGoal.Clear();
            _goal = GtidSet.Empty(engine);
            return false;
        }
        // Each node adds its position once. A node that does not answer now adds it later.
        foreach (var (name, tables) in answers)
            if (_inGoal.Add(name) && PositionOf(tables) is { } position)
                _goal = _goal.Union(position);
        return HasAll(mine) && others.Values.Any(o => o.Damaging != mine.Damaging && HasAll(o));
    }

    /// <summary>A node whose position is not known keeps no other waiting.</summary>
    private bool HasAll(TableDifferences tables) => tables.ReceivesNothing || PositionOf(tables)?.Contains(_goal) != false;

    private GtidSet? PositionOf(TableDifferences tables) => tables.Position is { } position ? GtidSet.Parse(engine, position) : null;
}
