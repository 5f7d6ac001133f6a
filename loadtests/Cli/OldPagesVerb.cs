using Connect.LoadTests.Performance.Builds;
using Connect.LoadTests.Performance.Pages;

namespace Connect.LoadTests.Cli;

internal static class OldPagesVerb
{
    /// <summary>For each build, in the turns at the same time. Earlier releases need 30 ms for such a page.</summary>
    private const int PagesPerSecond = 15;

    /// <summary>Later kinds share most of their code with the first.</summary>
    private const int FirstWarmUpSeconds = 30,
        WarmUpSeconds = 10;

    public static Measurement Create()
    {
        var release = Options.Of("--release", "The commit of the release.", "67a56ec2");
        var topics = Options.Number("--topics", "Topics of 20 posts.", OldTopics.UsualTopics, 1000, 500_000);
        var tenfold = Options.Of<bool>("--tenfold", "Also measures topics of a board with ten times the posts.");
        var rounds = Options.Number("--rounds", "Turns of each board for each kind of page.", 5, 1, 100);
        var seconds = Options.Number("--seconds", "Length of a turn.", 3, 1, 600);
        var only = Options.Many<string>("--only", "Only kinds of requests with one of these texts in their names.");
        return new(
            "old-pages",
            "Compares pages that are in no cache with a release on the same rows. Needs root.",
            Site.Servers(),
            [release, BuildsVerb.Data, BuildsVerb.Prepare, topics, tenfold, rounds, seconds, only],
            MeasureAsync
        )
        {
            WrongUsage = run => Wanted(run).Count == 0 ? "No kind of request has such a name." : null,
        };

        List<(string Name, string Scenario)> Wanted(Run run) =>
            Kinds()
                .FindAll(kind =>
                    run.Get(only) is not [_, ..] parts || parts.Any(part => kind.Name.Contains(part, StringComparison.Ordinal))
                );

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var (other, count) = (Build.Of(run.Get(release)), run.Get(topics));
            var board = await BuildsVerb.BoardAsync(run, other, OldTopics.Size(count), cancel);
            var large = run.Get(tenfold) ? await BuildsVerb.BoardAsync(run, other, OldTopics.Size(10 * count), cancel) : null;
            if (run.Get(BuildsVerb.Prepare))
                return null;
            BuildNode[] third = large is null ? [] : [new(Build.Checkout with { Name = OldPageKind.Tenfold }, large)];
            await using var builds = new BuildComparison([new(Build.Checkout, board), new(other, board), .. third]);
            await builds.StartAsync(run.Port, cancel);
            var (kinds, faults) = (new List<OldPageKind>(), new List<string>());
            foreach (var (name, scenario) in Wanted(run))
            {
                var plan = new BuildPlan(kinds.Count == 0 ? FirstWarmUpSeconds : WarmUpSeconds)
                {
                    Rate = PagesPerSecond,
                    Together = (run.Get(rounds), run.Get(seconds)),
                    Alternating = (run.Get(rounds), run.Get(seconds)),
                    Clients = OldPagesNumbers.Clients,
                };
                var isTopic = name.StartsWith(OldPagesNumbers.Topics, StringComparison.Ordinal);
                var results = await builds.RunAsync(scenario, plan, cancel, isTopic ? null : 2);
                kinds.Add(OldPageKind.Of(name, results));
                faults.AddRange(results.SelectMany(result => result.Void));
            }
            var numbers = new OldPagesNumbers(count, await builds.Nodes[0].BufferPoolMiBAsync(cancel), kinds);
            return new($"Pages in no cache beside {run.Get(release)}, {run.Server}", numbers, numbers.Body(), numbers.Verdicts(), faults);
        }
    }

    private static List<(string Name, string Scenario)> Kinds()
    {
        return
        [
            (OldPagesNumbers.Topics + ", guests", ScenarioText.Example("topics-guests")),
            (OldPagesNumbers.Topics + ", members", ScenarioText.Example("topics-members")),
            Guests("profiles, guests", "/u/${profiles.id}"),
            Guests("later pages of lists, guests", "/?before=${topics.id}"),
            Guests("searches, guests", "/search?q=${posts.word}"),
        ];

        static (string, string) Guests(string name, string path) => (name, ScenarioText.OfGuests(name, path));
    }
}
