using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>Events wait for a webhook whose last delivery has failed. <c>status</c> shows the name of this type.</summary>
public sealed class WebhookFailedException : Exception;

/// <summary>
/// Sends events to all webhooks, on the one node that does so (<see cref="SenderSelection"/>). Webhooks are served in parallel; each
/// receives its events in order, the oldest first. Results are recorded after sending, so an event can be sent twice with the same id, but
/// none is lost.
/// </summary>
public sealed class WebhookDispatcher(
    BoardDatabase database,
    ChangeFeed feed,
    RowDates dates,
    ReadAccess access,
    FeatureEvents events,
    WebhookReader hooks,
    WebhookEditor editor,
    WebhookSender deliveries,
    SenderSelection sender,
    NodeSettings settings,
    TimeProvider time,
    ILogger<WebhookDispatcher> log
) : IJobSource
{
    /// <summary>The number of events for a webhook in one round. Then the results are recorded.</summary>
    private const int AtOnce = 20;

    /// <summary>The time between two rounds, and the longest wait for rows: senders change and bans end without a row.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(500),
        MaxWait = TimeSpan.FromSeconds(1);

    private readonly Dictionary<Guid, PendingDeliveries> _queues = [];

    /// <summary>The time of <see cref="Versions"/> before the last round; null if that has left events.</summary>
    private long? _idleSince;

    public IEnumerable<Job> Jobs => [Job.Every("webhooks", Pace, LookAsync) with { WaitForWork = ChangedAsync, PartFault = FirstFault }];

    private Exception? FirstFault() =>
        _queues.Values.FirstOrDefault(queue => queue.Defect is not null)?.Defect
        ?? (_queues.Values.Any(queue => queue is { Failures: > 0, Waiting.Count: > 0 }) ? new WebhookFailedException() : null);

    private Task ChangedAsync(CancellationToken cancel) =>
        _idleSince is { } since ? feed.WaitAsync(since, events.Tables, MaxWait, cancel) : Task.CompletedTask;

    private async Task LookAsync(CancellationToken cancel)
    {
        _idleSince = feed.Versions.Now;
        if (sender.MaySendOut)
            await RoundAsync(cancel);
        else
            _queues.Clear();
        if (_queues.Values.Any(queue => queue.Waiting.Count > 0 || queue.CanFill(feed)))
            _idleSince = null;
    }

    private async Task RoundAsync(CancellationToken cancel)
    {
        try
        {
            // A webhook must not get events that came after it was turned off.
            await (_queues.Values.Any(queue => queue.CanFill(feed)) ? feed.CurrentAsync(cancel) : feed.RecentAsync(cancel));
            var on = await hooks.EnabledAsync(cancel);
            foreach (var gone in _queues.Keys.Except(on.Select(h => h.Id)).ToList())
                _queues.Remove(gone);
            foreach (var hook in on)
                await RefreshAsync(hook, cancel);
            await Task.WhenAll(_queues.Values.Select(q => TryDeliverAsync(q, cancel)));
        }
        catch
        {
            _queues.Clear(); // unrecorded deliveries are loaded from the database again
            throw;
        }
    }

    private async Task RefreshAsync(Webhook hook, CancellationToken cancel)
    {
        if (
            !_queues.TryGetValue(hook.Id, out var queue)
            || queue.Webhook.Since != hook.Since
            || queue.Webhook.Url != hook.Url // the pause that one receiver has asked for does not apply to another
            || !queue.Webhook.Events.SequenceEqual(hook.Events)
        )
            _queues[hook.Id] = queue = await database.ReadAsync(
                c => PendingDeliveries.Load(c, hook, dates, events, time.GetUtcNow(), settings.Hooks),
                cancel
            );
        queue.Webhook = hook;
        if (queue.CanFill(feed) && await access.SqlAsync(Viewer.Guest, cancel) is var topics)
            await database.ReadAsync(c => queue.Fill(c, feed, topics, time.GetUtcNow()), cancel);
    }

    /// <summary>An unexpected error pauses one webhook, not all of them.</summary>
    private async Task TryDeliverAsync(PendingDeliveries queue, CancellationToken cancel)
    {
        try
        {
            await DeliverAsync(queue, cancel);
        }
        catch (Exception e) when (e is not (OperationCanceledException or DatabaseUnavailableException or DbException or TimeoutException))
        {
            queue.Failures++;
            queue.Defect = e;
            queue.PausedUntil = time.GetUtcNow() + WebhookRules.WebhookPauseAfter(queue.Failures, settings.Hooks);
            log.LogError(e, "Events for webhook {Webhook} could not be sent.", queue.Webhook.Id);
        }
    }

    private async Task DeliverAsync(PendingDeliveries queue, CancellationToken cancel)
    {
        var results = new List<(WebhookTask Task, string Outcome, WebhookResponse Answer)>();
        if (!WebhookRules.IsOver(queue.PausedUntil, time.GetUtcNow()))
            return;
        queue.Defect = null;
        foreach (var task in queue.Waiting.Values.Where(t => WebhookRules.IsOver(t.Due, time.GetUtcNow())).Take(AtOnce).ToList())
        {
            if (!sender.MaySendOut)
                break;
            var answer = await deliveries.SendAsync(queue.Webhook, task, cancel);
            queue.Waiting.Remove(task.Id);
            if (answer is null)
            {
                results.Add((task, WebhookOutcome.Skipped, new(0, "Nothing to send: the post is not public, or not for this webhook.")));
                continue;
            }
            if (answer.IsAccepted)
            {
                queue.Failures = 0;
                results.Add((task, WebhookOutcome.Delivered, answer));
                var gap = WebhookRules.GapOf(queue.Webhook.Options.Format);
                if (gap == TimeSpan.Zero)
                    continue;
                queue.PausedUntil = time.GetUtcNow() + gap;
                break;
            }
            results.Add((task, queue.Postpone(task, answer.Wait, time.GetUtcNow(), settings.Hooks), answer));
            log.LogWarning(
                "Webhook {Webhook} at {Host} did not accept {Event} ({Failures} failures in a row): {Reason}",
                queue.Webhook.Id,
                queue.Webhook.Host,
                task.Event,
                queue.Failures,
                answer.Note
            );
            break;
        }
        if (results.Count == 0)
            return;
        await deliveries.RecordAsync(queue.Webhook, results);
        if (settings.Hooks.MaxFailures == 0 || queue.Failures < settings.Hooks.MaxFailures)
            return;
        await editor.DisableAsync(queue.Webhook);
        log.LogWarning(
            "Webhook {Webhook} at {Host} failed {Failures} times in a row and was disabled.",
            queue.Webhook.Id,
            queue.Webhook.Host,
            queue.Failures
        );
    }
}
