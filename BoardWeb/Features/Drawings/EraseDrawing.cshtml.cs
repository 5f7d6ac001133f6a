using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Receives the form below a drawing.</summary>
public sealed class EraseDrawingModel(DrawingErasure erasure) : BoardPage
{
    public IActionResult OnGet(Guid id) => LocalRedirect($"/t/{id}");

    public async Task<IActionResult> OnPostAsync(Guid id, string? reason, CancellationToken cancel)
    {
        var (result, _, refusal) = await erasure.EraseAsync(User, id, reason, cancel);
        return refusal is null ? Written($"/t/{id}", result!) : ErrorPage(refusal);
    }
}
