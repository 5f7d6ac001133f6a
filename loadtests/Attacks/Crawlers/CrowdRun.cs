using Connect.LoadTests.Failures.FalseBridges;
using Connect.LoadTests.Load;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Ring;
using Connect.Node.Ring;

namespace Connect.LoadTests.Attacks.Crawlers;

/// <param name="Times">The rates of the crowds, as multiples of the capacity.</param>
internal sealed record CrowdPlan(int Topics, int Addresses, double[] Times, TimeSpan WarmUp, TimeSpan Duration);

/// <summary>Finds the capacity of a ring, and then sends crowds that exceed it through the load balancer, beside members.</summary>
internal sealed class CrowdRun(RingUnderTest ring, CrowdPlan plan)
{
    /// <summary>They keep a ring busy, and are too few to be turned away.</summary>
    private const int PatientCrawlers = 24;

    /// <summary>Fewer than HAProxy's connections.</summary>
    private const int MaxOpen = 15_000;

    private static readonly TimeSpan CapacityTakes = TimeSpan.FromSeconds(5),
        SampleInterval = TimeSpan.FromSeconds(3);

    private string BalancerFolder => Path.Combine(ring.Folder, "haproxy");

    /// <param name="capacity">What the rates refer to; null for the capacity of this ring.</param>
    public async Task<CrowdSide> RunAsync(string name, double? capacity, CancellationToken cancel)
    {
        using var board = await OldTopics.OpenAsync(ring, plan.Topics, cancel);
        using var members = new CrowdMembers(ring, board);
        await members.SignInAsync(cancel);
        using var crowd = new CrawlerCrowd(ring.BoardUrl, plan.Addresses, board.Samples, members.Session);
        var crawling = Scenario.Create("crawlers", crowd.AskAsync).WithMaxInFlight(MaxOpen);
        var reading = Scenario.Create("members", members.ActAsync).WithStepsAsRequests();
        await Task.WhenAll(CrawlAsync(LoadSimulation.KeepConstant(PatientCrawlers, plan.WarmUp)), ReadAsync(plan.WarmUp));
        var alone = await CrawlAsync(LoadSimulation.KeepConstant(PatientCrawlers, CapacityTakes));
        var own = alone.Outcomes[Outcome.Ok] / alone.Seconds;
        Console.WriteLine($"The capacity of {name} is {own:n0} requests per second");
        List<CrowdTrial> turns = [];
        foreach (var times in plan.Times)
        {
            var crawlers = CrawlAsync(LoadSimulation.InjectRandom(times * (capacity ?? own), plan.Duration, seed: 1));
            var people = ReadAsync(plan.Duration);
            var seen = await WatchAsync(Task.WhenAll(crawlers, people), cancel);
            var asked = await crawlers;
            turns.Add(new(times, asked.Iterations / asked.Seconds, PagesOf(asked), asked.Failures, asked.Lateness, await people, seen));
        }
        return new(name, own, PagesOf(alone), turns);

        Task<LoadResult> CrawlAsync(LoadSimulation load) => LoadRunner.RunAsync(crawling.WithLoad(load), cancel);

        Task<LoadResult> ReadAsync(TimeSpan time) =>
            LoadRunner.RunAsync(reading.WithLoad(LoadSimulation.Inject(CrowdMembers.ActionsPerSecond, time)), cancel);
    }

    /// <summary>Per second. Pages that arrive after the end of the load do not count.</summary>
    private static double PagesOf(LoadResult load) =>
        load.Samples.Count(s => s is { Outcome: Outcome.Ok, Detail: "" } && s.Completed <= load.Samples[^1].Due) / load.Seconds;

    private async Task<RingUnderCrowd> WatchAsync(Task load, CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        var programs = RingMember.Parts.ToDictionary(part => part, part => ring.Nodes.Select(node => node.Process(part)).ToArray());
        programs["haproxy"] = [RingProcess.Find(Path.Combine(BalancerFolder, "haproxy.pid"))];
        var (began, removals, changes, ticks) = (Clock.Now, Removals(), AuditFiles.Changes(ring).Count, Ticks());
        var (peaks, said, notAlive) = (new Dictionary<string, long>(), new Dictionary<string, string>(), 0);
        while (!load.IsCompleted)
        {
            await Task.WhenAny(load, Task.Delay(SampleInterval, CancellationToken.None));
            foreach (var (part, kilobytes) in Sums(pid => ProcessUsage.KilobytesOf(pid, "smaps_rollup", "Pss")))
                peaks[part] = Math.Max(peaks.GetValueOrDefault(part), kilobytes / 1024);
            var status = await daemons.GetAsync<RingReport>(ring.Nodes[0], "/v1/status", 3 * SampleInterval, cancel);
            if (status?.Nodes.All(node => node.State == NodeState.Alive) != true)
                notAlive++;
            foreach (var finding in status?.Problems.Concat(status.Warnings) ?? [])
                said[finding.Problem] = finding.Reason;
        }
        var available = Clock.Milliseconds(began, Clock.Now) / 1000 * ProcessUsage.TicksPerSecond;
        return new(
            Removals() - removals,
            AuditFiles.Changes(ring).Count - changes + notAlive,
            programs.Values.Sum(all => all.Count(process => process?.IsAlive != true)),
            peaks,
            Ticks().ToDictionary(now => now.Key, now => Math.Round((now.Value - ticks[now.Key]) / available, 2)),
            said
        );

        Dictionary<string, long> Ticks() => Sums(pid => ProcessUsage.TryRead(pid)?.CpuTicks ?? 0);

        Dictionary<string, long> Sums(Func<int, long> read) =>
            programs.ToDictionary(part => part.Key, part => part.Value.OfType<RingProcess>().Sum(process => read(process.Pid)));
    }

    /// <summary>The log also has removals that are too short for a look at the runtime socket.</summary>
    private int Removals() =>
        File.ReadLines(Path.Combine(BalancerFolder, "haproxy.log"))
            .Count(line => line.Contains("Server boards/", StringComparison.Ordinal) && line.Contains("DOWN", StringComparison.Ordinal));
}
