using Connect.BoardWeb.Metrics;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

public sealed class TrafficMeterTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly BoardMetrics _metrics = new();
    private readonly TrafficMeter _meter;

    public TrafficMeterTests() => _meter = new(_metrics, _time);

    [Fact]
    public void A_sample_has_the_rates_and_the_99th_percentile_since_the_last_one()
    {
        for (var i = 1; i <= 200; i++)
            Answer("GET", "/", 200, milliseconds: i <= 198 ? i : 1_000_000);
        Answer("POST", "/t/1", 503);
        _metrics.Posts.Inc(25);
        _metrics.Subscribers.Set(3);
        _time.Advance(TimeSpan.FromSeconds(10));
        var sample = _meter.Take();
        Assert.Equal((2.5, 20, 6, 3), (sample.Posts, sample.Reads, sample.Errors, sample.Connections));
        Assert.InRange(sample.Latency!.Value, 198, 198 * 1.1);

        _time.Advance(TimeSpan.FromSeconds(10));
        sample = _meter.Take();
        Assert.Equal((0, 0, 0, null), (sample.Posts, sample.Reads, sample.Errors, sample.Latency));
    }

    [Fact]
    public void Health_checks_streams_files_and_the_console_are_not_counted()
    {
        Answer("GET", "/health/ready", 503);
        Answer("GET", "/ops", 200);
        Answer("GET", "/css/board.css", 200);
        Answer("GET", "/t/1/live", 200, uses: SharedResource.None);
        Answer("POST", "/t/1", 302);
        _time.Advance(TimeSpan.FromSeconds(1));
        var sample = _meter.Take();
        Assert.Equal((0, 0), (sample.Reads, sample.Errors));
    }

    private void Answer(string method, string path, int status, int milliseconds = 1, SharedResource uses = SharedResource.Pages)
    {
        var context = new DefaultHttpContext { Request = { Method = method, Path = path }, Response = { StatusCode = status } };
        context.SetEndpoint(new(null, new(new UsesAttribute(uses)), null));
        _meter.Answered(context, TimeSpan.FromMilliseconds(milliseconds));
    }
}
