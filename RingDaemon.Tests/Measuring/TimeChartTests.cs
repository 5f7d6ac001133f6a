using Connect.LoadTests.Scenarios;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class TimeChartTests
{
    [Theory]
    [InlineData(0, "0 0.1")]
    [InlineData(0.7, "0 0.2 0.4 0.6 0.8")]
    [InlineData(5, "0 1 2 3 4 5")]
    [InlineData(26, "0 10 20 30")]
    [InlineData(15085, "0 5000 10000 15000 20000")]
    public void The_labels_are_round_and_the_highest_value_fits(double highest, string labels)
    {
        var chart = new TimeChart("Latency, ms", [0, 1], new ChartLine("median", "a", [highest, 0]));
        Assert.Equal(labels, string.Join(' ', chart.Rows.Select(r => r.Label)));
    }

    [Fact]
    public void The_horizontal_axis_can_start_at_any_number()
    {
        var chart = new TimeChart("Seconds", [50, 100, 350], new ChartLine("average", "a", [1, 2, 7]));
        Assert.Equal(["50", "100", "150", "200", "250", "300", "350"], chart.Columns.Select(c => c.Label));
        Assert.Equal((60, 950), (chart.Columns[0].X, chart.Columns[^1].X));
    }

    [Fact]
    public void Labels_are_placed_in_percent_and_missing_values_are_left_out()
    {
        var chart = new TimeChart("Seconds", [0, 1, 2], new ChartLine("reported", "a", [double.NaN, 1, double.NaN]));
        Assert.Equal(["0%", "50%", "100%"], chart.Columns.Select(c => TimeChart.InPlot(c.X)));
        Assert.Equal("505,10", chart.PointsOf(chart.Lines[0]));
    }

    [Fact]
    public void A_line_goes_from_the_first_to_the_last_second()
    {
        var chart = new TimeChart("Requests", [0, 30, 60], new("ok", "a", [10, 5, 0]), new("failed", "b", [0, 0, 0]));
        Assert.Equal("60,10 505,110 950,210", chart.PointsOf(Assert.Single(chart.Lines)));
        Assert.Equal(["0", "10", "20", "30", "40", "50", "60"], chart.Columns.Select(c => c.Label));
    }
}
