using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The logos and the color of the board.</summary>
[Needs(nameof(Right.ChangeAppearance))]
[TakesFiles]
public sealed class AppearanceModel(BoardSettingsReader settings, AppearanceEditing editing) : BoardPage
{
    private const string Here = "/admin/appearance";

    public BoardSettings Board => field ??= settings.Current;

    [BindProperty]
    public IFormFile? Logo { get; set; }

    [BindProperty]
    public IFormFile? Icon { get; set; }

    /// <summary>Whether the form of the request is for the dark logo; null if it is for none.</summary>
    public bool? RefusedLogo { get; private set; }

    public Task OnGetAsync(CancellationToken cancel) => settings.ReadAsync(cancel);

    public async Task<IActionResult> OnPostLogoAsync(bool dark, CancellationToken cancel)
    {
        RefusedLogo = dark;
        return Written(Here, await editing.SetLogoAsync(User, Logo, dark, cancel));
    }

    public async Task<IActionResult> OnPostRemoveAsync(bool dark, CancellationToken cancel) =>
        Written(Here, await editing.RemoveLogoAsync(User, dark, cancel));

    public async Task<IActionResult> OnPostIconAsync(bool removes, CancellationToken cancel) =>
        Written(Here, await (removes ? editing.RemoveIconAsync(User, cancel) : editing.SetIconAsync(User, Icon, cancel)));

    public async Task<IActionResult> OnPostNameAsync(bool showsName, CancellationToken cancel) =>
        Written(Here, await editing.ShowNameAsync(User, showsName, cancel));

    public async Task<IActionResult> OnPostAccentAsync(CancellationToken cancel) =>
        Written(Here, await editing.SetAccentAsync(User, ColorField.SentIn(Request), cancel));
}
