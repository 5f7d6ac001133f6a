using Connect.LoadTests.Performance.Builds;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Performance.Search;

namespace Connect.LoadTests.Cli;

internal static class SearchVerb
{
    public static Measurement Create()
    {
        var release = Options.Of("--release", "The commit of the release.", "47427c06");
        var posts = Options.Number("--posts", "Posts.", ReleasePagesVerb.LargePosts, ReleasePagesVerb.SmallPosts, 100_000_000);
        var alone = Options.Of<bool>("--alone", "Only measures this checkout.");
        return new(
            "search",
            "Builds the search index of a large board, searches it and erases a post, with this checkout and with a release. Needs root.",
            Site.Servers(),
            [release, BuildsVerb.Data, BuildsVerb.Prepare, posts, alone],
            MeasureAsync
        );

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var other = Build.Of(run.Get(release));
            var size = new BoardSize(run.Get(posts), OldTopics.PostsPerTopic, BigShare: 0) { HasEnglishTexts = true };
            var folder = run.Get(BuildsVerb.Data) ?? KeptBoard.UsualFolder;
            var board = await KeptBoard.OpenAsync(folder, other, run.Engine, size, run.Port, cancel);
            if (run.Get(BuildsVerb.Prepare))
                return null;
            var numbers = new List<SearchNumbers>();
            foreach (var build in run.Get(alone) ? [Build.Checkout] : new[] { Build.Checkout, other })
            {
                numbers.Add(await SearchRun.RunAsync(build, board, run.Port, cancel));
                Console.WriteLine(SearchNumbers.Body(numbers));
            }
            var verdicts = numbers[0].Verdicts(numbers.ElementAtOrDefault(1));
            return new($"The search in {size.Posts:n0} posts, {run.Server}", numbers, SearchNumbers.Body(numbers), verdicts);
        }
    }
}
