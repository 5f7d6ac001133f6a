using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The own CSS and its earlier versions. It takes large requests, so that a text that is too long comes back.</summary>
[Needs(nameof(Right.ChangeAppearance))]
[TakesFiles]
public sealed class OwnCssModel(AppearanceEditing editing, AppearanceTexts texts) : BoardPage
{
    private const string Here = "/admin/appearance/css";

    [BindProperty]
    public string? Css { get; set; }

    /// <summary>The version that pages have; null if the CSS is off.</summary>
    public Guid? Used { get; private set; }

    public List<(Guid Text, Decision Saved)> Versions { get; private set; } = [];

    /// <param name="version">An earlier version to put into the form.</param>
    public async Task OnGetAsync(Guid? version, CancellationToken cancel)
    {
        if ((Versions.Exists(known => known.Text == version) ? version : Used) is { } shown)
            Css = await texts.FindAsync(shown, cancel);
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel) => Written(Here, await editing.SetCssAsync(User, Css, cancel));

    public async Task<IActionResult> OnPostUseAsync(Guid? version, CancellationToken cancel) =>
        WrittenOrErrorPage(Here, await editing.UseCssAsync(User, version, cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Used = (await editing.CurrentAsync(cancel)).Css;
        Versions = await editing.CssVersionsAsync(cancel);
        return true;
    }
}
