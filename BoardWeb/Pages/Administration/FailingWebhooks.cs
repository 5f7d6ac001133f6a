using Connect.BoardWeb.Integrations.Webhooks;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Shows in the overview the first enabled webhook whose last delivery has failed.</summary>
internal sealed class FailingWebhooks(WebhookReader hooks) : IOpenWork
{
    public async Task<OpenItem?> FindAsync(CancellationToken cancel)
    {
        foreach (var hook in await hooks.EnabledAsync(cancel))
            if (await hooks.DeliveriesAsync(hook.Id, null, 1, cancel) is [{ Outcome: WebhookOutcome.Failed or WebhookOutcome.GivenUp }])
                return new(T["HookLastFailed", hook.Host], null, $"/hooks/{hook.Id}");
        return null;
    }
}
