using Connect.BoardWeb.Data.Writes;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Data;

/// <summary>The names of nodes by server id, as reported by this node's daemon. Retired server ids keep their number.</summary>
public sealed class NodeNames
{
    private volatile Dictionary<long, string> _names = new Dictionary<long, string>();

    /// <summary>The name of the node; <c>#12</c> if it is unknown; <c>import</c> for imported rows.</summary>
    public string this[long serverId] =>
        serverId == ImportedRow.Origin ? "import"
        : _names.TryGetValue(serverId, out var name) ? name
        : $"#{serverId}";

    /// <summary>The server ids of the other members that may be accepting posts, also behind a partition.</summary>
    public IReadOnlyList<long> OtherWriters { get; private set; } = [];

    /// <summary>The ring has more than one member, whether they work or not.</summary>
    public bool AreSeveral { get; private set; }

    /// <summary>Adds the members of a report. Other names are kept.</summary>
    public void Update(NodeReport report)
    {
        AreSeveral = report.Members.Count(m => m.State != NodeState.Left) > 1;
        var writers = report.Members.Where(m => m.State is not (NodeState.Joining or NodeState.Maintenance or NodeState.Left));
        OtherWriters = [.. writers.Where(m => m.Name != report.Name).Select(m => (long)m.ServerId)];
        if (report.Members.All(m => _names.TryGetValue(m.ServerId, out var name) && name == m.Name))
            return;
        var names = new Dictionary<long, string>(_names);
        foreach (var member in report.Members)
            names[member.ServerId] = member.Name;
        _names = names;
    }
}
