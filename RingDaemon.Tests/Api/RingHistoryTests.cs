using Connect.Node.Ring;
using Connect.RingDaemon.Api.History;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Api;

public sealed class RingHistoryTests
{
    private readonly FakeTimeProvider _time = new(new(2026, 12, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly RingHistory _history;

    public RingHistoryTests() => _history = new(_time);

    private long Now => _time.GetUtcNow().ToUnixTimeSeconds();

    [Fact, Trait("Run", "slow")]
    public void The_history_keeps_one_hour_and_one_day_and_forgets_a_silent_node()
    {
        _history.Record("gone", new(Now));
        for (var i = 0; i < 9000; i++)
            Step(new(0) { Posts = 1 });
        var kept = Assert.Single(_history.Export());
        Assert.Equal((361, 289), (kept.Hour.Count, kept.Day.Count));
    }

    [Fact]
    public void A_step_of_the_day_has_the_mean_of_rates_and_the_worst_of_other_figures()
    {
        Step(
            new(0)
            {
                Posts = 1,
                Latency = 90,
                Disk = 7,
            }
        );
        Step(new(0) { Disk = 5 });
        Step(
            new(0)
            {
                Posts = 2,
                Latency = 10,
                Disk = 6,
            }
        );
        var step = Assert.Single(_history.Report(HistoryRange.Day).Nodes[0].Samples);
        Assert.Equal((3, 1.5, 90, 5, null), (step.Count, step.Posts, step.Latency, step.Disk, step.Lag));
    }

    [Fact]
    public void A_member_that_copies_only_new_samples_has_the_same_history()
    {
        var copy = new RingHistory(_time);
        for (var i = 0; i < 100; i++)
        {
            Step(new(0) { Reads = i });
            if (i % 11 == 0)
                copy.Merge(_history.Export("n1", copy.NewestOf("n1")));
        }
        Assert.Equal(_history.Export()[0].Hour, copy.Export()[0].Hour);
        Assert.Equal(_history.Export()[0].Day, copy.Export()[0].Day);
        Assert.Empty(_history.Export("n1", copy.NewestOf("n1"))[0].Hour);
    }

    [Fact]
    public void An_old_sample_does_not_count_as_the_present()
    {
        Step(new(0) { Posts = 4 });
        Assert.Equal(4, _history.Report(HistoryRange.Now).Nodes[0].Now?.Posts);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Null(_history.Report(HistoryRange.Now).Nodes[0].Now);
    }

    [Fact]
    public void Invalid_samples_and_too_many_nodes_are_ignored()
    {
        _history.Merge([null, new(null!, [], []), new("n1", [null!, new(Now + 3600), new(Now - 1), new(Now, Count: 0)], null!)]);
        Assert.Empty(_history.Export());
        _history.Merge(Enumerable.Range(0, 100).Select(i => new NodeSamples($"n{i}", [new(Now)], [])));
        Assert.Equal(RingHistory.MaxNodes, _history.Export().Count);
    }

    [Fact]
    public void The_file_keeps_the_history_and_a_damaged_one_counts_as_empty()
    {
        var folder = Directory.CreateTempSubdirectory("connect-history-");
        try
        {
            var file = new HistoryFile(folder.FullName);
            Assert.Empty(file.Read());
            Step(new(0) { Lag = 0.5 });
            file.Write(_history.Export());
            Assert.Equal(_history.Export()[0].Hour, Assert.Single(file.Read()).Hour);
            File.WriteAllText(Assert.Single(folder.GetFiles()).FullName, "[{\"node\":");
            Assert.Empty(file.Read());
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private void Step(Sample sample)
    {
        _time.Advance(TimeSpan.FromSeconds(Sample.EverySeconds));
        _history.Record("n1", sample with { At = Now });
    }
}
