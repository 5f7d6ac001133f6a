using Connect.BoardWeb.Ring;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>Asks the daemon for the state of the ring, and sends the alerts of <see cref="AlertPolicy"/>. It runs on every node, so another
/// node already knows a problem when it becomes the sender.</summary>
public sealed class AlertWatch(
    IRingDaemonClient daemon,
    AlertReceivers receivers,
    AlertDelivery delivery,
    NodeSettings settings,
    TimeProvider time,
    ILogger<AlertWatch> log
) : BackgroundService
{
    /// <summary>Requests within <see cref="NodeSettings.AlertAfterSeconds"/>: one every 10 s by default. Each asks all members.</summary>
    private const int LooksInDelay = 6;

    private readonly AlertPolicy _policy = new(
        settings.Name,
        TimeSpan.FromSeconds(settings.AlertAfterSeconds),
        TimeSpan.FromSeconds(settings.SenderSettleSeconds)
    );

    /// <summary>The time of the previous report; null if the previous round got none.</summary>
    private long? _reportedAt;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (settings.AlertAfterSeconds > 0)
            {
                await Task.Delay(TimeSpan.FromSeconds(settings.AlertAfterSeconds) / LooksInDelay, time, stoppingToken);
                await receivers.RefreshAsync(stoppingToken);
                if (await LookAsync(stoppingToken) is { } alert)
                    delivery.Begin(alert);
                await delivery.SendDueAsync(stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    private async Task<Alert?> LookAsync(CancellationToken cancel)
    {
        var previous = _reportedAt;
        _reportedAt = null;
        if (receivers is { Administrators: [], Webhooks: [] })
            return null;
        try
        {
            var report = await daemon.RingAsync(cancel);
            _reportedAt = time.GetTimestamp();
            return _policy.Step(report, previous is { } at ? time.GetElapsedTime(at) : TimeSpan.Zero);
        }
        catch (RingDaemonException e)
        {
            log.LogDebug("The state of the ring is not known: {Reason}", e.Message); // another node reports this daemon
            return null;
        }
    }
}
