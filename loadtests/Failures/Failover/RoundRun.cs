using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.Failover;

/// <summary>Breaks one node of a healthy ring and measures the failover.</summary>
public sealed class RoundRun(RingUnderTest ring, DaemonApi daemons, BoardTopic probes, Uuid7 ids, FailoverOptions options)
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstProbe = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan CoolDown = TimeSpan.FromMilliseconds(500);

    /// <param name="number">The number of the round, from 1.</param>
    /// <param name="victim">The node to break.</param>
    /// <param name="state">The state of the healthy ring.</param>
    /// <param name="jitter">An additional delay before the kill.</param>
    public async Task<Round> RunAsync(int number, string victim, RingReport state, TimeSpan jitter, CancellationToken cancel)
    {
        var (before, after) = (state.Predecessor(victim), state.Successor(victim));
        using var writer = new ProbeWriter(ring[before], probes, ids, state.Node(before).ServerId);
        using var reader = new ProbeReader(ring[after], probes);
        using var balancer = new BalancerWatch(new(ring.BalancerSocket), victim);
        writer.Start();
        reader.Start();
        balancer.Start();
        await ArriveAsync(writer, reader, $"Probe rows written on {before} do not reach {after} in a healthy ring", cancel);
        await Task.Delay(WarmUp + jitter, cancel);
        var processes = ring[victim].Running(options.Parts);

        var wall = DateTimeOffset.UtcNow;
        var killedAt = Clock.Now;
        balancer.Killed(killedAt); // before the first signal, because the watch may notice the kill before this thread continues
        foreach (var process in processes)
            process.Send(options.Signal);
        var dead = Clock.Now;

        var deadline = Clock.After(killedAt, FailoverOptions.RoundTimeout);
        (Probe Row, long SeenAt)? first = null;
        while (Clock.Now < deadline && (first is null || balancer.OutSince == 0))
        {
            await Task.Delay(PollInterval, cancel);
            first ??= FirstSentAfter(dead, writer, reader);
        }
        var proven = first is not null && await IsSourceAsync(ring[after], before, cancel);
        var (detected, repoint) = AuditReading.Of(
            await daemons.GetAsync<AuditReport>(ring[after], "/v1/audit?limit=50", TimeSpan.FromSeconds(3), cancel),
            before,
            wall
        );
        await Task.Delay(CoolDown, cancel); // some load after the failover
        return new()
        {
            Number = number,
            Victim = victim,
            Predecessor = before,
            Successor = after,
            At = wall,
            KilledAt = killedAt,
            FlowMs = first is { } f ? Clock.Milliseconds(killedAt, f.SeenAt) : null,
            RowTravelMs = first is { } g ? Clock.Milliseconds(g.Row.Sent, g.SeenAt) : null,
            BalancerMs = balancer.OutSince is > 0 and var outSince ? Clock.Milliseconds(killedAt, outSince) : null,
            DetectedMs = detected,
            RepointMs = repoint,
            SourceProven = proven || first is null,
            ServedBefore = balancer.ServedBefore,
            ProbesWritten = writer.Written,
            ProbesFailed = writer.Failed,
        };
    }

    /// <summary>Waits until a row of this round has arrived over the normal path.</summary>
    private static async Task ArriveAsync(ProbeWriter writer, ProbeReader reader, string otherwise, CancellationToken cancel)
    {
        if (!await Poll.WithinAsync(FirstProbe, PollInterval, HasArrived, cancel))
            throw new MeasurementException(
                $"{otherwise} ({writer.Written} written, {writer.Failed} failed{(writer.Fault is { } fault ? $": {fault}" : "")})."
            );

        Task<bool> HasArrived() => Task.FromResult(reader.Seen().Any(s => writer.Find(s.Newest) is not null));
    }

    /// <summary>The first row that was <em>sent</em> after the last signal and has arrived. The victim was dead or frozen by then, so the
    /// row can only have come over the new link.</summary>
    private static (Probe Row, long SeenAt)? FirstSentAfter(long dead, ProbeWriter writer, ProbeReader reader)
    {
        foreach (var (newest, seenAt) in reader.Seen())
        {
            if (seenAt > dead && writer.Find(newest) is { } row && row.Sent > dead)
                return (row, seenAt);
        }
        return null;
    }

    private Task<bool> IsSourceAsync(RingMember node, string source, CancellationToken cancel) =>
        Poll.WithinAsync(
            TimeSpan.FromSeconds(3),
            TimeSpan.FromMilliseconds(50),
            async () => (await daemons.GetAsync<NodeReport>(node, "/v1/node", TimeSpan.FromSeconds(2), cancel))?.Source == source,
            cancel
        );
}
