using System.Collections.Concurrent;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>The state of the ring at one moment.</summary>
/// <param name="At">Seconds from the start of the run.</param>
/// <param name="Closed">Whether the sources of the alive nodes form one circle of running links.</param>
/// <param name="States">One letter per node, in ring order: a alive, j joining, s suspect, u unreachable, m maintenance, l leaving or left,
/// - no answer.</param>
/// <param name="Sources">The source of each node, in the same order; null for none or no answer.</param>
/// <param name="Lag">Each node's lag behind its source in seconds, as its daemon reports it; null if it does not.</param>
public sealed record TimelineSample(double At, bool Closed, string States, IReadOnlyList<string?> Sources, IReadOnlyList<double?> Lag);

/// <summary>Asks every daemon about its own node twice a second and records the answers for the report's timeline.</summary>
public sealed class Observer : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(400);

    private readonly RingUnderTest _ring;
    private readonly long _began;
    private readonly DaemonApi _daemons;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<TimelineSample> _samples = [];
    private readonly Task _running;

    public Observer(RingUnderTest ring, long began)
    {
        (_ring, _began) = (ring, began);
        _daemons = new(ring, connectTimeout: RequestTimeout);
        _running = Task.Run(RunAsync);
    }

    public IReadOnlyList<TimelineSample> Samples => _samples.ToArray();

    /// <summary>Combines the answers of all daemons. Pure.</summary>
    /// <param name="nodes">The names in ring order.</param>
    /// <param name="answers">The answers in the same order; null without an answer.</param>
    public static TimelineSample Of(double at, IReadOnlyList<string> nodes, IReadOnlyList<NodeReport?> answers)
    {
        var alive = new Dictionary<string, string?>();
        for (var i = 0; i < nodes.Count; i++)
        {
            if (answers[i] is { State: NodeState.Alive } answer)
                alive[nodes[i]] = answer.Replication == ReplicationState.Running ? answer.Source : null;
        }
        var states = string.Concat(answers.Select(a => a is null ? '-' : a.State.Word()[0]));
        return new(
            Math.Round(at, 2),
            RingLinks.AreClosed(alive),
            states,
            [.. answers.Select(a => a?.Source)],
            [.. answers.Select(a => a?.LagSeconds)]
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _daemons.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        string[] names = [.. _ring.Nodes.Select(n => n.Name)];
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync(_stop.Token))
        {
            var at = Clock.Milliseconds(_began, Clock.Now) / 1000;
            var answers = await Task.WhenAll(_ring.Nodes.Select(AskAsync));
            _samples.Enqueue(Of(at, names, answers));
        }
    }

    private Task<NodeReport?> AskAsync(RingMember node) =>
        _daemons.GetAsync<NodeReport>(node, "/v1/node?position=false", RequestTimeout, _stop.Token);
}
