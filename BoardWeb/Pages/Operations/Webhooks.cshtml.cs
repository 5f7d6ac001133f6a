using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Integrations.Webhooks;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Operations;

/// <summary>Lists all webhooks and creates new ones.</summary>
[Needs(nameof(Right.ChangeWebhooks))]
public sealed class WebhooksModel(WebhookReader hooks, WebhookEditor editor) : BoardPage
{
    public IReadOnlyList<Webhook> All { get; private set; } = [];

    /// <summary>The secret of the new webhook.</summary>
    public string? Secret { get; private set; }

    [BindProperty]
    public string? Address { get; set; }

    [BindProperty]
    public List<string> Events { get; set; } = [];

    public static string Words(string name) => T["HookEvent." + name];

    public async Task OnGetAsync(CancellationToken cancel) => All = await hooks.AllAsync(cancel);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var (secret, outcome) = await editor.CreateAsync(User, Address ?? "", Events, cancel);
        All = await hooks.AllAsync(cancel);
        if (outcome.Result is not { } result)
            return Refused(outcome.Refusal!);
        Remember(result);
        ModelState.Clear();
        (Secret, Address, Events) = (secret, null, []);
        return Page();
    }
}
