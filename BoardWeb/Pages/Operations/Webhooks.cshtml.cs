using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Integrations.Webhooks;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Operations;

/// <summary>Lists all webhooks and creates new ones.</summary>
[Needs(nameof(Right.ChangeWebhooks))]
public sealed class WebhooksModel(WebhookReader hooks, WebhookEditor editor, WebhookLimits limits) : WebhookFormPage(limits)
{
    public IReadOnlyList<Webhook> All { get; private set; } = [];

    public async Task OnGetAsync(CancellationToken cancel) => All = await hooks.AllAsync(cancel);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var (secret, outcome) = await editor.CreateAsync(User, Entered, cancel);
        All = await hooks.AllAsync(cancel);
        if (outcome.Result is not { } result)
            return Refused(outcome.Refusal!);
        Remember(result);
        Secret = Format is null or WebhookFormat.Json ? secret : null; // chat programs check no signature
        return await ShowAsync(null, WebhookOptions.None);
    }
}
