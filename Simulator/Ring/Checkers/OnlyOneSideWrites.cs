using Connect.Node.Settings;
using Connect.Simulator.Network;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>
/// With <c>minority: readonly</c>: of two groups of nodes without any connection, at most one may acknowledge posts that were written after
/// both had time to notice the partition.
/// </summary>
internal sealed class OnlyOneSideWrites : Checker
{
    /// <summary>
    /// The time to notice a partition, in rings of up to six nodes. Every node on the other side must be probed in turn. While probes fail,
    /// a node probes more slowly and waits longer: it suspects the third node after about 3 s, and for up to 6 s. Then the board needs half
    /// a second to learn it. Of 800 simulated partitions, eight took longer than 15 s, and the longest took 20 s.
    /// </summary>
    private static readonly TimeSpan Noticed = TimeSpan.FromSeconds(22);

    private readonly SimulatedRing _ring;
    private readonly bool _watches;
    private readonly Dictionary<(string, string), TimeSpan> _apartSince = [];
    private readonly Dictionary<string, TimeSpan> _lastWritten = new(StringComparer.Ordinal);
    private readonly Dictionary<int, (SimulatedServer On, TimeSpan At)> _written = [];

    public OnlyOneSideWrites(SimulatedRing ring, Story story)
        : base("both-sides-write")
    {
        (_ring, _watches) = (ring, story.Minority == MinorityPolicy.ReadOnly);
        if (_watches)
            ring.World.CutChanged += Look;
    }

    public override void Committed(SimulatedServer server, in Transaction transaction, bool isNew)
    {
        if (_watches)
            _written.TryAdd(transaction.Row, (server, _ring.World.Now));
    }

    public override void Acknowledged(in Transaction post)
    {
        if (!_watches || !_written.TryGetValue(post.Row, out var written))
            return;
        var (name, at) = (written.On.Name, written.At);
        // A node that was paused or stopped could not notice anything.
        if (at - _ring[name].AwakeSince < Noticed)
            return;
        if (!_lastWritten.TryGetValue(name, out var last) || last < at)
            _lastWritten[name] = at;
        foreach (var other in _ring.Daemons)
        {
            if (!_apartSince.TryGetValue(Pair(name, other.Name), out var since) || at - since < Noticed)
                continue;
            if (_lastWritten.TryGetValue(other.Name, out var there) && there - since >= Noticed)
                Violated(
                    $"{name} and {other.Name} have been apart for {(_ring.World.Now - since).TotalSeconds:0.0} s, and both acknowledged "
                        + $"posts that were written {(at - since).TotalSeconds:0.0} s and {(there - since).TotalSeconds:0.0} s after that"
                );
        }
    }

    /// <summary>A node that joins during a partition is separated from some others from the start.</summary>
    public override void Began(Fault fault) => Look();

    public override void Ended(Fault fault) => Look();

    private void Look()
    {
        if (!_watches)
            return;
        var groups = Groups();
        HashSet<string> reunited = new(StringComparer.Ordinal);
        foreach (var one in groups.Keys)
        {
            foreach (var other in groups.Keys.Where(o => string.CompareOrdinal(one, o) < 0))
            {
                if (groups[one] != groups[other])
                    _apartSince.TryAdd((one, other), _ring.World.Now);
                else if (_apartSince.Remove((one, other)))
                    reunited.UnionWith([one, other]);
            }
        }
        // A side that has gained nodes can have the majority now. So it is a new partition, which the other side has yet to notice.
        foreach (var pair in _apartSince.Keys.Where(p => reunited.Contains(p.Item1) || reunited.Contains(p.Item2)).ToArray())
            _apartSince[pair] = _ring.World.Now;
    }

    /// <summary>Two nodes are in the same group if packets can get from one to the other, in any direction and through any other
    /// nodes.</summary>
    private Dictionary<string, int> Groups()
    {
        var groups = new Dictionary<string, int>(StringComparer.Ordinal);
        var names = _ring.Daemons.Select(d => d.Name).ToArray();
        foreach (var name in names)
        {
            if (groups.ContainsKey(name))
                continue;
            var (number, open) = (groups.Count, new Queue<string>([name]));
            groups[name] = number;
            while (open.TryDequeue(out var at))
                foreach (
                    var next in names
                        .Where(n => !groups.ContainsKey(n) && !(_ring.World.IsCut(at, n) && _ring.World.IsCut(n, at)))
                        .ToArray()
                )
                {
                    groups[next] = number;
                    open.Enqueue(next);
                }
        }
        return groups;
    }

    private static (string, string) Pair(string one, string other) => string.CompareOrdinal(one, other) < 0 ? (one, other) : (other, one);
}
