using Connect.LoadTests.Performance.Builds;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Performance.Speed;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Cli;

internal static class ReleaseVerb
{
    /// <summary>Requests per second for each build, in the turns at the same time.</summary>
    private const int PagesPerSecond = 200,
        PostsPerSecond = 50;

    /// <summary>Later kinds share most of their code with the first.</summary>
    private const int FirstWarmUpSeconds = 30,
        WarmUpSeconds = 5;

    /// <summary>Its first topic has more than one page.</summary>
    private static readonly BoardSize Size = new(PagesVerb.MinPosts, OldTopics.PostsPerTopic, BigShare: 0.05);

    public static Measurement Create()
    {
        var release = Options.Of<string?>("--release", "The commit of the release.");
        var beside = Options.Of<string?>("--beside", "Or the data folder of one of its rings, which gives the programs and the engine.");
        var rounds = Options.Number("--rounds", "Turns of each node for each kind of request.", 7, 1, 100);
        var seconds = Options.Number("--seconds", "Length of a turn.", 2, 1, 60);
        const string What = "Compares cached pages and posts on one node with an earlier release. Generating its board needs root.";
        return new("release", What, Site.Servers(), [release, beside, rounds, seconds, BuildsVerb.Data], MeasureAsync)
        {
            WrongUsage = run => (run.Get(release) is null) == (run.Get(beside) is null) ? "Use either --release or --beside." : null,
        };

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var ring = run.Get(beside) is { } folder ? RingUnderTest.Open(folder) : null;
            var other = ring is null ? Build.Of(run.Get(release)!) : Build.Of(ring);
            var board = await BuildsVerb.BoardAsync(run, other, Size, cancel, ring?.Nodes[0].Settings.Database.Engine);
            await using var builds = new BuildComparison([new(Build.Checkout, board), new(other, board)]);
            // The ring in --beside usually has the hundred ports after those of --port.
            await builds.StartAsync(ring is null ? run.Port : run.Port + 200, cancel);
            var (numbers, results) = (new List<ReleaseKind>(), new List<BuildResult>());
            foreach (var (name, scenario) in Kinds(board.Topics))
            {
                var isPosting = name == ScenarioText.Posts;
                var plan = new BuildPlan(numbers.Count == 0 ? FirstWarmUpSeconds : WarmUpSeconds)
                {
                    Rate = isPosting ? PostsPerSecond : PagesPerSecond,
                    Together = (run.Get(rounds), run.Get(seconds)),
                    Alternating = (run.Get(rounds), run.Get(seconds)),
                    Clients = isPosting ? SpeedRun.Writers : SpeedRun.Readers,
                };
                results.AddRange(await builds.RunAsync(scenario, plan, cancel));
                numbers.Add(ReleaseKind.Of(name, results[^2], results[^1]));
            }
            var verdicts = ReleaseNumbers.Verdicts(numbers).Append(BuildResult.NoneLost(results));
            var title = $"Pages and posts beside a release, {board.Engine}";
            return new(title, numbers, ReleaseNumbers.Body(numbers), verdicts, results.SelectMany(result => result.Void))
            {
                Name = $"release-{board.Engine}".ToLowerInvariant(),
            };
        }
    }

    /// <summary>Posts come last, because they change the pages.</summary>
    private static (string Name, string Scenario)[] Kinds(List<Guid> topics)
    {
        var (big, elsewhere) = ($"/t/{topics[0]}", topics[1]);
        return
        [
            Members(SpeedNumbers.MemberTopic, big),
            (SpeedNumbers.GuestTopic, ScenarioText.OfGuests(SpeedNumbers.GuestTopic, big)),
            Members(SpeedNumbers.MemberFront, "/"),
            Members(SpeedNumbers.MemberChannel, $"/c/{BigBoard.SlugOf(0)}"),
            Members(SpeedNumbers.MemberTopicWhilePosting, big, postsIn: elsewhere),
            Members(SpeedNumbers.MemberFrontWhilePosting, "/", postsIn: elsewhere),
            // Unlike the first page, the last one has a position for its live stream.
            Members("topic of 50 posts, one member", $"{big}?end=1", BoardRows.Member),
            (ScenarioText.Posts, ScenarioText.Posting(elsewhere)),
        ];

        static (string, string) Members(string name, string path, int? person = null, Guid? postsIn = null) =>
            (name, ScenarioText.OfMembers(name, path, person, postsIn));
    }
}
