using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>The finding of <see cref="ReceiverWatch"/>. Heartbeats cannot ask the watch, because it needs the writer, which needs them.
/// </summary>
public sealed class ReceiverState
{
    /// <summary>Nobody would hear of a problem. False for a board that only its owner uses, like a new one or the demonstration.</summary>
    public bool IsMissing
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }
}

/// <summary>Finds out for <c>status</c> that alerts reach nobody, which no alert could say.</summary>
public sealed class ReceiverWatch(
    ReceiverState state,
    AlertReceivers receivers,
    AlertDelivery delivery,
    BoardDatabase database,
    DemoRows demos,
    NodeSettings settings
) : IJobSource
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    public IEnumerable<Job> Jobs => [Job.Every("alert receivers", Period, LookAsync) with { PartFault = StuckAlert }];

    private UndeliverableAlertsException? StuckAlert() => delivery.IsStuck ? new("the last alert has reached nobody") : null;

    private async Task LookAsync(CancellationToken cancel) =>
        state.IsMissing = await LacksReceiverAsync(cancel) && !await database.ReadAsync(c => OnePerson.HasBoard(c, demos.Find(c)), cancel);

    /// <summary>A watcher outside the ring counts, because a problem stops the calls to it.</summary>
    private async Task<bool> LacksReceiverAsync(CancellationToken cancel)
    {
        if (settings.AlertAfterSeconds <= 0 || !settings.SendsAlerts() || settings.AlertPingUrl() is not null)
            return false;
        await receivers.RefreshAsync(cancel);
        return !receivers.AnyGets(WebhookEvent.RingHealth);
    }
}
