using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages.Front;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The colors, the front page and the logos of the board.</summary>
[Needs(nameof(Right.ChangeAppearance))]
[TakesFiles]
public sealed class AppearanceModel(
    BoardSettingsReader settings,
    AppearanceEditing editing,
    ThemeEditing theme,
    LogoStorage pictures,
    FrontViews views,
    IEnumerable<SideBox> boxes
) : BoardPage
{
    private const string Here = "/admin/appearance";

    public BoardSettings Board => field ??= settings.Current;

    [BindProperty]
    public IFormFile? Logo { get; set; }

    [BindProperty]
    public IFormFile? Icon { get; set; }

    /// <summary>Whether the form of the request is for the dark logo; null if it is for none.</summary>
    public bool? RefusedLogo { get; private set; }

    /// <summary>What the form and the preview show.</summary>
    public ThemeDraft Draft { get; private set; } = null!;

    public ThemeDraft Saved { get; private set; } = null!;

    public bool IsUnsaved { get; private set; }

    public void OnGet() { }

    /// <summary>A new picture is stored at once, because the preview needs its address. It gets readers only when the theme is saved.
    /// </summary>
    /// <param name="saves">False only shows the preview.</param>
    public async Task<IActionResult> OnPostLookAsync(IFormFile? banner, bool saves, CancellationToken cancel)
    {
        Draft = ThemeForm.SentIn(Request, views, boxes, Saved);
        IsUnsaved = true;
        if (banner is not null)
        {
            var stored = await pictures.StoreBannerAsync(User, banner, cancel);
            if (stored.Fault is { } fault)
                return Refused(Refusal.Invalid(nameof(ThemeDraft.Picture), fault));
            Draft = Draft with { Picture = stored.Picture };
        }
        if (!saves)
            return await theme.CheckAsync(User, Draft, cancel) is { } refusal ? Refused(refusal) : Page();
        var outcome = await theme.SaveAsync(User, Draft, cancel);
        return outcome.Result is { } result ? Written(Here, result, Confirmation.SettingsSaved) : Refused(outcome.Refusal!);
    }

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

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Draft = Saved = await theme.CurrentAsync(cancel);
        return true;
    }
}
