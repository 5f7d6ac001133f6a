using Connect.LoadTests.Performance.Builds;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Cli;

internal static class ReleasePagesVerb
{
    public const int SmallPosts = 20_000,
        LargePosts = 2_000_000;

    /// <summary>The alternating turns of each build for each kind.</summary>
    private const int Rounds = 7;

    /// <summary>Posts get so many times the time of a page.</summary>
    private const int PostingFactor = 3;

    /// <summary>The shortest turn, and the warm-up before the first kind, in seconds.</summary>
    private const double MinSeconds = 0.05,
        FirstWarmUpSeconds = 15;

    public static Measurement Create()
    {
        var release = Options.Required("--release", "The commit of the release, like f47e6262.");
        var small = Options.Number("--small", "Posts of the small board; 0 leaves it out.", SmallPosts, 0, 100_000_000);
        var posts = Options.Number("--posts", "Posts of the large board; 0 leaves it out.", LargePosts, 0, 100_000_000);
        var hidden = Options.Real("--hidden", "The share of the large board's channels that are for moderators.", 0.9, 0, 0.9);
        var seconds = Options.Real("--seconds", "Time for each kind of page.", 2, 0, 600);
        var only = Options.Many<string>("--only", "Only kinds of requests with one of these texts in their names.");
        return new(
            "release-pages",
            "Compares pages, searches and posts with a release, on the same rows. Needs root.",
            Site.Servers(),
            [release, BuildsVerb.Data, BuildsVerb.Prepare, small, posts, hidden, seconds, only],
            MeasureAsync
        )
        {
            WrongUsage = run =>
                (run.Get(small), run.Get(posts)) is (0, 0) or (> 0 and < PagesVerb.MinPosts, _) or (_, > 0 and < PagesVerb.MinPosts)
                    ? $"--small and --posts must be at least {PagesVerb.MinPosts}. One of them can be 0."
                    : null,
        };

        async Task<Findings?> MeasureAsync(Run run, CancellationToken cancel)
        {
            var (other, numbers, failures) = (Build.Of(run.Get(release)), new List<ReleasePagesNumbers>(), new List<string>());
            BoardSize[] sizes =
            [
                SizeOf(run.Get(small), 1),
                SizeOf(run.Get(posts), (int)Math.Round(run.Get(hidden) * BoardSize.UsualChannels)),
            ];
            foreach (var size in sizes.Where(size => size.Posts > 0))
            {
                try
                {
                    var board = await BuildsVerb.BoardAsync(run, other, size, cancel);
                    if (!run.Get(BuildsVerb.Prepare))
                        numbers.Add(await CompareAsync(board));
                }
                catch (MeasurementException e) when (!cancel.IsCancellationRequested)
                {
                    await Console.Error.WriteLineAsync(e.Message, cancel);
                    failures.Add($"the board with {size.Posts:n0} posts has failed");
                }
            }
            if (numbers.Count == 0)
                return failures.Count == 0 ? null : throw new MeasurementException($"There is no result: {string.Join("; ", failures)}.");
            var title = $"Times slower than {run.Get(release)}, {run.Server}";
            var verdicts = numbers.SelectMany(board => board.Verdicts(new ReleaseIndex(other.Folder).Ranks)).ToList();
            return new(title, numbers, ReleasePagesNumbers.Body(numbers), verdicts, failures);

            async Task<ReleasePagesNumbers> CompareAsync(KeptBoard board)
            {
                var wanted = Kinds(board).FindAll(kind => IsWanted(kind.Name));
                if (wanted.Count == 0)
                    throw new MeasurementException("No kind of request has such a name.");
                await using var builds = new BuildComparison([new(Build.Checkout, board), new(other, board)]);
                await builds.StartAsync(run.Port, cancel);
                var (share, kinds) = (await builds.Nodes[0].HiddenShareAsync(cancel), new List<ComparedKind>());
                foreach (var (name, scenario) in wanted)
                {
                    var isPosting = name == ComparedKind.Posting;
                    var length = Math.Max(2 * Rounds * MinSeconds, run.Get(seconds) * (isPosting ? PostingFactor : 1));
                    var plan = new BuildPlan(Math.Max(length, kinds.Count == 0 ? FirstWarmUpSeconds : 0))
                    {
                        Alternating = (Rounds, length / (2 * Rounds)),
                        Clients = isPosting ? ComparedKind.Writers : 1,
                    };
                    var results = await builds.RunAsync(scenario, plan, cancel);
                    kinds.Add(ComparedKind.Of(name, results[0].Alternating, results[1].Alternating));
                    failures.AddRange(results.SelectMany(result => result.Void).Distinct());
                    if (results.Exists(result => result.Lost > 0))
                        failures.Add("acknowledged posts are missing");
                    if (kinds[^1].Checkout.TrueForAll(answer => answer.Items == 0))
                        failures.Add($"{board.Size.Posts:n0} posts, {name}: the answers are empty");
                }
                return new(board.Size.Posts, share, kinds);
            }

            bool IsWanted(string name) =>
                run.Get(only) is not [_, ..] parts || parts.Any(part => name.Contains(part, StringComparison.OrdinalIgnoreCase));
        }
    }

    /// <summary>Posts have one paragraph, so that a large board is generated sooner.</summary>
    public static BoardSize SizeOf(int posts, int staffChannels) =>
        new(posts, OldTopics.PostsPerTopic, BigShare: 0) { StaffChannels = staffChannels, HasShortTexts = true };

    /// <summary>Posts come last, because they change the pages.</summary>
    private static List<(string Name, string Scenario)> Kinds(KeptBoard board)
    {
        var (channel, topics) = ($"/c/channel-${{random(0,{board.Size.PublicChannels - 1})}}", board.Topics);
        (string Name, string Words)[] queries =
        [
            ("a common word", "${words.common}"),
            ("a rare word", "${words.rare}"),
            ("a word of staff channels", BoardRows.StaffWord),
            ("two words", "${words.common}+${words.other}"),
            ("the beginning of a word", "${words.usual}*"),
        ];
        return
        [
            Member("front page", "/"),
            Member("a channel", channel),
            Member("unread topics", "/unread"),
            Member("notifications", "/notifications"),
            Member("any topic", "/t/${topics.id}"),
            Member("a long topic, last page", $"/t/{topics[1]}?end=1"),
            Guest("guest: front page", "/"),
            Guest("guest: a channel", channel),
            Guest("guest: any topic", "/t/${topics.id}"),
            Member("moderator: front page", "/", BoardRows.Moderator),
            Api("API: posts of any topic", "/topics/${topics.id}/posts"),
            Member("search page, newest first", "/search?q=${words.common}&order=newest"),
            .. queries.Select(query => Api($"API: search: {query.Name}", $"/search?q={query.Words}&limit=20")),
            .. queries.Select(query => Api($"{ComparedKind.Ranked}{query.Name}", $"/search?q={query.Words}&limit=20&order=best")),
            (ComparedKind.Posting, ScenarioText.Posting(topics[1])),
        ];

        static (string, string) Member(string name, string path, int person = BoardRows.Member) =>
            (name, ScenarioText.OfMembers(name, Once(path), person));

        static (string, string) Guest(string name, string path) => (name, ScenarioText.OfGuests(name, Once(path)));

        static (string, string) Api(string name, string path) => (name, ScenarioText.OfProgram(name, Once(path)));

        // A new address for each request, so that cached pages are not used.
        static string Once(string path) => path + (path.Contains('?', StringComparison.Ordinal) ? '&' : '?') + "n=${iteration}";
    }
}
