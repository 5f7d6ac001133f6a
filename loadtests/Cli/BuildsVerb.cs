using System.CommandLine;
using Connect.LoadTests.Performance.Builds;
using Connect.LoadTests.Performance.Pages;

namespace Connect.LoadTests.Cli;

/// <summary>Compares two builds with any scenario. The other verbs that compare builds choose scenarios and targets for it.</summary>
internal static class BuildsVerb
{
    public static readonly Option<string?> Data = Options.Of<string?>(
        "--data",
        "Folder that keeps the generated boards (default: ~/.cache/connect/boards)."
    );

    public static readonly Option<bool> Prepare = Options.Of<bool>("--prepare", "Only generates the boards.");

    public static readonly Option<bool> Lopsided = Options.Of<bool>(
        "--lopsided",
        "Uses a lopsided old board with as many posts. Other options for the shape of the board have no effect."
    );

    public static Measurement Create()
    {
        var scenario = Options.Of("--scenario", "A file, or the name of one in loadtests/examples.", "topics-members");
        var release = Options.Of<string?>("--release", "The commit of the other build (default: this checkout again).");
        var plant = Options.Number("--plant", "Percent of processor time to add to one of two equal boards.", 0, 0, 100);
        var tenfold = Options.Of<bool>("--tenfold", "One of two equal builds gets a board with ten times the posts.");
        var topics = Options.Number("--topics", "Topics of 20 posts.", OldTopics.UsualTopics, 500, 500_000);
        var people = Options.Of<int?>("--people", "Replaces the scenario's number of people.").AcceptRange(1, 10_000);
        var rate = Options.Of<int?>("--rate", "Visits per second for each build (default: the scenario's).").AcceptRange(1, 10_000);
        var warmUp = Options.Number("--warm-up", "Seconds of load before the turns.", 120, 1, 3600);
        var turns = Options.Number("--turns", "Turns of 2 s at the same time, for the processor time.", 40, 1, 3600);
        var rounds = Options.Number("--rounds", "Alternating turns of each build, for capacity, p99 and pauses.", 0, 0, 100);
        var seconds = Options.Number("--seconds", "Length of an alternating turn.", 8, 1, 600);
        var clients = Options.Of<int?>("--clients", "In alternating turns, so many send as fast as they can.").AcceptRange(1, 1000);
        var limit = Options.Of<bool>("--find-limit", "Alternating turns find the highest rate with a p99 under 200 ms.");
        return new(
            "builds",
            "Compares the processor time of two builds for the same scenario. Generating its board needs root.",
            Site.Servers(),
            [
                scenario,
                release,
                plant,
                tenfold,
                topics,
                people,
                rate,
                warmUp,
                turns,
                rounds,
                seconds,
                clients,
                limit,
                Data,
                Prepare,
                Lopsided,
            ],
            MeasureAsync
        )
        {
            WrongUsage = WrongUsage,
        };

        string FileOf(Run run) => File.Exists(run.Get(scenario)) ? run.Get(scenario) : ScenarioText.PathOf(run.Get(scenario));

        string? WrongUsage(Run run)
        {
            if (!File.Exists(FileOf(run)))
                return $"'{run.Get(scenario)}' is neither a file nor a scenario in loadtests/examples.";
            if (run.Get(plant) > 0 && run.Get(release) is not null)
                return "--plant checks the comparison with two equal builds. Leave --release out.";
            if (run.Get(tenfold) && (run.Get(plant) > 0 || run.Get(release) is not null))
                return "--tenfold compares two boards of this checkout. Leave --release and --plant out.";
            if (run.Get(limit) && run.Get(clients) is not null)
                return "--find-limit and --clients cannot be used together.";
            return run.Get(rounds) == 0 && (run.Get(limit) || run.Get(clients) is not null)
                ? "--find-limit and --clients need --rounds."
                : null;
        }

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var (commit, size) = (run.Get(release), OldTopics.Size(run.Get(topics)));
            var own = run.Get(plant) > 0 ? Build.Planted(run.Get(plant)) : Build.Checkout;
            var other = commit is null ? Build.Checkout with { Name = "an equal build" } : Build.Of(commit);
            var board = await BoardAsync(run, other, size, cancel);
            var ownBoard = run.Get(tenfold) ? await BoardAsync(run, other, OldTopics.Size(10 * run.Get(topics)), cancel) : board;
            if (run.Get(Prepare))
                return null;
            if (run.Get(tenfold))
                own = own with { Name = "ten times the posts" };
            var text = await File.ReadAllTextAsync(FileOf(run), cancel);
            board.Read(text, run.Get(people), own); // so that a mistake ends the run before the nodes start
            await using var builds = new BuildComparison([new(own, ownBoard), new(other, board)]);
            await builds.StartAsync(run.Port, cancel);
            var plan = new BuildPlan(run.Get(warmUp))
            {
                Rate = run.Get(rate),
                People = run.Get(people),
                Together = (run.Get(turns), BuildNumbers.TurnSeconds),
                Alternating = (run.Get(rounds), run.Get(seconds)),
                Clients = run.Get(clients),
                FindsLimit = run.Get(limit),
            };
            var results = await builds.RunAsync(text, plan, cancel);
            var (name, numbers) = (
                Path.GetFileNameWithoutExtension(FileOf(run)),
                new BuildNumbers(size.Posts, results[0], results[1], plan.FindsLimit)
            );
            Console.WriteLine(numbers.Body());
            var costs = run.Get(tenfold) ? [numbers.Cost.OfTenfold] : numbers.Cost.Verdicts(commit is null ? run.Get(plant) : null);
            var verdicts = costs.Append(BuildResult.NoneLost(results));
            var kind =
                run.Get(tenfold) ? "tenfold"
                : run.Get(plant) > 0 ? "planted"
                : "equal";
            return new($"{name}: {own.Name} beside {other.Name}, {run.Server}", numbers, numbers.Body(), verdicts, numbers.Void())
            {
                Name = $"builds-{name}-{commit ?? kind}-{run.Server}",
            };
        }
    }

    /// <param name="oldest">Of the builds that will run on it.</param>
    public static Task<KeptBoard> BoardAsync(Run run, Build oldest, BoardSize size, CancellationToken cancel) =>
        KeptBoard.OpenAsync(run.Get(Data) ?? KeptBoard.UsualFolder, oldest, run.Engine, Shaped(run, size), run.Port, cancel);

    public static BoardSize Shaped(Run run, BoardSize size) => run.Get(Lopsided) ? BoardSize.Lopsided(size.Posts) : size;
}
