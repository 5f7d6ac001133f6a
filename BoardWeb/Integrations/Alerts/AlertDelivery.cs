using System.Collections.Concurrent;
using System.Data.Common;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>Sends the latest alert of each <see cref="Severity"/> to each receiver until it is accepted. A newer alert replaces it, because
/// each lists all findings that last. It works while the database server does not.</summary>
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

    /// <summary>An alert that has not arrived is never given up. Further attempts are so many delays apart.</summary>
    private const int SlowPause = 10;

    private readonly ConcurrentDictionary<string, Sending> _waiting = [];

    /// <summary>An alert was tried, and has not arrived. Thread-safe.</summary>
    public bool IsStuck => _waiting.Values.Any(sending => sending is { Attempts: > 0, HasArrived: false });

    /// <summary>No alert of this severity is still on its way to its first reader.</summary>
    public bool HasArrived(string severity) => _waiting.GetValueOrDefault(severity) is not { HasArrived: false };

    /// <summary>Makes this an alert that <see cref="SendDueAsync"/> sends.</summary>
    public void Begin(Alert alert)
    {
        var severity = alert.IsWarning ? Severity.Warning : Severity.Problem;
        if (alert.IsWarning && _waiting.GetValueOrDefault(severity) is { HasArrived: false } unread)
            alert = alert.Including(unread.Alert);
        var subject = alert.Subject(settings.Cluster);
        log.LogInformation("Sending an alert: {Subject}", subject);
        _waiting[severity] = new(alert, ids.Next(), time.GetUtcNow());
    }

    /// <summary>Makes an attempt for all receivers that lack an alert, if one is due. For each alert, it takes at most 30 s, or the timeout
    /// of webhooks.</summary>
    public async Task SendDueAsync(CancellationToken cancel)
    {
        foreach (var (severity, sending) in _waiting.ToArray())
        {
            var pause = settings.AlertAfterSeconds * (sending.Attempts < MaxAttempts ? 1 : SlowPause);
            if (sending.Attempts > 0 && time.GetElapsedTime(sending.TriedAt).TotalSeconds < pause)
                continue;
            if (await TryAsync(sending, cancel))
                _waiting.TryRemove(severity, out _);
        }
    }

    /// <summary>Drops the waiting alerts.</summary>
    public void Clear() => _waiting.Clear();

    /// <returns>True if no attempt follows.</returns>
    private async Task<bool> TryAsync(Sending sending, CancellationToken cancel)
    {
        var (people, programs) = (receivers.Administrators, receivers.WebhooksOf(sending.Alert.Event));
        var mailing = Task.WhenAll(people.Where(to => !sending.Reached.ContainsKey(to)).Select(to => MailAsync(sending, to, cancel)));
        var posting = Task.WhenAll(programs.Where(to => !sending.Reached.ContainsKey(to.Id)).Select(to => PostAsync(sending, to, cancel)));
        var mustRepeat = (await Task.WhenAll(mailing, posting)).Any(results => results.Contains(true));
        // A webhook does not show that a person has got it, so it counts only if nobody gets emails.
        object[] deciding = people.Count > 0 ? [.. people] : [.. programs.Select(hook => hook.Id)];
        sending.HasArrived |= deciding.Length == 0 || Array.Exists(deciding, sending.Reached.ContainsKey);
        sending.TriedAt = time.GetTimestamp();
        sending.Attempts++;
        return sending.HasArrived && (!mustRepeat || sending.Attempts >= MaxAttempts);
    }

    /// <returns>True if another attempt can succeed.</returns>
    private async Task<bool> MailAsync(Sending sending, Administrator to, CancellationToken cancel)
    {
        var (subject, text) = (sending.Alert.Subject(settings.Cluster), sending.Alert.Text(settings.Name, settings.MailLinksBegin()));
        using var message = await composer.MakeAsync(new(subject, "") { Report = text }, to.Name, to.Address);
        var outcome = await mails.SendAsync(message, MailKind.Alert, null, cancel);
        if (outcome is MailOutcome.Sent or MailOutcome.InDoubt)
            sending.Reached[to] = true;
        return outcome is MailOutcome.NotSent or MailOutcome.Deferred;
    }

    /// <inheritdoc cref="MailAsync"/>
    private async Task<bool> PostAsync(Sending sending, Webhook hook, CancellationToken cancel)
    {
        var (alert, board) = (sending.Alert, settings.MailLinksBegin());
        var message = new ChatMessage(settings.Name, alert.Subject(settings.Cluster), $"{board}/ops", alert.Problems());
        var body = new WebhookPayload(alert.Event, sending.At, alert.Data(settings.Name, board), message);
        var answer = await hooks.SendAsync(hook, sending.Id, body, cancel);
        if (answer.IsAccepted)
            sending.Reached[hook.Id] = true;
        else
            log.LogWarning("Webhook {Webhook} at {Host} did not accept an alert: {Reason}", hook.Id, hook.Host, answer.Note);
        // The slow attempts can go on for years, and would each add a row.
        if (answer.IsAccepted || sending.Attempts < MaxAttempts)
            await RecordAsync(sending, hook, answer);
        return !answer.IsAccepted;
    }

    private async Task RecordAsync(Sending sending, Webhook hook, WebhookResponse answer)
    {
        var failure = sending.HasArrived && sending.Attempts + 1 >= MaxAttempts ? WebhookOutcome.GivenUp : WebhookOutcome.Failed;
        var attempts = Math.Min(sending.Attempts, ushort.MaxValue - 1);
        var task = new WebhookTask(sending.Id, sending.Id, 0, sending.Alert.Event, attempts, null, time.GetUtcNow());
        try
        {
            await hooks.RecordAsync(hook, [(task, answer.IsAccepted ? WebhookOutcome.Delivered : failure, answer)]);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or TimeoutException)
        {
            // The row is only for the list of deliveries.
        }
    }

    private sealed record Sending(Alert Alert, Guid Id, DateTimeOffset At)
    {
        /// <summary>The administrators, and the ids of the webhooks, that have accepted it.</summary>
        public ConcurrentDictionary<object, bool> Reached { get; } = [];

        public bool HasArrived { get; set; }

        public int Attempts { get; set; }

        public long TriedAt { get; set; }
    }
}
