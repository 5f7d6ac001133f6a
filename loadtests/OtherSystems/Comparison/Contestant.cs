using Connect.LoadTests.Failures.FarApart;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>One system during a comparison: its current cluster, and its results so far.</summary>
/// <param name="port">The first port of the comparison.</param>
internal sealed class Contestant(ComparedSystem system, ComparisonOptions options, int port) : IAsyncDisposable
{
    /// <summary>Writes of a single client after each turn.</summary>
    private const int SingleWrites = 30;

    private readonly List<double> _waits = [],
        _loadedPings = [],
        _linkPercents = [];
    private readonly List<LoadTrial> _turns = [];
    private readonly List<(string Person, double Wait)> _replies = [];
    private readonly List<ClusterNumbers> _faults = [];
    private DelayedLink? _link;
    private Summary _quietPings = Summary.None;
    private string _version = "";
    private (int Acknowledged, int Lost) _counted;

    public ComparedSystem System => system;

    /// <summary>Null before the start and after disposing.</summary>
    public Cluster? Cluster { get; private set; }

    /// <summary>True after a fault of the current cluster.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>The first entry also has the throughput, and counts its writes.</summary>
    public SystemNumbers Numbers
    {
        get
        {
            if (_turns.Count < options.Turns)
                return new(system.Name, system.Title, _faults);
            var first = _faults.FirstOrDefault() ?? new(_version, null, null, null, 0, 0);
            first = first with
            {
                Throughput = Throughput.Of(_turns, options.TurnSeconds),
                Acknowledged = first.Acknowledged + _turns.Sum(t => t.Log.Accepted.Count()),
                Lost = first.Lost + _turns.Sum(t => t.Lost),
            };
            var far = new DistanceNumbers(Summary.Of(_waits), _quietPings, Summary.Of(_loadedPings), Summary.Of(_linkPercents).P50);
            return new(system.Name, system.Title, [first, .. _faults.Skip(1)], _quietPings.Count == 0 ? null : far)
            {
                OneWrite = far.OneWrite,
                Replies = _replies.GroupBy(r => r.Person, r => r.Wait).ToDictionary(waits => waits.Key, waits => Summary.Of(waits)),
            };
        }
    }

    /// <summary>Starts a new cluster.</summary>
    /// <param name="bufferPool">In bytes. A ring of Connect chooses its own.</param>
    public async Task<string> StartAsync(long bufferPool, CancellationToken cancel)
    {
        await DisposeAsync();
        (Cluster, IsBroken, _counted) = (system.Create(port + system.PortOffset), false, default);
        if (Cluster is SqlCluster plain)
            plain.Servers.BufferPoolBytes = bufferPool;
        Cluster.InZones = options.Distance > 0 && system.Replicated;
        await Cluster.StartAsync(cancel);
        if (Cluster is ConnectCluster ring && options.Posts > 0)
            await ring.FillAsync(options.Posts, cancel);
        _version = await Cluster.VersionAsync(cancel);
        if (Cluster.Network is not { } network)
            return _version;
        _link = await DelayedLink.StartAsync(
            network.Name,
            [
                ["n1"],
                ["n2"],
                ["n3"],
            ],
            options.Distance / 2,
            loss: 0,
            cancel
        );
        _quietPings = Summary.Of(await network.PingAsync(seconds: 2, cancel));
        if (!options.IsDistance(_quietPings))
            throw new MeasurementException($"A round trip between the zones must take {options.Distance} ms, but is: {_quietPings}");
        return $"{_version}, round trip {_quietPings.P50:0.0} ms";
    }

    /// <summary>Gives a ring of Connect this share of its light load.</summary>
    public async Task<string> WarmUpAsync(double share, CancellationToken cancel)
    {
        if (Cluster is not ConnectCluster ring)
            return "done";
        await FormReplies.RunAsync(ring.Ring, cancel);
        await ring.WarmUpAsync(TimeSpan.FromSeconds(options.ConnectWarmUp * share), cancel);
        return "done";
    }

    /// <summary>Continues the suspended cluster for one turn of full load, and for single writes after it.</summary>
    public async Task<string> TakeTurnAsync(CancellationToken cancel)
    {
        await Cluster!.ResumeAsync(cancel);
        var seconds = Throughput.LeadInSeconds + (int)Math.Ceiling(options.TurnSeconds);
        var (pings, used) = (Cluster.Network?.PingAsync(seconds, cancel), _link?.ProcessorSeconds ?? 0);
        var turn = await Cluster.LoadAsync(options.Clients, seconds, cancel);
        _linkPercents.Add(100 * ((_link?.ProcessorSeconds ?? 0) - used) / turn.Log.Seconds / Environment.ProcessorCount);
        _loadedPings.AddRange(pings is null ? [] : await pings);
        for (var write = 0; write < SingleWrites; write++)
        {
            await Task.Delay(Cluster.QuietPause, cancel);
            var began = Clock.Now;
            if (await Cluster.Nodes[write % Cluster.Nodes.Count].WriteAsync() is { Outcome: not Outcome.Ok } answer)
                throw new MeasurementException($"A single write was not accepted: {answer}");
            _waits.Add(Clock.Milliseconds(began, Clock.Now));
        }
        if (Cluster is ConnectCluster ring)
            _replies.AddRange(await FormReplies.RunAsync(ring.Ring, cancel));
        await Cluster.LostAsync(Cluster.Nodes, cancel); // no write may be on its way when the nodes stop
        Cluster.Suspend();
        _turns.Add(turn);
        return $"{Throughput.Of([turn], options.TurnSeconds).Rate:0} writes per second";
    }

    /// <summary>Provides three working nodes. A ring is repaired, so that it keeps its optimized code. Other systems start anew.</summary>
    public async Task PrepareAsync(long bufferPool, CancellationToken cancel)
    {
        if (Cluster is not null && !IsBroken)
            await Cluster.ResumeAsync(cancel);
        else if (Cluster is ConnectCluster broken)
            await broken.RepairAsync(cancel);
        else
        {
            await StartAsync(bufferPool, cancel);
            await WarmUpAsync(0.5, cancel);
        }
    }

    /// <param name="after">The measured seconds after the fault.</param>
    public async Task<string> BreakAsync(string fault, int after, CancellationToken cancel)
    {
        var cut = fault == ComparisonOptions.Zone ? _link : null;
        var outage = await OutageRun.RunAsync(Cluster!, ComparisonOptions.Signals[fault], after, cut, cancel);
        _faults.Add(await CountAsync(fault, cancel) with { Outage = outage });
        return $"no write for {outage.BothNodes} s, no data flow for {outage.DataFlow} s";
    }

    public async Task<string> BreakUnderPeopleAsync(string fault, CancellationToken cancel)
    {
        var people = await PostingPeople.RunAsync((ConnectCluster)Cluster!, ComparisonOptions.Signals[fault], cancel);
        _faults.Add(await CountAsync(fault, cancel) with { People = people });
        return $"the longest wait was {people.LongestWait:0.00} s, {people.Failed} of {people.Requests} requests failed";
    }

    public async ValueTask DisposeAsync()
    {
        await using var cluster = Cluster;
        await using var link = _link;
        (Cluster, _link) = (null, null);
    }

    /// <summary>The ledger of a repaired ring also has the writes of earlier faults, which are not counted again.</summary>
    private async Task<ClusterNumbers> CountAsync(string fault, CancellationToken cancel)
    {
        var (cluster, before) = (Cluster!, _counted);
        var lost = await cluster.LostAsync([cluster.Nodes[0], cluster.Nodes[2]], cancel);
        (IsBroken, _counted) = (true, (cluster.Ledger.Acknowledged.Count, Math.Max(lost, before.Lost)));
        return new(_version, null, fault, null, _counted.Acknowledged - before.Acknowledged, _counted.Lost - before.Lost);
    }
}
