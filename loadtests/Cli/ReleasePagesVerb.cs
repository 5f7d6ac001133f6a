using System.CommandLine;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Day;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Cli;

/// <summary>The measurements on a <see cref="BoardPair"/>. They can use the same kept boards.</summary>
internal static class ReleasePagesVerb
{
    private const int PostsPerTopic = 20,
        SmallPosts = 20_000,
        LargePosts = 2_000_000;

    private const double UsualHidden = 0.9;

    private static readonly Option<string?> Data = Options.Of<string?>("--data", "Keeps the boards in this folder, or uses those in it.");
    private static readonly Option<bool> Prepare = Options.Of<bool>("--prepare", "Only creates the boards in --data.");

    public static Measurement Create()
    {
        var release = Options.Required("--release", "The commit of the release, like f47e6262.");
        var small = Options.Number("--small", "Posts of the small board; 0 leaves it out.", SmallPosts, 0, 100_000_000);
        var posts = Options.Number("--posts", "Posts of the large board; 0 leaves it out.", LargePosts, 0, 100_000_000);
        var hidden = Options.Real("--hidden", "The share of the large board's channels that are for moderators.", UsualHidden, 0, 0.9);
        var seconds = Options.Real("--seconds", "Time for each kind of page.", 2, 0, 600);
        var only = Options.Many<string>("--only", "Only kinds of requests with one of these texts in their names.");
        return new(
            "release-pages",
            "Compares pages, searches and posts with a release, on the same rows. Needs root.",
            Site.Servers(),
            [release, Data, Prepare, small, posts, hidden, seconds, only],
            MeasureAsync
        )
        {
            WrongUsage = run =>
                (run.Get(small), run.Get(posts)) is (0, 0) or (> 0 and < PagesVerb.MinPosts, _) or (_, > 0 and < PagesVerb.MinPosts)
                    ? $"--small and --posts must be at least {PagesVerb.MinPosts}. One of them can be 0."
                    : WrongUsage(run),
        };

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var (numbers, failures) = (new List<ReleasePagesNumbers>(), new List<string>());
            (int Posts, double? Hidden)[] boards = [(run.Get(small), null), (run.Get(posts), run.Get(hidden))];
            foreach (var (count, share) in boards.Where(board => board.Posts > 0))
            {
                try
                {
                    await OnPairAsync(run, run.Get(release), count, share, CompareAsync, cancel);
                }
                catch (MeasurementException e) when (!cancel.IsCancellationRequested)
                {
                    await Console.Error.WriteLineAsync(e.Message);
                    failures.Add($"the board with {count:n0} posts has failed");
                }
            }
            if (numbers.Count == 0)
                return failures.Count == 0 ? null : throw new MeasurementException($"There is no result: {string.Join("; ", failures)}.");
            var title = $"Times slower than {run.Get(release)}, {run.Server}";
            return new(title, numbers, ReleasePagesNumbers.Body(numbers), numbers.SelectMany(board => board.Verdicts()), failures);

            async Task CompareAsync(BoardPair pair)
            {
                await pair.HideAsync(pair.Board.Size.StaffChannels, cancel);
                var pages = new ReleasePagesRun(pair, run.Get(seconds), run.Get(only) ?? [], Console.Out);
                numbers.Add(new(pair.Board.Size.Posts, await pair.HiddenShareAsync(cancel), await pages.RunAsync(failures, cancel)));
            }
        }
    }

    public static Measurement CreateDay()
    {
        var release = Options.Of("--release", "The commit of the release.", "f47e6262");
        var posts = Options.Number("--posts", $"Posts; {SmallPosts} is the small board.", LargePosts, SmallPosts, 100_000_000);
        var people = Options.Number("--people", "Members. A board has one for 100 posts, and at least 280.", 2000, 100, 5000);
        var rate = Options.Real("--rate", "Visits per second in the warm-up and in the first turn.", 30, DayNumbers.MinRate, 10_000);
        var rounds = Options.Number("--rounds", "Turns of each board; more until its limit is found.", 8, 2, 30);
        var seconds = Options.Number("--seconds", "Least length of a turn.", 8, 1, 600);
        var hold = Options.Of<int?>("--hold", "Only holds --rate on this checkout for so many seconds.").AcceptRange(1, 3600);
        var alone = Options.Of<bool>("--alone", "Only finds the highest rate of this checkout.");
        return new(
            "day",
            "Finds the highest rate of a day on a busy board, for this checkout and for a release. Needs root.",
            Site.Servers(),
            [release, Data, Prepare, posts, people, rate, rounds, seconds, hold, alone],
            async (run, cancel) =>
            {
                double? hidden = run.Get(posts) > SmallPosts ? UsualHidden : null;
                await OnPairAsync(run, run.Get(release), run.Get(posts), hidden, DayAsync, cancel);
                return null;

                async Task DayAsync(BoardPair pair)
                {
                    await pair.HideAsync(staffChannels: 1, cancel);
                    var day = new DayRun(pair, run.Get(people), run.Get(rate), run.Get(hold) ?? run.Get(seconds), Console.Out);
                    var numbers = await day.RunAsync(run.Get(hold) is null ? run.Get(rounds) : null, run.Get(alone), cancel);
                    Console.WriteLine(numbers.Body());
                    var (title, name) = ($"A day on a busy board, {run.Server}", run.Get(hold) is null ? run.Name : $"{run.Name}-hold");
                    run.Store(new(title, numbers, numbers.Body(), numbers.Verdicts(), numbers.Void()) { Name = name });
                }
            }
        )
        {
            WrongUsage = WrongUsage,
        };
    }

    private static string? WrongUsage(Run run) => run.Get(Prepare) && run.Get(Data) is null ? "--prepare needs --data." : null;

    /// <param name="hidden">The share of the large board's channels that are generated for moderators; null for the small board.</param>
    private static async Task OnPairAsync(
        Run run,
        string commit,
        int posts,
        double? hidden,
        Func<BoardPair, Task> measure,
        CancellationToken cancel
    )
    {
        var programs = BoardPair.ProgramsOf(commit);
        var (kept, name) = (run.Get(Data), hidden is null ? "small" : "large");
        var staff = hidden is { } share ? (int)Math.Round(share * BoardRows.Channels) : 1;
        var size = new BoardSize(posts, PostsPerTopic, BigShare: 0) { StaffChannels = staff, HasShortTexts = true };
        var path = kept is null ? Directory.CreateTempSubdirectory("connect-measure-").FullName : Path.Combine(kept, name);
        await using var folder = new FolderRing(path, keeps: kept is not null);
        using var pair = new BoardPair(await folder.OpenAsync(run.Server, 1, run.Port, cancel), size, programs, Console.Out);
        await pair.PrepareAsync(cancel);
        // At its first start, this checkout converts the index of the release.
        await (run.Get(Prepare) ? pair.StartAsync(cancel) : measure(pair));
    }
}
