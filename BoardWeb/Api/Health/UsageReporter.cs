using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Ring;
using Connect.BoardWeb.Web;
using Connect.Node;
using Connect.Node.Pools;

namespace Connect.BoardWeb.Api.Health;

/// <summary>Tells the daemon how much this board works, and learns from it where the cache nodes are (docs/operate/pools.md).</summary>
public sealed class UsageReporter(TrafficMeter meter, FileCache cache, ConsoleClient daemon, TimeProvider time) : IJobSource
{
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1),
        PaceWithoutPools = TimeSpan.FromSeconds(3);

    private Usage _reported = meter.Total;

    public IEnumerable<Job> Jobs => [new("usage", PaceWithoutPools, ReportAsync) { RunsAtStart = true }];

    private async Task<TimeSpan?> ReportAsync(CancellationToken cancel)
    {
        var total = meter.Total;
        var answer = await SendAsync(total.Minus(_reported), cancel);
        _reported = total;
        if (answer is not null)
            cache.Use(answer.Layout);
        return answer?.IsOn == true || cache.IsOn ? time.UntilTick(Pace) : null;
    }

    private async Task<UsageReceived?> SendAsync(Usage usage, CancellationToken cancel)
    {
        try
        {
            return await daemon.SendUsageAsync(usage, cancel);
        }
        catch (RingDaemonException)
        {
            return null; // DaemonProbe detects a daemon that does not answer
        }
    }
}
