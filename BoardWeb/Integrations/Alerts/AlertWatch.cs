using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Ring;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>Asks the daemon for the state of the ring, and sends the alerts of <see cref="AlertPolicy"/> and <see
/// cref="WarningPolicy"/>. It runs on every node, so another node already knows a finding when it becomes the sender.</summary>
public sealed class AlertWatch(
    IRingDaemonClient daemon,
    AlertReceivers receivers,
    AlertDelivery delivery,
    AlertLog saved,
    BackupNeed backups,
    NodeSettings settings,
    TimeProvider time,
    ILogger<AlertWatch> log
) : IJobSource
{
    /// <summary>Requests within <see cref="NodeSettings.AlertAfterSeconds"/>: one every 10 s by default. Each asks all members.</summary>
    private const int LooksInDelay = 6;

    /// <summary>The pause between two looks at the setting, which can change while the board runs.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    private SentAlerts _sent = new(settings.Name);

    /// <summary>The time of the previous report; null if the previous round got none.</summary>
    private long? _reportedAt;

    /// <summary>The policies, and the setting for which they were made.</summary>
    private (AlertPolicy Problems, WarningPolicy Warnings, TimeSpan Delay)? _current;

    public IEnumerable<Job> Jobs => [new("alerts", LongestPause, WatchAsync) { RunsAtStart = true }];

    private async Task<TimeSpan?> WatchAsync(CancellationToken cancel)
    {
        var delay = TimeSpan.FromSeconds(settings.AlertAfterSeconds);
        if (delay <= TimeSpan.Zero || !settings.SendsAlerts())
        {
            (_current, _sent) = (null, new(settings.Name));
            delivery.Clear();
            return null;
        }
        if (_current is { } current && current.Delay == delay)
        {
            await receivers.RefreshAsync(cancel);
            await LookAsync(current.Problems, current.Warnings, cancel);
            await delivery.SendDueAsync(cancel);
            // If this node fails before an alert has arrived, the next sender must not take it as sent.
            AlertNote[] arrived = [.. _sent.Unsaved.Where(note => delivery.HasArrived(note.Key.Severity))];
            if (arrived.Length > 0 && await saved.SaveAsync(arrived))
                _sent.MarkSaved(arrived);
        }
        else
        {
            var settle = TimeSpan.FromSeconds(settings.SenderSettleSeconds);
            _current = (new(settings.Name, delay, settle, _sent), new(settings.Name, delay, settle, _sent), delay);
        }
        return delay / LooksInDelay < LongestPause ? delay / LooksInDelay : LongestPause;
    }

    private async Task LookAsync(AlertPolicy problems, WarningPolicy warnings, CancellationToken cancel)
    {
        var previous = _reportedAt;
        _reportedAt = null;
        if (receivers is { Administrators: [], Webhooks: [] })
            return;
        _sent.Learn(await saved.ReadAsync(cancel), time.GetUtcNow());
        try
        {
            var report = await backups.ApplyAsync(await daemon.RingAsync(cancel), cancel);
            _reportedAt = time.GetTimestamp();
            var (elapsed, now) = (previous is { } at ? time.GetElapsedTime(at) : TimeSpan.Zero, time.GetUtcNow());
            if (receivers.AnyGets(WebhookEvent.RingHealth) && problems.Step(report, elapsed, now) is { } alert)
                delivery.Begin(alert);
            if (receivers.AnyGets(WebhookEvent.RingWarning) && warnings.Step(report, elapsed, now) is { } warning)
                delivery.Begin(warning);
        }
        catch (RingDaemonException e)
        {
            log.LogDebug("The state of the ring is not known: {Reason}", e.Message); // another node reports this daemon
        }
    }
}
