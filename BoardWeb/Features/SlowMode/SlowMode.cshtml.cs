using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.SlowMode;

/// <summary>Takes the form, which is among the settings of a topic.</summary>
public sealed class SlowModeModel(SlowModeWriter writer) : BoardPage
{
    public IActionResult OnGet(Guid id) => LocalRedirect($"/t/{id}");

    public async Task<IActionResult> OnPostAsync(Guid id, int? seconds, string? reason, CancellationToken cancel) =>
        WrittenOrErrorPage($"/t/{id}", await writer.SetAsync(User, id, seconds, reason, cancel));
}
