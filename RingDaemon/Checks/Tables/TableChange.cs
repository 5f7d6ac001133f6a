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
    private GtidSet? _goal;

    /// <summary>Must be called again and again, because the first calls only find out what the nodes must execute.</summary>
    /// <param name="mine">What is different here.</param>
    /// <param name="others">What is different on the nodes that answer, by name.</param>
    public bool IsFinal(TableDifferences mine, IReadOnlyDictionary<string, TableDifferences> others)
    {
        var isNew = false;
        foreach (var (name, tables) in others.Append(KeyValuePair.Create(me, mine)))
        {
            isNew |= _seen.GetValueOrDefault(name) != tables.Damaging;
            _seen[name] = tables.Damaging;
        }
        // A statement may have ended after the position was read. The next positions include it.
        if (isNew)
        {
            _goal = null;
            return false;
        }
        if (_goal is null)
        {
            // The goal lacks the statements of a node that does not answer now. So its next answer counts as new.
            foreach (var silent in _seen.Keys.Where(name => name != me && !others.ContainsKey(name)).ToList())
                _seen.Remove(silent);
            var positions = others.Values.Append(mine).Select(PositionOf).OfType<GtidSet>();
            _goal = positions.Aggregate(GtidSet.Empty(engine), (all, p) => all.Union(p));
        }
        return HasAll(mine) && others.Values.Any(o => o.Damaging != mine.Damaging && HasAll(o));
    }

    /// <summary>The position of a node with an older version is not known.</summary>
    private bool HasAll(TableDifferences tables) => tables.ReceivesNothing || PositionOf(tables)?.Contains(_goal!) != false;

    private GtidSet? PositionOf(TableDifferences tables) => tables.Position is { } position ? GtidSet.Parse(engine, position) : null;
}
