using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Integrations.Webhooks;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Operations;

/// <summary>The settings and deliveries of a webhook.</summary>
[Needs(nameof(Right.ChangeWebhooks))]
public sealed class WebhookModel(WebhookReader hooks, WebhookEditor editor, WebhookSender deliveries, WebhookLimits limits)
    : WebhookFormPage(limits)
{
    public Webhook Webhook { get; private set; } = null!;

    public IReadOnlyList<WebhookDelivery> Deliveries { get; private set; } = [];

    [BindProperty]
    public bool On { get; set; }

    public async Task<IActionResult> OnGetAsync(Guid id, CancellationToken cancel) =>
        await LoadAsync(id, cancel) ? await ShowAsync(Webhook.Url, Webhook.Options) : NotFound();

    public async Task<IActionResult> OnPostChangeAsync(Guid id, CancellationToken cancel) =>
        await LoadAsync(id, cancel) ? Written($"/hooks/{id}", await editor.ChangeAsync(Webhook, User, Entered, On, cancel)) : NotFound();

    public async Task<IActionResult> OnPostTestAsync(Guid id, CancellationToken cancel)
    {
        if (!await LoadAsync(id, cancel))
            return NotFound();
        await deliveries.TestAsync(Webhook, cancel);
        return LocalRedirect($"/hooks/{id}");
    }

    public async Task<IActionResult> OnPostRotateAsync(Guid id, CancellationToken cancel)
    {
        if (!await LoadAsync(id, cancel))
            return NotFound();
        (Secret, var result) = await editor.RotateAsync(Webhook, User);
        Remember(result);
        return await ShowAsync(Webhook.Url, Webhook.Options);
    }

    public async Task<IActionResult> OnPostDeleteAsync(Guid id, CancellationToken cancel) =>
        // the form can be sent twice
        await LoadAsync(id, cancel) ? Written("/hooks", await editor.DeleteAsync(Webhook, User)) : LocalRedirect("/hooks");

    private async Task<bool> LoadAsync(Guid id, CancellationToken cancel)
    {
        if (await hooks.FindAsync(id, cancel) is not { } hook)
            return false;
        (Webhook, Deliveries) = (hook, await hooks.DeliveriesAsync(id, null, WebhookReader.MaxShown, cancel));
        return true;
    }
}
