using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Pages.Frame;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The list of the pages that administrators wrote.</summary>
[Needs(nameof(Right.ChangeAppearance))]
public sealed class FreePagesModel(AppearanceEditing editing) : BoardPage
{
    public Appearance Look { get; private set; } = Appearance.Default;

    public async Task<IActionResult> OnPostDeleteAsync(string? slug, CancellationToken cancel)
    {
        var found = Look.PageAt(slug);
        if (found is not null && AskUnlessConfirmed(QuestionOf(found)) is { } question)
            return question;
        return Written("/admin/pages", await editing.DeletePageAsync(User, found, cancel));
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Look = await editing.CurrentAsync(cancel);
        return true;
    }

    private static Question QuestionOf(FreePage page) =>
        new(T["FreePage.DeleteTitle", page.Title], T["FreePage.DeleteEffect", page.Address], T["FreePage.Delete"])
        {
            Version = $"{page.Text}",
        };
}
