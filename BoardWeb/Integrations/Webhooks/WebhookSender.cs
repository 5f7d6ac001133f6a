using System.Globalization;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Metrics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>Sends events to webhooks and records the results.</summary>
public sealed class WebhookSender(
    BoardDatabase database,
    WriteBatcher writes,
    WebhookClient client,
    WebhookPayloads texts,
    WebhookLimits limits,
    IBoardLanguages languages,
    Uuid7 ids,
    BoardMetrics metrics
)
{
    /// <returns>Null if the event is not public, or not for this webhook. Each attempt decides that anew.</returns>
    public async Task<WebhookResponse?> SendAsync(Webhook hook, WebhookTask task, CancellationToken cancel) =>
        !IsStale(hook, task)
        && await ReadAsync(hook, task, cancel) is { } payload
        && await limits.AllowAsync(hook.Options, payload.Topic, cancel)
        && (!hook.Options.IsForChat || (payload.Message is not null && !await RepeatsTopicAsync(hook, task, payload.Topic, cancel)))
            ? await SendAsync(hook, task.Id, payload, cancel)
            : null;

    /// <summary>Sends a test event once, also to a webhook that is disabled.</summary>
    public async Task<WebhookDelivery> TestAsync(Webhook hook, CancellationToken cancel)
    {
        var id = ids.Next();
        var answer = await SendAsync(hook, id, texts.OfTest(id), cancel);
        var outcome = answer.IsAccepted ? WebhookOutcome.Delivered : WebhookOutcome.Failed;
        var result = await writes.WriteAsync(
            new(next => [new NewWebhookDelivery(next(), hook.Id, id, 0, WebhookEvent.Test, 1, outcome, answer.Status, answer.Note)])
        );
        return new(result.Ids[0], id, WebhookEvent.Test, 1, outcome, answer.Status, answer.Note, 0);
    }

    /// <param name="results">At least one; the outcome is one of <see cref="WebhookOutcome"/>.</param>
    public Task RecordAsync(Webhook hook, IReadOnlyList<(WebhookTask Task, string Outcome, WebhookResponse Answer)> results) =>
        writes.WriteAsync(
            new(next =>
                [
                    .. results.Select(r => new NewWebhookDelivery(
                        next(),
                        hook.Id,
                        r.Task.Id,
                        r.Task.Origin,
                        r.Task.Event,
                        r.Task.Attempts + 1,
                        r.Outcome,
                        r.Answer.Status,
                        r.Answer.Note
                    )),
                ]
            )
        );

    /// <summary>Sends a body once, and records nothing.</summary>
    public async Task<WebhookResponse> SendAsync(Webhook hook, Guid id, WebhookPayload payload, CancellationToken cancel)
    {
        var isAlert = WebhookEvent.OfAlerts.Contains(payload.Type);
        var answer = await client.SendAsync(hook, id, payload.In(hook.Options.Format), cancel, isAlert);
        (answer.IsAccepted ? metrics.HooksDelivered : metrics.HooksFailed).Inc();
        return answer;
    }

    /// <summary>After weeks without deliveries, a chat must not get all that it has missed.</summary>
    private static bool IsStale(Webhook hook, WebhookTask task) =>
        hook.Options.IsForChat && (task.First ?? task.Due) - Uuid7.TimeOf(task.Id) > WebhookRules.GiveUpAfter;

    /// <summary>Chats get the language of the board. The task keeps the language in which it began.</summary>
    private Task<WebhookPayload?> ReadAsync(Webhook hook, WebhookTask task, CancellationToken cancel) =>
        Language.RunIn(hook.Options.IsForChat ? languages.Fallback : CultureInfo.CurrentUICulture, () =>
            texts.OfAsync(task.Event, task.Id, task.Post, cancel)
        );

    /// <summary>A chat that gets new topics and new posts would show each first post twice.</summary>
    private async Task<bool> RepeatsTopicAsync(Webhook hook, WebhookTask task, Guid topic, CancellationToken cancel) =>
        task.Event == WebhookEvent.PostCreated
        && hook.Events.Contains(WebhookEvent.TopicCreated)
        && await database.ReadAsync(c => FirstPost.Of(c, topic), cancel) == task.Post;
}
