using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Connect.Node.Ring;

namespace Connect.LoadTests.Failures.CatchUp;

/// <summary>Kills a node while people post, starts it again later, and measures how it catches up.</summary>
public sealed class CatchUpRun(RingUnderTest ring, CatchUpOptions options, TextWriter progress)
{
    private static readonly TimeSpan Healthy = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LedgerTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Reading = TimeSpan.FromMinutes(5);

    public async Task<CatchUpNumbers> RunAsync(CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        var engine = (await daemons.HealthyAsync(Healthy, cancel)).Nodes[0].Engine;
        await using var posts = new BackgroundPosts(ring);
        var inFlight = (int)(60 * options.Rate); // twice the client's time-out
        var topic = await posts.StartAsync("Posts while a node is away", options.Rate, s => s.WithMaxInFlight(inFlight), cancel);
        var (ledger, victim) = (posts.Ledger, ring[options.Victim]);
        await Task.Delay(options.Before, cancel);
        var processes = victim.Running(RingMember.Parts);
        var killedAt = Clock.Now;
        foreach (var process in processes)
            process.Send(KillSignal.Kill);
        await progress.WriteLineAsync($"{victim.Name} is killed; it starts again in {options.Away.TotalMinutes:0.#} minutes", cancel);
        await AwayAsync(ledger, killedAt, cancel);

        var machineBefore = ProcessorUse.LoadAverage();
        var starting = ConnectCommand.RunAsync(options.Patience, cancel, "start", victim.Name, "--no-wait", "--data", ring.Folder);
        var startedAt = await DaemonStartAsync(victim, starting, cancel);
        var samples = await WatchAsync(victim, daemons, topic, ledger, startedAt, cancel);
        await starting;
        var machineDuring = ProcessorUse.LoadAverage();
        var load = await posts.StopAsync();
        await daemons.HealthyAsync(Healthy, cancel);

        double Seconds(long at) => Clock.Milliseconds(startedAt, at) / 1000;
        var acknowledged = ledger.Acknowledged.Select(a => Seconds(a.At)).Order().ToArray();
        var compared = CatchUpReading.Against(samples, acknowledged);
        var reading = CatchUpReading.Of(compared, acknowledged.Count(at => at <= 0));
        var verdict = await LedgerCheck.RunAsync(ring, topic.Id, ledger, LedgerTimeout, cancel, Reading);
        var checksum = await daemons.GetAsync<ChecksumReport>(ring.Nodes[0], "/v1/checksum", Reading, cancel);
        var copies = CopyCheck.Differences(await CopyCheck.ReadAsync(ring, cancel, Reading), [.. ring.Nodes.Select(n => n.Name)]);
        return new(
            engine,
            [.. ring.Nodes.Select(n => n.Name)],
            options,
            -Seconds(killedAt),
            acknowledged.Count(at => at > Seconds(killedAt) && at <= 0),
            reading,
            compared,
            await AuditAsync(daemons, victim, cancel),
            load.Outcomes,
            load.Overflow,
            load.Latency,
            load.Lateness,
            load.Failures,
            verdict,
            checksum,
            copies,
            machineBefore,
            machineDuring
        );
    }

    private async Task AwayAsync(Ledger ledger, long killedAt, CancellationToken cancel)
    {
        var end = Clock.After(killedAt, options.Away);
        for (var minute = 1; Clock.Now < end; minute++)
        {
            var next = Math.Min(end, Clock.After(killedAt, TimeSpan.FromMinutes(minute)));
            // Task.Delay can return slightly too early.
            while (Clock.Milliseconds(Clock.Now, next) is > 0 and var left)
                await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling(left)), cancel);
            await progress.WriteLineAsync(
                $"away for {Clock.Milliseconds(killedAt, Clock.Now) / 60000:0.0} minutes: {ledger.Acknowledged.Count} posts "
                    + $"acknowledged, {ledger.Failed.Count} requests failed, load average {ProcessorUse.LoadAverage():0.0}",
                cancel
            );
        }
    }

    /// <summary>The start time that the kernel recorded for the daemon's process, because this thread may notice the process
    /// late.</summary>
    private static async Task<long> DaemonStartAsync(RingMember node, Task starting, CancellationToken cancel)
    {
        while (true)
        {
            if (node.Process("daemon") is { } process)
                return process.StartedAt;
            if (starting.IsFaulted)
                await starting;
            await Task.Delay(10, cancel);
        }
    }

    /// <summary>Checks the node until it has caught up, and for <see cref="CatchUpOptions.After"/> after that.</summary>
    private async Task<List<CatchUpSample>> WatchAsync(
        RingMember node,
        DaemonApi daemons,
        BoardTopic topic,
        Ledger ledger,
        long startedAt,
        CancellationToken cancel
    )
    {
        var samples = new List<CatchUpSample>();
        var posts = new PostCount(topic);
        using var database = node.OpenDatabase();
        var deadline = Clock.After(startedAt, options.Patience);
        long? level = null;
        var told = 0.0;
        while (Clock.Now <= deadline && (level is null || Clock.Now < Clock.After(level.Value, options.After)))
        {
            var began = Clock.Now;
            try
            {
                var acknowledged = ledger.Acknowledged.Count;
                var nearlyLevel = samples.Count > 0 && acknowledged - samples[^1].Held <= 10 * options.Rate;
                var held = await database.RunAsync(c => posts.Read(c, exactly: nearlyLevel), TimeSpan.FromSeconds(5), cancel);
                var counted = Clock.Now;
                var says = await daemons.GetAsync<NodeReport>(node, "/v1/node?position=false", TimeSpan.FromSeconds(1), cancel);
                var at = Clock.Milliseconds(startedAt, counted) / 1000;
                var sample = new CatchUpSample(at, held, says?.State, says?.Serving ?? false, says?.LagSeconds);
                samples.Add(sample);
                // Roughly, to know when to stop; the reading is made afterwards.
                if (level is null && sample.State == NodeState.Alive && acknowledged - held <= options.Rate / 2)
                    level = counted;
                if (sample.At - told >= 5)
                {
                    told = sample.At;
                    await progress.WriteLineAsync(
                        $"{sample.At, 6:0.0} s: {sample.State?.Word() ?? "no answer"}, "
                            + $"{held} posts, {Math.Max(0, acknowledged - held)} behind",
                        cancel
                    );
                }
            }
            catch (Exception e) when (e is DatabaseUnavailableException or System.Data.Common.DbException)
            {
                // The server does not answer yet.
            }
            if (Clock.Milliseconds(began, Clock.Now) is var took && took < CatchUpOptions.SampleInterval.TotalMilliseconds)
                await Task.Delay(CatchUpOptions.SampleInterval - TimeSpan.FromMilliseconds(took), cancel);
        }
        return samples;
    }

    private static async Task<IReadOnlyList<AuditEntry>> AuditAsync(DaemonApi daemons, RingMember node, CancellationToken cancel) =>
        (await daemons.GetAsync<AuditReport>(node, "/v1/audit?limit=20", TimeSpan.FromSeconds(5), cancel))?.Items ?? [];
}
