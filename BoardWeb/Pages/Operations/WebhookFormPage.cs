using Connect.BoardWeb.Integrations.Webhooks;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Operations;

/// <summary>The fields that the pages for a new and for an existing webhook share.</summary>
public abstract class WebhookFormPage(WebhookLimits limits) : BoardPage
{
    /// <summary>A new secret, which is shown once.</summary>
    public string? Secret { get; protected set; }

    [BindProperty]
    public string? Address { get; set; }

    [BindProperty]
    public List<string> Events { get; set; } = [];

    [BindProperty]
    public string? Format { get; set; }

    [BindProperty]
    public List<string> Channels { get; set; } = [];

    [BindProperty]
    public string? Tags { get; set; }

    protected WebhookRequest Entered => new(Address ?? "", Events, Format, Channels, [Tags]);

    public async Task<string> SummaryAsync(WebhookOptions options)
    {
        var (channels, tags) = await limits.NamesAsync(options, HttpContext.RequestAborted);
        string[] parts =
        [
            options.IsForChat ? WebhookFormat.TitleOf(options.Format) : "",
            string.Join(", ", options.Events),
            string.Join(", ", channels.Select(slug => $"/c/{slug}")),
            string.Join(", ", tags.Select(tag => $"#{tag}")),
        ];
        return string.Join(" · ", parts.Where(part => part.Length > 0));
    }

    protected async Task<IActionResult> ShowAsync(string? url, WebhookOptions options)
    {
        ModelState.Clear();
        (Channels, var tags) = await limits.NamesAsync(options, HttpContext.RequestAborted);
        Address = url;
        Events = [.. options.Events];
        Format = options.Format;
        Tags = string.Join(", ", tags);
        return Page();
    }
}
