using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Pages;

namespace Connect.LoadTests.Cli;

internal static class OldPagesVerb
{
    public static Measurement Create()
    {
        var release = Options.Of("--release", "The commit of the release.", "67a56ec2");
        var data = Options.Of<string?>("--data", "Keeps the boards in this folder, or uses those in it.");
        var prepare = Options.Of<bool>("--prepare", "Only creates the boards in --data.");
        var topics = Options.Number("--topics", "Topics of 20 posts.", OldTopics.UsualTopics, 1000, 500_000);
        var tenfold = Options.Of<bool>("--tenfold", "Also measures a board with ten times the posts, on the next 100 ports.");
        var rounds = Options.Number("--rounds", "Turns of each board for each kind of page.", 5, 1, 100);
        var seconds = Options.Number("--seconds", "Length of a turn.", 3, 1, 600);
        var only = Options.Many<string>("--only", "Only kinds of requests with one of these texts in their names.");
        const string What = "Measures pages that are in no cache, in turns with a release on the same rows. Needs root.";
        return new("old-pages", What, Site.Servers(), [release, data, prepare, topics, tenfold, rounds, seconds, only], MeasureAsync)
        {
            WrongUsage = run => run.Get(prepare) && run.Get(data) is null ? "--prepare needs --data." : null,
        };

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var (programs, count) = (BoardPair.ProgramsOf(run.Get(release)), run.Get(topics));
            await using var folder = FolderOf(count);
            var ring = await folder.OpenAsync(run.Server, 1, run.Port, cancel);
            using var pair = new BoardPair(ring, OldTopics.Size(count), programs, Console.Out);
            await pair.PrepareAsync(cancel);
            await using var other = run.Get(tenfold) ? FolderOf(10 * count) : null;
            using var large = other is null
                ? null
                : new MeasuredBoard(await other.OpenAsync(run.Server, 1, run.Port + 100, cancel), OldTopics.Size(10 * count));
            await (large?.FillAsync(cancel) ?? Task.CompletedTask);
            if (run.Get(prepare))
                return null;
            var pages = new OldPagesRun(pair, large, run.Get(rounds), run.Get(seconds), run.Get(only) ?? []);
            var numbers = await pages.RunAsync(Console.Out, cancel);
            return new($"Pages in no cache beside {run.Get(release)}, {run.Server}", numbers, numbers.Body(), numbers.Verdicts());

            FolderRing FolderOf(int size) =>
                run.Get(data) is { } kept
                    ? new(Path.Combine(kept, $"topics-{size}"), keeps: true)
                    : new(Directory.CreateTempSubdirectory("connect-measure-").FullName);
        }
    }
}
