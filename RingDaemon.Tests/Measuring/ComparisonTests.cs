using System.Xml.Linq;
using Connect.LoadTests.Failures.Failover;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.OtherSystems.Comparison;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class ComparisonTests
{
    [Theory]
    [InlineData(new[] { -5, 6.0, 7, 9 }, "6.00")] // counted from the fault, not from the last event before it
    [InlineData(new[] { 8, 0.1, 7, 9 }, "6.90")] // a last answer just after the fault does not hide the pause
    [InlineData(new[] { 1.0, 2, 11 }, "more than 8.00")]
    [InlineData(new double[0], "more than 10.00")]
    public void A_pause_is_the_longest_time_without_an_event_after_the_fault(double[] events, string seconds) =>
        Assert.Equal(seconds, LongestPause.Of(events, end: 10).ToString());

    [Fact]
    public void A_post_has_arrived_when_it_or_a_later_one_is_seen()
    {
        Guid[] ids = [.. Enumerable.Range(1, 4).Select(i => new Guid($"{i:x32}"))];
        Assert.Equal([20, 20, 50], ProbeReader.TimesOf(ids[1..], [(ids[0], 10), (ids[2], 20), (ids[3], 50)]));
    }

    [Fact]
    public void A_node_that_waits_is_reported_although_the_other_one_accepts_writes()
    {
        var outage = new Outage(3, 10, [Times(-3, 0).Concat(Times(2, 10)).ToArray(), Times(-3, 10)], Times(1.5, 10), 0);
        Assert.Equal((0.25, 2, 1.5), (outage.BothNodes.Seconds, outage.OneNode.Seconds, outage.DataFlow.Seconds));
        Assert.Equal((8, 8), (outage.RateBefore, outage.RateAfterwards));
        Assert.Equal([8, 8, 8, 4, 4, 8], outage.PerSecond.Take(6));
    }

    [Fact]
    public void The_rate_afterwards_is_zero_if_writes_never_resume() =>
        Assert.Equal(0, new Outage(3, 10, [Times(-3, 2), Times(-3, 2)], [], 0).RateAfterwards);

    [Theory]
    [InlineData(1500, 0, true)]
    [InlineData(1499, 0, false)]
    [InlineData(2000, 1, false)]
    public void Connect_passes_with_one_and_a_half_times_the_rate_of_Galera_and_no_lost_post(double rate, int lost, bool passes) =>
        Assert.Equal(passes, Report(Measured("galera", 1000, 0, pause: 9), Measured("connect", rate, lost)).Verdicts().All(v => v.Passed));

    [Theory]
    [InlineData(1000, true)]
    [InlineData(999, false)]
    public void Until_the_search_has_all_posts_Connect_must_be_as_fast_as_Galera(double rate, bool passes)
    {
        var load = new Throughput([2000], Summary.None, 0, 0, 0) { RateWithSearch = rate };
        var report = Report(Measured("galera", 1000, 0), new("connect", "Connect", [new("10.11", load, null, null, 100, 0)]));
        Assert.Equal(passes, report.Verdicts().All(v => v.Passed));
    }

    [Theory]
    [InlineData(41, true)]
    [InlineData(53, false)]
    [InlineData(0.1, false)]
    public void Between_zones_the_report_names_the_winners_and_needs_the_right_round_trip(double ping, bool valid)
    {
        SystemNumbers[] systems = [Far("galera", 3000, wait: 50), Far("connect", 1000, wait: 45)];
        var report = new ComparisonReport(ComparisonOptions.Far with { Distance = 40 }, "ext4", systems);
        Assert.Contains("one write: connect.\n- Most writes per second: galera.", report.Body(null));
        Assert.Equal("connect: acknowledged posts lost", Assert.Single(report.Verdicts()).Target);
        Assert.Equal(valid, !report.Void().Any());

        SystemNumbers Far(string name, double rate, double wait) =>
            Measured(name, rate, 0) with
            {
                Far = new(Summary.Of([wait]), Summary.Of([40]), Summary.Of([ping])),
            };
    }

    [Theory]
    [InlineData(0, true, "The fault zone needs --distance")]
    [InlineData(41, true, "--distance must be even")]
    [InlineData(40, false, "--distance needs root")]
    public void A_distance_that_cannot_be_measured_is_refused(int distance, bool isRoot, string reason) =>
        Assert.StartsWith(reason, (ComparisonOptions.Far with { Distance = distance }).Problem(isRoot));

    [Theory]
    [InlineData("connect", "kill", new[] { 0.3, 0.1, 0.125 }, 48.0)]
    [InlineData("connect-second-source", "freeze", new[] { 0.5 }, 12.0)]
    [InlineData("connect", "kill", new[] { 20.0 }, null)] // the pause did not end
    public void The_pause_of_Galera_is_divided_by_the_median_pause_of_Connect(string system, string fault, double[] pauses, double? ratio)
    {
        var verdicts = Report(Paused("galera", 6), Paused(system, pauses)).Verdicts();
        Assert.Equal(ratio, Assert.Single(verdicts, v => v.AtLeast).Measured);

        SystemNumbers Paused(string name, params double[] seconds) =>
            new(name, name, [.. seconds.Select(pause => new ClusterNumbers("10.11", null, fault, OutageOf(pause), 100, 0))]);
    }

    [Theory]
    [InlineData("kill", 0.5, 0, true)]
    [InlineData("kill", 0.51, 0, false)]
    [InlineData("freeze", 2.1, 0, true)]
    [InlineData("freeze", 0.1, 1, false)]
    public void People_must_neither_wait_long_nor_see_a_failure(string fault, double wait, int failed, bool passes)
    {
        var cluster = new ClusterNumbers("10.11", null, fault, null, 100, 0) { People = new(wait, 100, failed) };
        Assert.Equal(passes, Report(new SystemNumbers("connect", "Connect", [cluster])).Verdicts().All(v => v.Passed));
    }

    [Fact]
    public void Only_accepted_writes_between_the_lead_in_and_the_end_of_a_turn_count()
    {
        ClientWrite[] writes =
        [
            new(0, 0.9, Guid.NewGuid()),
            new(0.9, 1.1, Guid.NewGuid()),
            new(1.1, 1.3, null),
            new(1.3, 3, Guid.NewGuid()),
        ];
        var log = new ClientLog(writes, Unanswered: 2, ProcessorSeconds: 0.03);
        var throughput = Throughput.Of([new(log, CatchUpSeconds: 0.1, SearchSeconds: 9, Lost: 0)], seconds: 2);
        Assert.Equal((0.5, 3, 0.25), (throughput.Rate, throughput.NotAccepted, throughput.RateWithSearch));
        Assert.Equal(200, throughput.Latency.Max, precision: 3);
    }

    [Theory]
    [InlineData(3, 0.4)]
    [InlineData(0, 1)]
    public void The_slowest_five_seconds_of_the_worst_turn_are_divided_by_the_median(int idleSeconds, double steadiness)
    {
        var throughput = Throughput.Of([Turn(0), Turn(idleSeconds)], seconds: 60);
        Assert.Equal(steadiness, throughput.Steadiness);
        var report = Report(new SystemNumbers("connect", "Connect", [new("10.11", throughput, null, null, 100, 0)]));
        Assert.Equal(steadiness >= 0.7, report.Verdicts().All(v => v.Passed));

        static LoadTrial Turn(int idle) =>
            new(
                new([.. Times(0, 19).Concat(Times(19 + idle, 61)).Select(at => new ClientWrite(at, at, Guid.NewGuid()))], 0, 0),
                0,
                null,
                0
            );
    }

    [Fact]
    public void The_deferred_work_of_both_systems_counts_in_their_ratio()
    {
        var log = new ClientLog([new(0, 1, Guid.NewGuid()), new(1, 2, Guid.NewGuid())], 0, 0);
        SystemNumbers Loaded(string name, double? search) =>
            new(name, name, [new("10.11", Throughput.Of([new(log, CatchUpSeconds: 2, search, 0)], 1), null, null, 2, 0)]);
        Assert.Contains("deferred work ÷ Galera's | 1.00 | 0.50 |", Report(Loaded("galera", null), Loaded("connect", 6)).Body(null));
    }

    [Theory]
    [InlineData(25, true)]
    [InlineData(26, false)]
    public void A_newcomer_may_wait_a_quarter_longer_than_a_moderator(double wait, bool passes)
    {
        var waits = new Dictionary<string, Summary>
        {
            [FormReplies.Moderator] = Summary.Of([20]),
            [FormReplies.Newcomer] = Summary.Of([wait]),
        };
        Assert.Equal(passes, Assert.Single(Report(new SystemNumbers("connect", "Connect", []) { Replies = waits }).Verdicts()).Passed);
    }

    [Fact]
    public void A_system_that_could_not_be_measured_has_no_ratio_and_no_line()
    {
        var report = Report(new("galera", "Galera", []), Measured("connect", 800, 0));
        Assert.Null(report.Ratio);
        Assert.Contains("64 clients | - | **800** |", report.Body("chart.svg"));
        var lines = XDocument.Parse(report.Chart()!).Descendants().Where(e => e.Name.LocalName == "g" && e.Attribute("class") is not null);
        Assert.Equal("connect", Assert.Single(lines).Value);
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_run_that_fails_makes_the_result_void_and_says_why()
    {
        var series = new RunSeries(TextWriter.Null);
        Assert.Null(await series.RunAsync<string>("Galera", () => throw new IOException("No space.\nmore"), CancellationToken.None));
        Assert.Contains("Galera failed: No space", series.Void);
    }

    /// <summary>Four events per second.</summary>
    private static double[] Times(double from, double to) => [.. Enumerable.Range(0, (int)((to - from) * 4)).Select(i => from + i / 4.0)];

    private static ComparisonReport Report(params SystemNumbers[] systems) => new(new(64, 1, 1, 3, ["kill"], 10), "ext4", systems);

    /// <summary>After the pause, a row arrives every 1/32 s.</summary>
    private static Outage OutageOf(double pause) =>
        new(3, 10, [Times(-3, 10), Times(-3, 10)], [.. Enumerable.Range(0, 320).Select(i => pause + i / 32.0)], 0);

    private static SystemNumbers Measured(string name, double rate, int lost, double pause = 0.1) =>
        new(name, name, [new("10.11", new([1, rate, 9000], Summary.None, 0, 0, 0), "kill", OutageOf(pause), 100, lost)]);
}
