using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The languages of the board: the default one, and adding one from a PO file.</summary>
[Needs(nameof(Right.ChangeSettings))]
[TakesFiles]
public sealed class LanguagesModel(BoardLanguages languages, BoardSettingsReader settings, DecisionWriter decisions, TextChanges changes)
    : LanguageAdminPage
{
    public IBoardLanguages Offered => languages;

    /// <summary>Null if the settings of each node decide.</summary>
    public string? ChosenDefault => languages.Named(settings.Current.DefaultLanguage)?.Tag;

    [BindProperty]
    public string? DefaultLanguage { get; set; }

    [BindProperty]
    public IFormFile? Upload { get; set; }

    /// <summary>The language of the file; null for the one that it names.</summary>
    [BindProperty]
    public string? Code { get; set; }

    public IReadOnlyList<string> Faults { get; private set; } = [];

    public IActionResult OnGet() => Page();

    public IActionResult OnGetTemplate() => File(PoWriter.Write(null), PoWriter.ContentType, "connect.pot");

    public async Task<IActionResult> OnPostDefaultAsync(CancellationToken cancel)
    {
        var tag = languages.Named(DefaultLanguage)?.Tag;
        if (tag is null && !string.IsNullOrEmpty(DefaultLanguage))
            AddError(nameof(DefaultLanguage), T["LanguageUnknown"]);
        if (!ModelState.IsValid)
            return FormWithErrors();
        var before = settings.Current.DefaultLanguage ?? "";
        var change = DecisionWriter.Text(BoardSettings.Subject, DecisionProperty.BoardLanguage, before, tag ?? "");
        var result = await decisions.DecideAsync(User, null, change);
        await settings.ReadAsync(cancel);
        return Written(AddressOf(), result);
    }

    public async Task<IActionResult> OnPostUploadAsync(CancellationToken cancel)
    {
        var tag = LanguageTag.Of(Code);
        if (tag is null && !string.IsNullOrWhiteSpace(Code))
            return Refuse(T["Po.NoLanguage"]);
        if (Upload is not { Length: > 0 and <= PoUpload.MaxBytes })
            return Refuse(T["Po.NoFile", PoUpload.MaxBytes >> 20]);
        using var file = new MemoryStream();
        await Upload.CopyToAsync(file, cancel);
        var upload = PoUpload.Read(file.ToArray(), Upload.FileName, tag, languages.All);
        if (upload.Faults.Count > 0)
            return Refuse([.. upload.Faults]);
        if (languages.Named(upload.Tag) is null && languages.All.Count >= BoardLanguages.MaxLanguages)
            return Refuse(T["Po.TooMany", BoardLanguages.MaxLanguages]);
        var address = AddressOf(upload.Tag, (nameof(LanguageTextsModel.LeftOut), upload.LeftOut > 0 ? $"{upload.LeftOut}" : null));
        return Written(address, await changes.UploadAsync(User, upload), Confirmation.TextsSaved);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        await settings.ReadAsync(cancel);
        return true;
    }

    private PageResult Refuse(params string[] faults)
    {
        Faults = faults;
        return FormWithErrors();
    }
}
