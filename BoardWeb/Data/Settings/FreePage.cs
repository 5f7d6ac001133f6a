using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>Who can read a <see cref="FreePage"/>. Each value includes the people of the later ones. The names are stored.</summary>
public enum PageReaders
{
    /// <summary>Also the guests of a board for members only.</summary>
    Everybody,

    /// <summary>All who can read the board.</summary>
    Board,
    Members,
}

/// <summary>A page that an administrator wrote. Each is a property of the board, so two sides of a partition never give an address to two
/// pages.</summary>
/// <param name="Text">The id of its Markdown in <see cref="AppearanceTexts"/>.</param>
public sealed record FreePage(string Slug, string Title, PageReaders Readers, bool IsInFooter, Guid Text)
{
    public const string Prefix = AppearanceKinds.OfPages,
        Folder = "/pages/";

    /// <summary>The slugs of the pages that are offered.</summary>
    public const string Imprint = "imprint",
        Privacy = "privacy",
        Terms = "terms";

    public const int MaxTitle = 80;

    private const string Footer = "footer",
        Unlisted = "unlisted";

    public string Address => Folder + Slug;

    public string Property => Appearance.PropertyOf(Prefix, Slug);

    public string Value => $"{Text:N} {Readers} {(IsInFooter ? Footer : Unlisted)} {Slug} {Title}";

    /// <summary>Null unless the decision sets a valid page.</summary>
    public static FreePage? Of(Decision decision) =>
        decision.Value.Split(' ', 5) is [var id, var who, var place, { Length: > 0 } slug, { Length: > 0 } title]
        && Guid.TryParse(id, out var text)
        && Enum.TryParse<PageReaders>(who, out var readers)
        && Enum.IsDefined(readers)
        && slug.All(c => char.IsAsciiLetterOrDigit(c) || c == '-')
        && Appearance.PropertyOf(Prefix, slug) == decision.Property
            ? new(slug, title, readers, place == Footer, text)
            : null;
}
