using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Moderation;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The texts of one language: search, change, put back and download them, or remove them all.</summary>
[Needs(nameof(Right.ChangeAppearance))]
public sealed class LanguageTextsModel(BoardLanguages languages, BoardSettingsReader settings, TextChanges changes) : LanguageAdminPage
{
    /// <summary>The values of <see cref="Show"/>.</summary>
    public const string Own = "own",
        Others = "others";

    public const int PageSize = 40;

    /// <summary>So many numbers explain a plural form.</summary>
    private const int Examples = 4;

    private OriginalText? _refused;

    public Wording Edited { get; private set; } = Language.English;

    /// <summary>The release does not have the language.</summary>
    public bool IsAdded => Language.Named(Edited.Tag) is null;

    [FromQuery]
    public string? Q { get; set; }

    [FromQuery]
    public string? Show { get; set; }

    /// <summary>The number of found texts on earlier pages.</summary>
    [FromQuery]
    public int From { get; set; }

    /// <inheritdoc cref="PoUpload.LeftOut"/>
    [FromQuery]
    public int LeftOut { get; set; }

    /// <summary>Why the text of the form was refused.</summary>
    public string? Fault { get; private set; }

    /// <summary>The texts that fit the search, on all pages. Those that equal it come first.</summary>
    public IReadOnlyList<OriginalText> Found =>
        field ??= [.. OriginalText.All.Where(Fits).OrderByDescending(text => Edited.Shown(text).Contains(Q?.Trim() ?? ""))];

    /// <summary>The texts of this page. A refused one is among them, so that nothing typed is lost.</summary>
    public IEnumerable<OriginalText> Listed =>
        Found.Skip(From).Take(PageSize).Concat(_refused is null ? [] : [_refused]).Distinct().OrderByDescending(IsRefused);

    /// <summary>The address of this list from one of its texts on.</summary>
    public string AddressFrom(int from) => AddressOf(Edited.Tag, ("q", Q), ("show", Show), ("from", from > 0 ? $"{from}" : null));

    public bool IsRefused(OriginalText text) => text == _refused;

    /// <summary>A stored text that is not used, because the English one or the plural rule has changed.</summary>
    public bool IsOutdated(OriginalText text) => Edited.Stored.ContainsKey(text.Key) && !Edited.HasOwn(text);

    /// <summary>What the fields of a text contain, one for each form.</summary>
    public IEnumerable<string> FieldsOf(OriginalText text)
    {
        if (IsRefused(text))
            return Typed(text);
        var stored = IsOutdated(text) ? Edited.Stored[text.Key].Split(Wording.FormSeparator) : [];
        return Edited.Translated(text).Select((form, index) => stored.ElementAtOrDefault(index) ?? form);
    }

    public string LabelOf(OriginalText text, int form)
    {
        if (text.Plural is null)
            return T["Wording.Text"];
        var numbers = Edited.Rule.NumbersOf(form).Take(Examples + 1).Select((number, index) => index < Examples ? $"{number}" : "…");
        return string.Join(", ", numbers) is { Length: > 0 } list ? T["Wording.TextFor", list] : T["Wording.TextForOthers"];
    }

    public IActionResult OnGet() => Page();

    public IActionResult OnGetDownload() => File(PoWriter.Write(Edited), PoWriter.ContentType, $"{Edited.Tag.Replace('-', '_')}.po");

    /// <param name="back">Puts the text back, as empty fields do.</param>
    public async Task<IActionResult> OnPostChangeAsync(string? key, bool back)
    {
        if (OriginalText.Named(key) is not { } text)
            return NotFound();
        var result = back ? new CheckedText("") : TextRules.Check(text, Typed(text), Edited.Rule);
        if (result.Fault is null)
            return Written(AddressFrom(From), await changes.ChangeAsync(User, Edited.Tag, text, result.Body), Confirmation.TextsSaved);
        (_refused, Fault) = (text, result.Fault);
        return FormWithErrors();
    }

    public async Task<IActionResult> OnPostRemoveAsync()
    {
        if (IsConfirmed)
            return Written(AddressOf(), await changes.RemoveAsync(User, Edited.Tag));
        return IsAdded
            ? Ask(new(T["Wording.Remove"], T["Wording.RemoveEffect", Edited.Title], T["Wording.Remove"]))
            : Ask(new(T["Wording.RestoreAll"], T["Wording.RestoreAllEffect", Edited.Title], T["Wording.RestoreAll"]));
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        await settings.ReadAsync(cancel);
        if (languages.Named(LanguageTag.Of(Route("tag"))) is not { } language)
            return false;
        Edited = language;
        From = Math.Clamp(From, 0, OriginalText.All.Count);
        return true;
    }

    private string[] Typed(OriginalText text) =>
        [
            .. Enumerable
                .Range(0, text.Plural is null ? 1 : Edited.Rule.Count)
                .Select(form => Request.HasFormContentType ? Request.Form[$"Text{form}"].ToString() : ""),
        ];

    /// <summary>Each word of the search must occur, because a page shows values and links where a text has placeholders and tags.</summary>
    private bool Fits(OriginalText text)
    {
        if ((Show == Own && !Edited.Stored.ContainsKey(text.Key)) || (Show == Others && Edited.HasOwn(text)))
            return false;
        var original = LanguageChoice.OriginalOf(Edited);
        string[] forms = [text.Key, text.English, text.Plural ?? "", .. Edited.Shown(text), .. original.Shown(text)];
        return Array.TrueForAll((Q ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries), word =>
            Array.Exists(forms, form => form.Contains(word, StringComparison.OrdinalIgnoreCase))
        );
    }
}
