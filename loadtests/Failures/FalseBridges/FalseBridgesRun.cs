using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.FalseBridges;

/// <summary>Keeps the machine busy, then pauses nodes and single processes, and counts the changes of source that follow.</summary>
public sealed class FalseBridgesRun(RingUnderTest ring, FalseBridgesOptions options, TextWriter progress)
{
    private static readonly TimeSpan Healthy = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LedgerTimeout = TimeSpan.FromMinutes(1);
    private static readonly string[] Kinds = ["node", "mysql", "daemon"];

    private readonly Random _random = new(options.Seed);
    private readonly List<Pause> _pauses = [];

    public async Task<FalseBridgesNumbers> RunAsync(CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        var engine = (await daemons.HealthyAsync(Healthy, cancel)).Nodes[0].Engine;
        await using var posts = new BackgroundPosts(ring);
        var topic = await posts.StartAsync("Posts while nodes are slow", options.Rate, load => load.WithMaxInFlight(2000), cancel);
        using var balancer = new BalancerLog(new(ring.BalancerSocket));
        var saturated = await SaturateAsync(balancer, cancel);
        var ended = "";
        try
        {
            await PauseAsync(daemons, isLong: false, cancel);
            await PauseAsync(daemons, isLong: true, cancel);
        }
        catch (MeasurementException e)
        {
            ended = e.Message;
            await progress.WriteLineAsync(ended, cancel);
        }
        var posted = await posts.StopAsync();
        var verdict = await LedgerCheck.RunAsync(ring, topic.Id, posts.Ledger, LedgerTimeout, cancel);
        return new(engine, options, saturated, _pauses, balancer.Changes, posted.Outcomes, posted.Latency, verdict, ended);
    }

    private async Task<SaturatedPart> SaturateAsync(BalancerLog balancer, CancellationToken cancel)
    {
        var from = DateTimeOffset.UtcNow;
        var use = new ProcessorUse();
        var averages = new List<double>();
        var fewest = options.Busy;
        await using var observer = new Observer(ring, Clock.Now);
        using (var busy = new BusyProcesses(options.Busy, options.Saturated + TimeSpan.FromMinutes(2)))
        {
            var end = Clock.After(Clock.Now, options.Saturated);
            for (var told = 0; Clock.Now < end; told++)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(Clock.Milliseconds(Clock.Now, end), 1, 10_000)), cancel);
                averages.Add(ProcessorUse.LoadAverage());
                fewest = Math.Min(fewest, busy.Running);
                if (told % 6 == 5)
                    await progress.WriteLineAsync(
                        $"saturated for {Clock.Milliseconds(end, Clock.Now) / 60000 + options.Saturated.TotalMinutes:0} minutes: "
                            + $"{ChangesSince(from).Count} changes of source, load average {averages[^1]:0.0}",
                        cancel
                    );
            }
        }
        var until = DateTimeOffset.UtcNow;
        var seen = observer.Samples;
        return new(
            from,
            until,
            use.Share(),
            fewest,
            averages,
            ChangesSince(from),
            [.. balancer.Changes.Where(c => c.At >= from && c.At <= until)],
            SourcesSeen(seen),
            seen.Count,
            AuditFiles.Since(ring, from)
        );
    }

    private async Task PauseAsync(DaemonApi daemons, bool isLong, CancellationToken cancel)
    {
        var (each, from, to) = isLong
            ? (options.LongPauses, FalseBridgesOptions.FromSeconds, FalseBridgesOptions.ToSeconds)
            : (options.ShortPauses, FalseBridgesOptions.Shortest, FalseBridgesOptions.Unnoticed);
        await daemons.HealthyAsync(FalseBridgesOptions.ToHeal, cancel);
        for (var i = 0; i < each * Kinds.Length; i++)
        {
            var (what, node) = (Kinds[i % Kinds.Length], ring.Nodes[i / Kinds.Length % ring.Nodes.Count]);
            var processes = node.Running(what == "node" ? RingMember.Parts : [what]);
            var length = from + (to - from) * _random.NextDouble();
            // A random delay keeps pauses independent of the programs' timers.
            await Task.Delay(TimeSpan.FromMilliseconds(_random.Next(1000)), cancel);
            var at = DateTimeOffset.UtcNow;
            long stopped,
                woken;
            DateTimeOffset wokenAt;
            try
            {
                foreach (var process in processes)
                    process.Send(KillSignal.Stop);
                stopped = Clock.Now;
                // Slightly shorter, because a late timer must not turn a short pause into a long one.
                await Task.Delay(length - TimeSpan.FromMilliseconds(5), cancel);
            }
            finally
            {
                (woken, wokenAt) = (Clock.Now, DateTimeOffset.UtcNow);
                foreach (var process in processes)
                    process.Send(KillSignal.Continue);
            }
            double? healed = null;
            if (isLong)
            {
                await daemons.HealthyAsync(FalseBridgesOptions.ToHeal, cancel);
                healed = Clock.Milliseconds(woken, Clock.Now) / 1000;
            }
            await Task.Delay(FalseBridgesOptions.Aftermath, cancel);
            var pause = new Pause(
                _pauses.Count + 1,
                what,
                node.Name,
                length.TotalMilliseconds,
                Clock.Milliseconds(stopped, woken),
                at,
                wokenAt,
                healed,
                ChangesSince(at)
            );
            _pauses.Add(pause);
            await progress.WriteLineAsync(
                $"pause {pause.Number}: {what} of {node.Name} for {pause.Lasted / 1000:0.00} s; "
                    + $"other nodes changed their source {pause.AwayByOthers} "
                    + $"times during it, {pause.BackByOthers} times after it{(healed is { } s ? $"; healthy after {s:0.0} s" : "")}",
                cancel
            );
            foreach (var change in pause.IsShort ? pause.Changes : [])
                await progress.WriteLineAsync(
                    $"  {change.DecidedAt:HH:mm:ss.fff} {change.Node}: {change.Action} · {change.Evidence} · {change.Outcome}",
                    cancel
                );
        }
    }

    private IReadOnlyList<SourceChange> ChangesSince(DateTimeOffset at) => [.. AuditFiles.Changes(ring).Where(c => c.DecidedAt >= at)];

    /// <summary>Counts the changes of source in the daemons' reports, as a check of the audit logs.</summary>
    private int SourcesSeen(IReadOnlyList<TimelineSample> samples) =>
        Enumerable
            .Range(0, ring.Nodes.Count)
            .Select(node => samples.Select(moment => moment.Sources[node]).OfType<string>())
            .Sum(sources => sources.Zip(sources.Skip(1)).Count(pair => pair.First != pair.Second));
}
