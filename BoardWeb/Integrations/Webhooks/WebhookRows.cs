using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>The new state of a webhook.</summary>
/// <param name="Webhook">The id of the webhook, which is that of its first row.</param>
/// <param name="Events">Separated by spaces.</param>
/// <param name="Secret">The encrypted secret.</param>
/// <param name="Before">The encrypted previous secret; empty if there is none.</param>
/// <param name="BeforeUntil">Until when the previous secret also signs, in milliseconds since 1970.</param>
/// <param name="State">One of <see cref="WebhookState"/>.</param>
/// <param name="Since">Only events with higher ids are sent.</param>
public sealed record NewWebhook(
    Guid Id,
    Guid Webhook,
    Guid Author,
    string Url,
    string Events,
    string Secret,
    string Before,
    long BeforeUntil,
    string State,
    Guid Since
) : NewRow(Id, CoreTables.Hook, [Webhook, Author, Url, Events, Secret, Before, BeforeUntil, State, Since]);

/// <param name="Origin">The server id of the row that caused the event; 0 for tests and reports, whose ids do not show the progress of an
/// origin.</param>
/// <param name="Outcome">One of <see cref="WebhookOutcome"/>.</param>
/// <param name="Status">The HTTP status; 0 without a response.</param>
public sealed record NewWebhookDelivery(
    Guid Id,
    Guid Webhook,
    Guid EventId,
    long Origin,
    string Event,
    int Attempt,
    string Outcome,
    int Status,
    string Note
) : NewRow(Id, CoreTables.HookDelivery, [Webhook, EventId, Origin, Event, Attempt, Outcome, Status, Note]);
