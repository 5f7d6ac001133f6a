using Connect.LoadTests.Performance.Builds;
using Connect.LoadTests.Performance.Pages;

namespace Connect.LoadTests.Cli;

internal static class DayVerb
{
    private const int WarmUpSeconds = 60;

    public static Measurement Create()
    {
        const int Small = ReleasePagesVerb.SmallPosts;
        var release = Options.Of("--release", "The commit of the release.", "f47e6262");
        var posts = Options.Number("--posts", $"Posts; {Small} is the small board.", ReleasePagesVerb.LargePosts, Small, 100_000_000);
        var people = Options.Number("--people", "Members. A board has one for 100 posts, and at least 280.", 2000, 100, 5000);
        var rate = Options.Real("--rate", "Visits per second in the first turn.", 30, RateSearch.MinRate, 10_000);
        var rounds = Options.Number("--rounds", "Turns of each board; more until its limit is found.", 8, 2, 30);
        var seconds = Options.Number("--seconds", "Least length of a turn.", 8, 1, 600);
        var hold = Options.Of<int?>("--hold", "Only holds --rate on this checkout for so many seconds.").AcceptRange(1, 3600);
        var alone = Options.Of<bool>("--alone", "Only finds the highest rate of this checkout.");
        return new(
            "day",
            "Finds the highest rate of a day on a busy board, for this checkout and for a release. Needs root.",
            Site.Servers(),
            [release, BuildsVerb.Data, BuildsVerb.Prepare, BuildsVerb.Lopsided, posts, people, rate, rounds, seconds, hold, alone],
            MeasureAsync
        );

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var held = run.Get(hold);
            Build[] all = held is not null || run.Get(alone) ? [Build.Checkout] : [Build.Checkout, Build.Of(run.Get(release))];
            var board = await BuildsVerb.BoardAsync(run, all[^1], ReleasePagesVerb.SizeOf(run.Get(posts), staffChannels: 1), cancel);
            if (run.Get(BuildsVerb.Prepare))
                return null;
            await using var builds = new BuildComparison([.. all.Select(build => new BuildNode(build, board))]);
            await builds.StartAsync(run.Port, cancel);
            var plan = new BuildPlan(WarmUpSeconds)
            {
                Rate = run.Get(rate),
                People = run.Get(people),
                Alternating = (held is null ? run.Get(rounds) : 1, held ?? run.Get(seconds)),
                FindsLimit = held is null,
            };
            var results = await builds.RunAsync(ScenarioText.Example("day"), plan, cancel);
            var (own, other) = (results[0], results.ElementAtOrDefault(1));
            var numbers = new DayNumbers(board.Size.Posts, own.People, own.Alternating, other?.Alternating ?? [], results.Sum(r => r.Lost));
            Console.WriteLine(numbers.Body());
            var faults = numbers.Void().Concat(held is null ? [] : own.Void);
            return new($"A day on a busy board, {run.Server}", numbers, numbers.Body(), numbers.Verdicts(), faults)
            {
                Name = held is null ? run.Name : $"{run.Name}-hold",
            };
        }
    }
}
