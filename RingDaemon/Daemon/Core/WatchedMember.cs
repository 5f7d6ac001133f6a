using Connect.RingDaemon.Health;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon.Core;

/// <summary>The results for the member that this node watches: the nearest predecessor that is not dead. It may be unusable as a source.
/// Pure.</summary>
internal sealed class WatchedMember(string me)
{
    private readonly Dictionary<Part, Finding> _found = [];

    public string? Name { get; private set; }

    /// <summary>Its database server answers.</summary>
    public bool ServerAnswers => _found.GetValueOrDefault(Part.Mysql) == Finding.Up;

    /// <summary>Its database server and its daemon refuse connections. If only the daemon does, failure detection decides after about two
    /// seconds, so that a restart of the daemon changes no source.</summary>
    public bool IsGone =>
        _found.GetValueOrDefault(Part.Mysql) == Finding.Refused && _found.GetValueOrDefault(Part.Daemon) == Finding.Refused;

    public void Found(string member, Part part, Finding finding)
    {
        if (member == Name)
            _found[part] = finding;
    }

    /// <param name="order">The members' names in ring order.</param>
    /// <param name="member">The member to watch, or null.</param>
    /// <returns>True if it is not the same member as before.</returns>
    public bool Choose(View view, IReadOnlyList<string> order, out Member? member)
    {
        member = order.PredecessorsOf(me).Select(view.Find).FirstOrDefault(m => m is { Liveness: Liveness.Alive or Liveness.Suspect });
        if (member?.Name == Name)
            return false;
        Name = member?.Name;
        _found.Clear();
        return true;
    }
}
