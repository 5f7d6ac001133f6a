using Connect.LoadTests.Attacks.Crawlers;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Builds;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Cli;

internal static class CrowdVerb
{
    public static Measurement Create()
    {
        var data = Options.Of<string>("--data", "A folder that keeps the generated boards for further runs.");
        var nodes = Options.Number("--nodes", "Size of the ring.", 1, 1, 6);
        var topics = Options.Number("--topics", "Topics of 20 posts.", OldTopics.UsualTopics, 2000, 100_000);
        var addresses = Options.Number("--addresses", "Addresses of the crawlers.", 1000, 1, 60_000);
        var times = Options.Many("--times", "Rates of the crowds, as multiples of the capacity.", 2.0, 5.0).AcceptRange(1, 50);
        var seconds = Options.Number("--seconds", "Duration of each crowd.", 60, 1, 600);
        var warmUp = Options.Number("--warm-up", "Seconds of load before the capacity is measured.", 40, 1, 600);
        var memory = Options.Of<int?>("--memory", "A limit for the whole ring, in MiB.").AcceptRange(256, 1 << 20);
        var beside = Options.Of<string>("--beside", "The commit of a release that then gets the same crowds.");
        var prepare = Options.Of<bool>("--prepare", "Only generates the boards in --data.");
        return new(
            "crowd",
            "Measures members while crawlers ask for more than a ring can serve.",
            Site.Servers(),
            [data, nodes, topics, addresses, times, seconds, warmUp, memory, beside, prepare],
            MeasureAsync
        )
        {
            WrongUsage = run => run.Get(prepare) && run.Get(data) is null ? "--prepare needs --data." : null,
        };

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var (warm, duration) = (TimeSpan.FromSeconds(run.Get(warmUp)), TimeSpan.FromSeconds(run.Get(seconds)));
            var plan = new CrowdPlan(run.Get(topics), run.Get(addresses), run.Get(times), warm, duration);
            var root = run.Get(data) ?? Directory.CreateTempSubdirectory("connect-crowd-").FullName;
            try
            {
                var own = await SideAsync("checkout", Path.Combine(Provenance.Repository, "artifacts/bin/Cli/release"), null);
                // A release can break down so that no report is written.
                if (run.Get(beside) is not null)
                    Console.Write(own?.Body());
                var release = run.Get(beside) is { } commit ? await SideAsync(commit, Build.Of(commit).Folder, own?.Capacity) : null;
                if (own is null)
                    return null;
                var limit = run.Get(memory) is { } mebibytes ? $"-{mebibytes}MiB" : "";
                var title = $"Crawlers from {plan.Addresses:n0} addresses on a ring of {run.Nodes}, {run.Server}";
                return new(title, new { own, release }, own.Body() + release?.Body(), own.Verdicts(), own.Void())
                {
                    Name = $"{run.Name}-{run.Nodes}{limit}",
                };
            }
            finally
            {
                if (run.Get(data) is null)
                    Directory.Delete(root, recursive: true);
            }

            async Task<CrowdSide?> SideAsync(string name, string programs, double? capacity)
            {
                using var limit = run.Get(memory) is { } mebibytes ? new MemoryLimit(mebibytes) : null;
                using var launcher = new OtherLauncher(programs, limit);
                await using var folder = new FolderRing(Path.Combine(root, $"{name}-{run.Nodes}"), keeps: true);
                var ring = await folder.OpenAsync(run.Server, run.Nodes, run.Port, cancel);
                if (!run.Get(prepare))
                    return await new CrowdRun(ring, plan).RunAsync(name, capacity, cancel);
                (await OldTopics.OpenAsync(ring, plan.Topics, cancel)).Dispose();
                return null;
            }
        }
    }
}
