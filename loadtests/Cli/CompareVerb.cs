using Connect.LoadTests.Harness;
using Connect.LoadTests.OtherSystems.Comparison;
using Connect.LoadTests.Performance.Builds;

namespace Connect.LoadTests.Cli;

internal static class CompareVerb
{
    public static Measurement Create()
    {
        var distance = Options.Number("--distance", "Round trip in ms between three zones, half of it each way. Needs root.", 0, 0, 400);
        var systems = Options.Many<string>("--systems", "Systems to measure (by default those of loadtests/README.md).");
        systems.AcceptOnly([.. ComparedSystem.All.Select(s => s.Name)]);
        var faults = Options.Many<string>("--faults", "What happens to one node (kill and freeze; with a distance, zone).");
        faults.AcceptOnly([.. ComparisonOptions.Signals.Keys, "none"]);
        var clients = Options.Of<int?>("--clients", "Clients of the full load (64; with a distance, 512).");
        var warmUp = Options.Of<int?>("--warm-up", "Seconds of full load before the turns (30; with a distance, 15).").AcceptRange(0, 120);
        var light = Options.Number("--connect-warm-up", "Seconds of light load on a ring of Connect before that.", 45, 1, 120);
        var during = Options.Of<int?>("--during", "Seconds of all turns of a system together (65 for each).").AcceptRange(1, 3600);
        var turns = Options.Number("--turns", "Turns of each system.", ComparisonOptions.UsualTurns, 1, 20);
        var posts = Options.Number("--posts", "Old posts with which each ring of Connect begins.", 0, 0, 10_000_000);
        var release = Options.Of<string?>("--release", "Also measure a ring on MariaDB with the programs of this commit.");
        var after = Options.Of<int?>("--after", "Seconds that are measured after a fault (12; with a distance, 20).").AcceptRange(2, 600);
        return new(
            "compare",
            "Measures a single server, Galera, Group Replication and Connect with the same load and faults.",
            Site.Own(Options.FreePort()),
            [distance, systems, faults, clients.AcceptRange(1, Throughput.MaxClients), warmUp, light, during, turns, posts, release, after],
            MeasureAsync
        )
        {
            WrongUsage = run => OptionsOf(run).Problem(Environment.IsPrivilegedProcess),
        };

        ComparisonOptions OptionsOf(Run run)
        {
            var usual = run.Get(distance) > 0 ? ComparisonOptions.Far : ComparisonOptions.Near;
            string[] chosen = run.Get(faults) is [_, ..] named ? [.. named.Intersect(ComparisonOptions.Signals.Keys)] : [.. usual.Faults];
            var (count, warm) = (run.Get(clients) ?? usual.Clients, run.Get(warmUp) ?? usual.WarmUp);
            var (seconds, rest) = (run.Get(during) ?? run.Get(turns) * ComparisonOptions.UsualTurnSeconds, run.Get(after) ?? usual.After);
            return new(count, warm, run.Get(light), seconds, chosen, rest)
            {
                Distance = run.Get(distance),
                Turns = run.Get(turns),
                Posts = run.Get(posts),
            };
        }

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var (options, named) = (OptionsOf(run), run.Get(systems));
            var comparison = new ComparisonRun(options, run.Port, run.Series, Console.Out);
            // Each further failure would double the time until a node is used again. That time is not measured here.
            Environment.SetEnvironmentVariable("CONNECT__Daemon__LongestHoldDownSeconds", "2");
            var chosen = ComparedSystem.All.Where(s => named is [_, ..] ? named.Contains(s.Name) : s.IsUsual(options.Distance > 0));
            if (run.Get(release) is { } commit)
                chosen = chosen.Append(ComparedSystem.OfRelease(commit, Build.Of(commit).Environment));
            var numbers = await comparison.RunAsync(chosen, cancel);
            var report = new ComparisonReport(options, RunSeries.FileSystem, numbers) { BufferPoolBytes = comparison.BufferPool };
            var (name, chart) = (options.Distance > 0 ? "compare-distance" : "compare", report.Chart());
            var body = report.Body(chart is null ? null : name + ".svg");
            return new("Connect and other replicated databases", report, body, report.Verdicts(), report.Void())
            {
                Name = name,
                Attachment = (".svg", chart),
            };
        }
    }
}
