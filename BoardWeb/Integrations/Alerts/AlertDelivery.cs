using System.Data.Common;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>Sends the latest alert to each receiver until it is accepted. A newer alert replaces it, because each lists all problems that
/// are not resolved. It works while the database server does not.</summary>
public sealed class AlertDelivery(
    AlertReceivers receivers,
    MailComposer composer,
    MailSender mails,
    WebhookSender hooks,
    NodeSettings settings,
    Uuid7 ids,
    TimeProvider time,
    ILogger<AlertDelivery> log
)
{
    /// <summary>Attempts for an alert, <see cref="NodeSettings.AlertAfterSeconds"/> apart: an hour by default.</summary>
    private const int MaxAttempts = 60;

    /// <summary>One for each receiver that lacks the alert. It returns true if it must be repeated.</summary>
    private List<Func<CancellationToken, Task<bool>>> _waiting = [];
    private int _attempt;
    private long _triedAt;

    /// <summary>Makes this the alert that <see cref="SendDueAsync"/> sends.</summary>
    public void Begin(Alert alert)
    {
        var (id, board, subject) = (ids.Next(), settings.MailLinksBegin(), alert.Subject(settings.Cluster));
        var text = alert.Text(settings.Name, board);
        var message = new ChatMessage(settings.Name, subject, $"{board}/ops", alert.Problems());
        var body = new WebhookPayload(WebhookEvent.RingHealth, time.GetUtcNow(), alert.Data(settings.Name, board), message);
        log.LogInformation("Sending an alert: {Subject}", subject);
        (_waiting, _attempt) = ([], 0);
        foreach (var administrator in receivers.Administrators)
            _waiting.Add(cancel => MailAsync(administrator, subject, text, cancel));
        foreach (var hook in receivers.Webhooks)
            _waiting.Add(cancel => PostAsync(hook.Id, id, body, cancel));
    }

    /// <summary>Makes an attempt for all receivers that lack the alert, if one is due. It takes at most 30 s, or the timeout of
    /// webhooks.</summary>
    public async Task SendDueAsync(CancellationToken cancel)
    {
        if (_waiting.Count == 0 || (_attempt > 0 && time.GetElapsedTime(_triedAt).TotalSeconds < settings.AlertAfterSeconds))
            return;
        var tried = _waiting;
        (_waiting, _attempt) = ([], _attempt + 1);
        var mustRepeat = await Task.WhenAll(tried.Select(send => send(cancel)));
        _triedAt = time.GetTimestamp();
        if (_attempt < MaxAttempts)
            _waiting = [.. tried.Where((_, i) => mustRepeat[i])];
    }

    private async Task<bool> MailAsync(Administrator to, string subject, string text, CancellationToken cancel)
    {
        if (!receivers.Administrators.Any(a => a.Address == to.Address))
            return false;
        using var message = await composer.MakeAsync(new(subject, "") { Report = text }, to.Name, to.Address);
        return await mails.SendAsync(message, MailKind.Alert, null, cancel) is MailOutcome.NotSent or MailOutcome.Deferred;
    }

    private async Task<bool> PostAsync(Guid webhook, Guid id, WebhookPayload body, CancellationToken cancel)
    {
        if (receivers.Webhooks.FirstOrDefault(h => h.Id == webhook) is not { } hook)
            return false;
        var answer = await hooks.SendAsync(hook, id, body, cancel);
        var failure = _attempt < MaxAttempts ? WebhookOutcome.Failed : WebhookOutcome.GivenUp;
        var task = new WebhookTask(id, id, 0, WebhookEvent.RingHealth, _attempt - 1, null, time.GetUtcNow());
        if (!answer.IsAccepted)
            log.LogWarning("Webhook {Webhook} at {Host} did not accept an alert: {Reason}", hook.Id, hook.Host, answer.Note);
        try
        {
            await hooks.RecordAsync(hook, [(task, answer.IsAccepted ? WebhookOutcome.Delivered : failure, answer)]);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or TimeoutException)
        {
            // The row is only for the list of deliveries.
        }
        return !answer.IsAccepted;
    }
}
