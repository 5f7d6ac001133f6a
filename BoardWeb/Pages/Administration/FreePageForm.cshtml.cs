using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Writes or changes a page. It takes large requests, so that a text that is too long comes back.</summary>
[Needs(nameof(Right.ChangeAppearance))]
[TakesFiles]
public sealed class FreePageFormModel(AppearanceEditing editing, AppearanceTexts texts) : BoardPage
{
    /// <summary>The pages that most boards need.</summary>
    public static IEnumerable<(string Slug, string Title, string Hint)> Offers =>
        [
            (FreePage.Imprint, T["FreePage.Imprint"], T["FreePage.ImprintHint"]),
            (FreePage.Privacy, T["FreePage.Privacy"], T["FreePage.PrivacyHint"]),
            (FreePage.Terms, T["Terms.Title"], T["Terms.Unwritten"]),
        ];

    /// <summary>The slug of the page that the form changes; null for a new page.</summary>
    [BindProperty]
    public string? Replaces { get; set; }

    [BindProperty]
    public string? Title { get; set; }

    [BindProperty]
    public string? Slug { get; set; }

    [BindProperty]
    public string? Body { get; set; }

    [BindProperty]
    public PageReaders Readers { get; set; } = PageReaders.Board;

    [BindProperty]
    public bool InFooter { get; set; }

    /// <summary>The id of the text that the form overwrites; null for a new page.</summary>
    public Guid? Version { get; private set; }

    public static string Words(PageReaders readers) =>
        readers switch
        {
            PageReaders.Everybody => T["FreePage.Everybody"],
            PageReaders.Board => T["FreePage.Board"],
            _ => T["FreePage.Members"],
        };

    /// <param name="of">The slug of a page or of an offer.</param>
    public async Task OnGetAsync(string? of, CancellationToken cancel)
    {
        InFooter = true;
        if ((await editing.CurrentAsync(cancel)).PageAt(of) is { } found)
        {
            Replaces = Slug = found.Slug;
            Version = found.Text;
            Title = found.Title;
            Readers = found.Readers;
            InFooter = found.IsInFooter;
            Body = await texts.FindAsync(found.Text, cancel);
        }
        else if (Offers.FirstOrDefault(offer => offer.Slug == of).Title is { } title)
        {
            Slug = of;
            Title = title;
            Readers = PageReaders.Everybody;
        }
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var replaced = (await editing.CurrentAsync(cancel)).PageAt(Replaces);
        var saved = replaced is null ? null : await texts.FindAsync(replaced.Text, cancel);
        Body = TypedNumbers.Keep(Body, saved);
        Version = replaced?.Text;
        // A form that is sent twice finds its own text.
        if (replaced is not null && IsOutdated($"{Version}") && saved != Body?.ReplaceLineEndings("\n").TrimEnd())
            return Refused(new Refusal(StatusCodes.Status409Conflict, [(nameof(Body), T["FreePage.Changed", replaced.Address])]));
        if (!ModelState.IsValid)
            return FormWithErrors();
        var title = Title?.Trim() ?? "";
        var slug = string.IsNullOrWhiteSpace(Slug)
            ? TitleSlug.Of(title)
            : Slug.Trim().ToLowerInvariant().Replace(FreePage.Folder, "", StringComparison.Ordinal).Trim('/');
        var wanted = new FreePage(slug, title, Readers, InFooter, Guid.Empty);
        return Written(wanted.Address, await editing.SetPageAsync(User, wanted, Body, Replaces, AllowMoreReaders, cancel));
    }
}
