using Connect.LoadTests.Failures.FarApart;
using Connect.LoadTests.Failures.Nemesis.Rights;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>Starts a ring, breaks it repeatedly, and stops at the first violation of a guarantee.</summary>
public sealed class NemesisRun(NemesisOptions options, string engine, int nodes, string folder, int port, TextWriter progress)
{
    private static readonly TimeSpan UpTimeout = TimeSpan.FromMinutes(6);
    private static readonly TimeSpan DownTimeout = TimeSpan.FromMinutes(2);

    private readonly Dictionary<int, LoadSecond> _load = [];
    private long _began;
    private SteppedClocks? _clocks;

    /// <exception cref="MeasurementException">The ring could not be started.</exception>
    public async Task<NemesisNumbers> RunAsync(CancellationToken cancel)
    {
        await CleanAsync(CancellationToken.None); // removes what a killed run has left in this folder
        var faults = new List<FaultResult>();
        var kept = true;
        using var clocks = options.Kinds.Any(kind => FaultKinds.Named(kind).StepsClocks)
            ? await SteppedClocks.CreateAsync(Enumerable.Range(1, nodes).Select(index => $"n{index}"), cancel)
            : null;
        _clocks = clocks;
        try
        {
            await UpAsync(cancel);
            var ring = RingUnderTest.Open(folder);
            string[] names = [.. ring.Nodes.Select(n => n.Name)];
            using var daemons = new DaemonApi(ring);
            using var load = new NemesisLoad(ring);
            await using var link = options.IsFarApart ? await SeparateAsync(ring, cancel) : null;
            var version = (await daemons.HealthyAsync(options.ToHeal, cancel)).Nodes[0].Engine;
            _began = Clock.Now;
            IReadOnlyList<TimelineSample> timeline;
            await using (var observer = new Observer(ring, _began))
            {
                await BreakAsync(ring, load, faults, cancel);
                timeline = observer.Samples;
            }
            kept = faults.Any(f => f.Violation.Length > 0);
            return new(version, names, options, Now(), faults, timeline, [.. _load.Values.OrderBy(s => s.At)]);
        }
        finally
        {
            if (kept)
                await ConnectCommand.RunAsync(DownTimeout, CancellationToken.None, "down", "--data", folder);
            else
                await CleanAsync(CancellationToken.None);
        }
    }

    private async Task BreakAsync(RingUnderTest ring, NemesisLoad load, List<FaultResult> faults, CancellationToken cancel)
    {
        string[] names = [.. ring.Nodes.Select(n => n.Name)];
        using var boards = new Boards(ring);
        var (past, revoked) = (new PastTopics(), new RevokedRights(names, boards.AllowsAsync));
        for (
            var number = options.First;
            faults.Count < options.MaxFaults && Now() < options.Duration.TotalSeconds && !cancel.IsCancellationRequested;
            number++
        )
        {
            var (kind, fault) = FaultKinds.Of(options.Seed, number, options.Kinds, names);
            await progress.WriteLineAsync($"{TimeSpan.FromSeconds(Now()):h\\:mm\\:ss}  fault {number}  {kind.Name}: {fault.Story}", cancel);
            var context = new FaultContext(folder, progress) { Clocks = _clocks };
            var round = new FaultRound(options, context, load, past, boards, revoked, Now);
            var result = await round.RunAsync(number, kind, fault, Keep, cancel);
            faults.Add(result);
            if (result.Violation.Length > 0)
            {
                await progress.WriteLineAsync($"    VIOLATION: {result.Violation}", cancel);
                if (!options.KeepsGoing || result.Whole is null)
                    return;
                continue;
            }
            var failures = string.Join(", ", result.Failures.Select(f => $"{f.Key} {f.Value}"));
            await progress.WriteLineAsync(
                $"    healthy after {result.HealSeconds:0.0} s{(result.ByOperator ? " BY OPERATOR" : "")}; {Text(result.Traffic)}"
                    + $"{result.Acknowledged} acknowledged"
                    + $"{(result.AcknowledgedAlone > 0 ? $" ({result.AcknowledgedAlone} by one node alone)" : "")}, "
                    + $"{result.Pending} pending, {result.Unknown} unknown, {result.Revoked} rights revoked, "
                    + $"{result.FailedRequests} requests failed{(result.FailedRequests > 0 ? $" ({failures})" : "")}"
                    + $"{(result.PendingLost > 0 ? $", {result.PendingLost} pending posts lost with the disk" : "")}"
                    + $"{(result.Died.Count > 0 ? $"; DIED: {string.Join(", ", result.Died)}" : "")}",
                cancel
            );
        }
    }

    private static Task<DelayedLink> SeparateAsync(RingUnderTest ring, CancellationToken cancel)
    {
        var (near, far) = ring.Divide(ring.Nodes[0].Settings.Zone);
        return DelayedLink.StartAsync(ring, [.. near.Nodes.Select(n => n.Name)], [.. far.Nodes.Select(n => n.Name)], cancel);
    }

    private static string Text(TrafficLoss? traffic) =>
        traffic is { LeaveSeconds: { } leave }
            ? $"{traffic.Node} without traffic after {leave:0.0} s, with traffic {traffic.ReturnSeconds:0.0} s after the cause; "
            : "";

    /// <summary>Keeps only the numbers per second of a checked ledger, because a run can last for hours.</summary>
    private void Keep(Ledger ledger)
    {
        foreach (var answer in ledger.Acknowledged)
            Add(answer.At, s => answer.Status == 201 ? s with { Acknowledged = s.Acknowledged + 1 } : s with { Pending = s.Pending + 1 });
        foreach (var failed in ledger.Failed)
            Add(failed.Ended, s => s with { Failed = s.Failed + 1 });
    }

    private void Add(long at, Func<LoadSecond, LoadSecond> change)
    {
        var second = (int)(Clock.Milliseconds(_began, at) / 1000);
        _load[second] = change(_load.GetValueOrDefault(second) ?? new(second, 0, 0, 0));
    }

    private double Now() => Math.Round(Clock.Milliseconds(_began, Clock.Now) / 1000, 2);

    private async Task UpAsync(CancellationToken cancel)
    {
        var zones = options.IsFarApart ? 2 : options.Kinds.Max(kind => FaultKinds.Named(kind).Zones);
        var divided = zones > 1 ? $", in {zones} zones" : "";
        await progress.WriteLineAsync(
            $"Starting {nodes} nodes with {engine} in {folder}, each in its own network namespace{divided}",
            cancel
        );
        string[] ring = ["--engine", engine, "--nodes", $"{nodes}", "--zones", $"{zones}", "--port", $"{port}"];
        var second = $"--second-source={options.SecondSource}";
        await ConnectAsync(UpTimeout, cancel, ["up", .. ring, second, "--namespaces", "--detach"]);
        if (!options.Kinds.Contains("disk-full"))
            return;
        await progress.WriteLineAsync($"Creating a disk of {options.DiskMiB} MiB for each node", cancel);
        await ConnectAsync(DownTimeout, cancel, "down");
        await Disks.MountAsync(RingUnderTest.Open(folder), options.DiskMiB, cancel);
        await ConnectAsync(UpTimeout, cancel, "up", "--detach");
    }

    private async Task CleanAsync(CancellationToken cancel)
    {
        if (File.Exists(Path.Combine(folder, "ring.json")))
            await ConnectAsync(DownTimeout, cancel, "down");
        await Disks.UnmountAsync(folder, cancel);
        if (Directory.Exists(folder))
            await ConnectAsync(DownTimeout, cancel, "down", "--wipe");
    }

    private Task<double> ConnectAsync(TimeSpan timeout, CancellationToken cancel, params string[] arguments) =>
        ConnectCommand.RunAsync(timeout, FaultContext.EnvironmentWith(_clocks), cancel, [.. arguments, "--data", folder]);
}
