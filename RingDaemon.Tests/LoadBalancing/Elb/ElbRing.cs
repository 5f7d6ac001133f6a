using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.LoadBalancing.Elb;

/// <summary>The nodes n1, n2 and n3 with tiny boards, the double and one clock. At first all nodes see each other alive.</summary>
internal sealed class ElbRing : IDisposable
{
    private static readonly string[] Names = ["n1", "n2", "n3"];

    private readonly ElbVariant _variant;
    private readonly Dictionary<string, TinyBoard> _boards = Names.ToDictionary(name => name, name => new TinyBoard(name));
    private readonly Dictionary<string, ElbNode> _nodes;

    public ElbRing(ElbVariant variant = ElbVariant.Ip)
    {
        _variant = variant;
        Elb = new(Time) { IsHealthy = (id, port) => Task.FromResult(_boards[NodeOf((id, port))].IsReady) };
        _nodes = Names.ToDictionary(name => name, name => new ElbNode(name, variant, Elb, Time));
        foreach (var node in _nodes.Values)
            node.See(Members());
    }

    public FakeTimeProvider Time { get; } = new();

    public ElbDouble Elb { get; }

    /// <summary>The names of the registered nodes, like <c>n1 n3</c>.</summary>
    public string Registered => string.Join(' ', Elb.Registered.Select(NodeOf).Order());

    public ElbNode this[string node] => _nodes[node];

    public TinyBoard BoardOf(string node) => _boards[node];

    /// <summary>All members; alive except for those that are named.</summary>
    public Member[] Members(params string[] unreachable) =>
        [
            .. Names.Select(name => new Member(
                SimulatedNode.FactsOf(name) with
                {
                    WebUrl = $"http://127.0.0.1:{_boards[name].Port}",
                    Phase = Phase.Serving,
                    MysqlUp = true,
                    WebUp = true,
                },
                1,
                unreachable.Contains(name) ? Liveness.Unreachable : Liveness.Alive
            )),
        ];

    /// <summary>Registers nodes without the API.</summary>
    public void Register(params string[] nodes)
    {
        foreach (var (id, port) in nodes.Select(TargetOf))
            Elb.Set(id, port, registered: true);
    }

    /// <summary>Lets time pass until the updaters have made the condition true.</summary>
    public Task UntilAsync(Func<bool> condition) =>
        Eventually.IsTrueAsync(
            () =>
            {
                Time.Advance(TimeSpan.FromSeconds(1));
                return Task.FromResult(condition());
            },
            () => $"Registered: {Registered}. Last call: {Elb.Calls.LastOrDefault()}"
        );

    public void Dispose()
    {
        foreach (var part in (IDisposable[])[.. _nodes.Values, .. _boards.Values, Elb])
            part.Dispose();
    }

    private (string Id, int Port) TargetOf(string node) =>
        (_variant == ElbVariant.Ip ? "127.0.0.1" : ElbNode.InstanceOf(node), _variant == ElbVariant.Classic ? 0 : _boards[node].Port);

    private string NodeOf((string Id, int Port) target) => Names.Single(name => TargetOf(name) == target);
}
