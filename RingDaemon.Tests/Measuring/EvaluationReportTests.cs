using System.Xml.Linq;
using Connect.LoadTests.Evaluation;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.LoadTests.Scenarios;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Measuring;

/// <summary>The page of <c>./connect load report-2012</c>, with invented measurements.</summary>
[Trait("Run", "slow")]
public sealed class EvaluationReportTests : IDisposable
{
    private static readonly Provenance Source = Provenance.Now("./connect load");

    private readonly TemporaryFolder _temporary = new();

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public async Task The_page_has_a_chart_for_each_figure_and_the_numbers_of_2012_beside_ours()
    {
        var page = await PageAsync([.. Figure.All.SelectMany(figure => figure.Rings.Select(nodes => Run(figure, nodes)))]);
        for (var number = 7; number <= 14; number++)
            Assert.Matches($"(?s)aria-label=\"Figure {number}\\b[^>]*>((?!</svg>).)*<polyline ", page);
        foreach (
            var (reported, ours) in (IEnumerable<(string, string)>)
                [
                    ("23.43 s", "15 s"), // 100 requests of 150 ms
                    ("2.6 s", "11.67 s"),
                    ("evenly distributed (33 %)", "50 %"),
                    ("almost at once", "0.2 s"),
                    ("most", "50 %"),
                    ("within 10 s", "0.1 s"),
                    ("linear (5)", "5"),
                    ("linear (4)", "4"),
                ]
        )
            Assert.Contains($"<td>{reported}</td><td>{ours}</td>", page, StringComparison.Ordinal);
        Assert.Contains("All targets were met.", page, StringComparison.Ordinal);
    }

    [Fact]
    public void Pages_a_second_count_only_the_pages_that_arrived_during_their_load()
    {
        var figure = Figure.Find("figure-14")[0];
        var (second, due) = (TimeSpan.FromSeconds(1), Clock.After(0, TimeSpan.FromSeconds(1.5)));
        var page = new Sample("topic", due, due, due, Outcome.Ok, "");
        Sample[] others =
        [
            page with
            {
                Step = "post",
            },
            page with
            {
                Outcome = Outcome.Failed,
            },
            page with
            {
                Completed = Clock.After(due, second),
            },
        ];
        var report = Report([With(4, [.. Enumerable.Repeat(page, 260), .. others]), With(1, others)]);
        Assert.Equal("3.6", report.Values.Single(v => v.Name == "pages a second: four nodes ÷ one node").Measured);
        Assert.Equal("360", report.Values.Single(v => v.Name == "ring of 4, 100 users: pages a second").Measured);
        Assert.Equal([100.0, 360.0], report.ChartsOf(figure).Last().Lines.Single(line => line.Name == "100 users").Values);

        FigureRun With(int nodes, Sample[] more)
        {
            var run = Run(figure, nodes);
            return run with
            {
                Result = run.Result with { Load = run.Result.Load with { Samples = [.. run.Result.Load.Samples, .. more] } },
            };
        }
    }

    [Fact]
    public void Each_board_is_warmed_up_with_every_kind_of_load_and_figure_14_has_the_same_time_alone_or_with_others()
    {
        var (all, alone) = (EvaluationPlan.Of(Figure.All), EvaluationPlan.Of(Figure.Find("figure-14")));
        Assert.Equal(Figure.All.Select(figure => figure.People).Distinct(), all.WarmUpsOf(4).Select(load => load.People));
        Assert.Equal(4 * EvaluationPlan.UsualWarmUp.TotalSeconds, all.WarmUpsOf(4).Sum(load => load.Length.TotalSeconds));
        Assert.Equal(alone.LengthOf(alone.Figures[0]), all.LengthOf(alone.Figures[0]));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(400)]
    public void Members_send_ten_posts_a_second_however_fast_the_board_is(int rate)
    {
        var pace = new PostPace(Figure.Members);
        Assert.Equal(30, Enumerable.Range(0, 3 * rate).Count(i => pace.IsPost(i, Clock.After(0, TimeSpan.FromSeconds((double)i / rate)))));
    }

    [Fact]
    public void A_member_who_forgets_the_write_of_the_sign_up_keeps_the_session_and_the_node()
    {
        using var browser = new Browser("http://127.0.0.1:8180", TimeSpan.FromSeconds(1));
        foreach (var cookie in (string[])["connect=a", "connect-seen=n2; max-age=60", "connect-node=b"])
            browser.Cookies.SetCookies(browser.Http.BaseAddress!, $"{cookie}; path=/");
        browser.ForgetLastWrite();
        Assert.Equal(["connect-node=b", "connect=a"], browser.CookieHeader.Split("; ").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_report_of_a_load_explains_its_warm_up_and_draws_the_slowest_below_the_other_lines()
    {
        var result = Run(Figure.All[0], 1).Result;
        var report = new LoadReport("mixed", Source, result with { Load = result.Load with { WarmUpSeconds = 5 } });
        var page = await File.ReadAllTextAsync(await report.SaveAsync(_temporary.Path));
        Assert.Matches("(?s)a warm-up of 5 s.*including those of the warm-up", page);
        Assert.Matches("(?s)<polyline class=\"band\".*<polyline class=\"b\"", page);
    }

    [Fact]
    public async Task A_run_that_was_stopped_before_the_first_load_has_a_page_with_the_numbers_of_2012()
    {
        var page = await PageAsync([]);
        Assert.Contains("<td>23.43 s</td><td>not measured</td>", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_summary_links_to_a_picture_of_each_figure_with_the_numbers_of_2012_beside_ours()
    {
        var sql = new SqlRun([new(50, 1, null), new(150, 3.5, null), new(200, 0.1, "Lost connection")], null);
        await PageAsync([.. Figure.All.SelectMany(figure => figure.Rings.Select(nodes => Run(figure, nodes) with { Sql = sql }))]);
        var summary = await File.ReadAllTextAsync(Path.Combine(_temporary.Path, "report", "report-2012.md"));
        Assert.Contains("| 7 | SQL: 100 queries of each of 150 clients | 23.43 s | 3.5 s |", summary, StringComparison.Ordinal);
        for (var number = 7; number <= 14; number++)
        {
            Assert.Contains($"](figure-{number}.svg)", summary, StringComparison.Ordinal);
            var picture = XDocument.Load(Path.Combine(_temporary.Path, "report", $"figure-{number}.svg")).ToString();
            Assert.Contains(">report of 2012<", picture, StringComparison.Ordinal);
            Assert.DoesNotContain("NaN", picture, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(Outcome.Failed, 99, false)]
    [InlineData(Outcome.Rejected, 99, false)]
    [InlineData(Outcome.Failed, 101, true)]
    [InlineData(Outcome.Pending, 99, true)]
    public void One_refused_or_failed_request_misses_a_target_unless_a_node_was_killed_before(Outcome outcome, long at, bool passes)
    {
        var run = Run(Figure.Find("figure-9-12")[0], 3);
        var load = run.Result.Load with { Samples = [.. run.Result.Load.Samples, new(null, 0, 0, at, outcome, "why")] };
        var report = Report([run with { Result = run.Result with { Load = load }, Failure = run.Failure! with { KilledAt = 100 } }]);
        Assert.Equal(passes, report.Passed);
        Assert.Equal(passes ? 0 : 1, report.Refusals.Count(r => r.Detail == "why"));
    }

    [Fact]
    public void A_failed_query_misses_a_target_and_its_run_has_no_time()
    {
        var report = Report([Run(Figure.All[0], 1) with { Sql = new([new(150, 0.1, "Too many connections")], null) }]);
        Assert.False(report.Passed);
        Assert.Equal("not measured", report.Values.Single(v => v.Name == "SQL: 100 queries of each of 150 clients").Measured);
    }

    [Fact]
    public void Unthrottled_values_come_first_their_failures_count_and_extrapolated_values_say_so()
    {
        var run = Run(Figure.All[0], 1);
        var report = Report([
            run with
            {
                Unthrottled = run with { Sql = new([new(150, 0.5, null), new(250, 1, "Lost connection")], null) },
            },
        ]);
        Assert.Equal(
            [
                ("SQL: 100 queries of each of 150 clients, unthrottled", "0.5 s"),
                ("HTTP: 100 requests of each of 150 clients, average, unthrottled (extrapolated)", "15 s"),
            ],
            report.Values.Take(2).Select(v => (v.Label, v.Measured))
        );
        Assert.False(report.Passed);
    }

    [Fact]
    public async Task The_load_generator_is_found_under_both_of_its_names()
    {
        Assert.Null(SlapProgram.Find(_temporary.Path));
        foreach (var name in (string[])["mysqlslap", "mariadb-slap"])
        {
            await File.WriteAllTextAsync(Path.Combine(_temporary.Path, name), "");
            Assert.Equal(Path.Combine(_temporary.Path, name), SlapProgram.Find($"/missing:{_temporary.Path}")?.Path);
        }
    }

    private static EvaluationReport Report(IReadOnlyList<FigureRun> runs) =>
        new("report", Source, Figure.All, new(runs, "", null, Stopped: false));

    private async Task<string> PageAsync(IReadOnlyList<FigureRun> runs) =>
        await File.ReadAllTextAsync(await Report(runs).SaveAsync(_temporary.Path));

    /// <summary>Each client sends one request in each part. It takes one millisecond for each client of a node.</summary>
    private static FigureRun Run(Figure figure, int nodes)
    {
        var part = TimeSpan.FromSeconds(1);
        var samples = figure.Clients.SelectMany(
            (clients, i) =>
                Enumerable
                    .Range(0, clients)
                    .Select(copy =>
                    {
                        var due = Clock.After(0, i * part);
                        var completed = Clock.After(due, TimeSpan.FromMilliseconds((double)clients / nodes));
                        return new Sample(null, due, due, completed, Outcome.Ok, "") { Copy = copy };
                    })
        );
        var load = Scenario
            .Create(figure.Name, _ => Task.FromResult(Response.Ok()))
            .WithLoad([.. figure.Clients.Select(clients => LoadSimulation.KeepConstant(clients, part))]);
        var result = LoadSummary.Of(load, [.. samples], 0, Clock.After(0, figure.Clients.Count * part), 0);
        return new(
            figure.Name,
            nodes,
            figure.Clients,
            part,
            new(figure.People, "", result, new(1, [], [], 0, 0, 0, 0), null, Stopped: false),
            figure.StopsNode ? new([Traffic(1, 2, 1), Traffic(3, 0, 3)], Before: 1, TakeOver: 0.2) : null,
            figure.ComparesServers ? new([Check(5, 5), Check(9, 8)], EqualAfter: 0.1) : null
        );
    }

    private static Dictionary<string, NodeTraffic> Traffic(params double[] requests) =>
        requests.Select((r, i) => (Name: $"n{i + 1}", Traffic: new NodeTraffic(r, r, r, r))).ToDictionary(n => n.Name, n => n.Traffic);

    private static ServerCheck Check(params int[] posts) =>
        new(posts.Sum(), posts.Select((p, i) => (Name: $"n{i + 1}", Posts: new ServerPosts(p, p))).ToDictionary(n => n.Name, n => n.Posts));
}
