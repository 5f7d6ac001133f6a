using Connect.BoardWeb.Ring;
using Connect.BoardWeb.Web;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Api.Health;

/// <summary>Sends the figures of this board to its daemon at the end of each step of the console's charts.</summary>
public sealed class TrafficReporter(TrafficMeter meter, ConsoleClient daemon, TimeProvider time) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            await Task.Delay(Sample.UntilNext(time.GetUtcNow(), TimeSpan.Zero), time, stoppingToken);
            await SendAsync(stoppingToken);
        }
    }

    private async Task SendAsync(CancellationToken cancel)
    {
        try
        {
            await daemon.SendTrafficAsync(meter.Take(), cancel);
        }
        catch (RingDaemonException)
        {
            // The charts show a gap. DaemonProbe detects a daemon that does not answer.
        }
    }
}
