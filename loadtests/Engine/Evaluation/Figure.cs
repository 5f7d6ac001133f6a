using Connect.LoadTests.Scenarios;

namespace Connect.LoadTests.Evaluation;

/// <summary>A value in the report, and the same value from our runs.</summary>
/// <param name="Reported">What the report says.</param>
/// <param name="Unit">The unit of the measured value.</param>
/// <param name="Measure">Gets at least one run. NaN if there is no such value, for example because the run was stopped.</param>
public sealed record ReportedValue(string Name, string Reported, string Unit, Func<IReadOnlyList<FigureRun>, double> Measure)
{
    /// <summary>True if it is computed from a shorter run.</summary>
    public bool IsExtrapolated { get; init; }
}

/// <summary>A scenario that repeats one or several figures of the report "Connect: A Distributed Message Board" (2012).</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Description">What happens, for the help and the page.</param>
public sealed record Figure(string Name, string Description)
{
    /// <summary>The name that stands for all figures.</summary>
    public const string Everything = "report-2012";

    /// <summary>Enough users to keep four nodes busy.</summary>
    private const int UsersForPages = 100;

    private static readonly int[] Growing = [50, 100, 150, 200, 250, 300, 350];

    /// <summary>Every second request writes, like the queries of the report.</summary>
    public static BoardScenario Guests { get; } = new("guests", "", Rate: 0, PostEvery: 2, SignedIn: false) { PostsOnce = true };

    /// <summary>Pages of guests come from a cache, and every node stores every post. So only members who read show what more nodes
    /// add.</summary>
    public static BoardScenario Members { get; } = Guests with { Name = "members", PostEvery = 0, PostsPerSecond = 10, SignedIn = true };

    public static IReadOnlyList<Figure> All { get; } =
    [
        new("figure-7", "50 to 350 clients use one node.")
        {
            Original = "50 to 350 clients sent 100 queries each to one MySQL server.",
            Rings = [1],
            Clients = Growing,
            Length = 3,
            Numbers = [7],
            AlsoUnthrottled = true,
            SendsSql = true,
            Charts = runs =>
                [
                    .. FigureCharts.HundredQueries("Figure 7, one node", runs[0], (150, 23.43)),
                    .. FigureCharts.HundredRequests("Figure 7, one node", runs[0]),
                ],
            Values = TimesOf(150, "23.43 s"),
        },
        new("figure-8", "50 to 350 clients use three nodes.")
        {
            Original = "50 to 350 clients sent 100 queries each to a ring of three MySQL servers.",
            Rings = [3],
            Clients = Growing,
            Length = 3,
            Numbers = [8],
            AlsoUnthrottled = true,
            SendsSql = true,
            Charts = runs =>
                [
                    .. FigureCharts.HundredQueries("Figure 8, three nodes", runs[0], (350, 2.6)),
                    .. FigureCharts.HundredRequests("Figure 8, three nodes", runs[0]),
                ],
            Values = TimesOf(350, "2.6 s"),
        },
        new("figure-9-12", "1,050 clients use three nodes, and one node fails after a third of the time.")
        {
            Original = "1,050 clients on three machines sent 100 queries each. One of three servers was stopped after 130 s.",
            Rings = [3],
            Clients = [1050],
            Length = 4,
            Numbers = [9, 10, 11, 12],
            StopsNode = true,
            Charts = runs =>
                [
                    .. FigureCharts.Traffic("Figure 9: connections of each node", runs[0], t => t.Connections),
                    .. FigureCharts.Traffic("Figure 10: requests per second", runs[0], t => t.Requests),
                    .. FigureCharts.Traffic("Figure 11: outgoing traffic, KB per second", runs[0], t => t.BytesOut / 1000),
                    .. FigureCharts.Traffic("Figure 12: incoming traffic, KB per second", runs[0], t => t.BytesIn / 1000),
                ],
            Values =
            [
                new("busiest node before the failure", "evenly distributed (33 %)", "%", runs => runs[0].Failure?.Busiest ?? double.NaN),
                new("until the other nodes got all requests", "almost at once", "s", runs => runs[0].Failure?.TakeOver ?? double.NaN),
                new("requests that failed after the failure of the node", "not stated", "", runs => runs[0].FailedAfterKill),
            ],
        },
        new("figure-13", "750 clients use three nodes. Every 2 s, each node computes a checksum of its posts, while new ones arrive.")
        {
            Original = "750 clients on three machines sent 100 queries each. Each server computed a checksum every 2 s.",
            Rings = [3],
            Clients = [750],
            Length = 3,
            Numbers = [13],
            SendsSql = true,
            ComparesServers = true,
            Charts = runs =>
                [
                    .. FigureCharts.Posts("Figure 13, SQL: rows on each database server", runs[0].Sql?.Checksums),
                    .. FigureCharts.Posts("Figure 13, HTTP: posts on each database server", runs[0].Checksums),
                ],
            Values =
            [
                new("SQL: comparisons during the load with equal checksums", "most", "%", runs => OfSql(runs)?.EqualPercent ?? double.NaN),
                new("SQL: until all were equal after the load", "within 10 s", "s", runs => OfSql(runs)?.EqualAfter ?? double.NaN),
                new("comparisons during the load with equal checksums", "most", "%", runs => runs[0].Checksums?.EqualPercent ?? double.NaN),
                new("until all were equal after the load", "within 10 s", "s", runs => runs[0].Checksums?.EqualAfter ?? double.NaN),
            ],
        },
        new("figure-14", "10, 100 and 500 members read pages on one to four nodes, while 10 posts a second arrive.")
        {
            Original = "10, 100 and 500 users requested web pages from one to four instances.",
            Rings = [1, 2, 3, 4],
            Clients = [10, 100, 500],
            People = Members,
            Length = 18,
            Numbers = [14],
            Charts = runs =>
                [
                    .. FigureCharts.ByNodes("Figure 14: median latency in ms", runs, (run, users) => run.Median(users)),
                    .. FigureCharts.ByNodes("Figure 14: pages a second", runs, (run, users) => run.PagesPerSecond(users)),
                ],
            Values =
            [
                new("median latency: 500 users ÷ 100 users", "linear (5)", "", runs => runs[0].Median(500) / runs[0].Median(100)),
                new("median latency: one node ÷ four nodes", "linear (4)", "", runs => Median(runs, 1, 500) / Median(runs, 4, 500)),
                new("pages a second: four nodes ÷ one node", "not stated", "", runs => Pages(runs, 4) / Pages(runs, 1)),
                .. Enumerable.Range(1, 4).SelectMany(SpeedOf),
            ],
        },
    ];

    /// <summary>What the report did.</summary>
    public required string Original { get; init; }

    /// <summary>The sizes of the rings. Each gets the same load.</summary>
    public required IReadOnlyList<int> Rings { get; init; }

    /// <summary>Numbers of clients, one after the other. A client sends one request after the other.</summary>
    public required IReadOnlyList<int> Clients { get; init; }

    /// <summary>What its clients do: <see cref="Guests"/> or <see cref="Members"/>.</summary>
    public BoardScenario People { get; init; } = Guests;

    /// <summary>The length of its load in relation to the other figures.</summary>
    public required int Length { get; init; }

    /// <summary>The numbers of its figures in the report. The title of each chart begins with "Figure" and one of them.</summary>
    public IReadOnlyList<int> Numbers { get; init; } = [];

    /// <summary>True if the report's own work is measured too (<see cref="SqlRun"/>). It cannot be sent through the load balancer, which
    /// only knows HTTP.</summary>
    public bool SendsSql { get; init; }

    /// <summary>True if it is first measured without <see cref="ProcessorShares"/>, because the report has a time in seconds.</summary>
    public bool AlsoUnthrottled { get; init; }

    /// <summary>True if a node is killed during the load (<see cref="NodeFailure"/>).</summary>
    public bool StopsNode { get; init; }

    /// <summary>True if the database servers are compared during the load (<see cref="ServerChecksums"/>).</summary>
    public bool ComparesServers { get; init; }

    /// <summary>Creates the charts. Gets at least one run.</summary>
    public required Func<IReadOnlyList<FigureRun>, IEnumerable<TimeChart>> Charts { get; init; }

    public required IReadOnlyList<ReportedValue> Values { get; init; }

    /// <summary>The figures that a scenario runs; none if the name is that of another scenario.</summary>
    public static IReadOnlyList<Figure> Find(string scenario) =>
        scenario == Everything ? All : [.. All.Where(figure => figure.Name == scenario)];

    /// <summary>The sum of the lengths of these figures' loads.</summary>
    public static int LengthOf(IEnumerable<Figure> figures) => figures.Sum(f => f.AlsoUnthrottled ? 2 * f.Length : f.Length);

    private static ReportedValue[] SpeedOf(int nodes) =>
        [
            new($"ring of {nodes}, {UsersForPages} users: pages a second", "not stated", "", runs => Pages(runs, nodes)),
            new($"ring of {nodes}, {UsersForPages} users: median latency", "not stated", "ms", runs => Median(runs, nodes, UsersForPages)),
        ];

    private static ReportedValue[] TimesOf(int clients, string reported)
    {
        var (queries, requests) = ($"SQL: 100 queries of each of {clients} clients", $"100 requests of each of {clients} clients, average");
        return
        [
            new($"{queries}, unthrottled", reported, "s", runs => runs[0].Unthrottled?.Sql?.Seconds(clients) ?? double.NaN),
            new($"{requests}, unthrottled", reported, "s", runs => runs[0].Unthrottled?.HundredRequests(clients)[0] ?? double.NaN)
            {
                IsExtrapolated = true,
            },
            new(queries, reported, "s", runs => runs[0].Sql?.Seconds(clients) ?? double.NaN),
            new(requests, reported, "s", runs => runs[0].HundredRequests(clients)[0]) { IsExtrapolated = true },
        ];
    }

    private static ServerChecksums? OfSql(IReadOnlyList<FigureRun> runs) => runs[0].Sql?.Checksums;

    private static double Median(IReadOnlyList<FigureRun> runs, int nodes, int users) =>
        runs.FirstOrDefault(run => run.Nodes == nodes)?.Median(users) ?? double.NaN;

    private static double Pages(IReadOnlyList<FigureRun> runs, int nodes) =>
        runs.FirstOrDefault(run => run.Nodes == nodes)?.PagesPerSecond(UsersForPages) ?? double.NaN;
}
