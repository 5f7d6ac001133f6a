using System.Text;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Pages;

/// <summary>Makes the slug for a form in which it was left empty.</summary>
internal static partial class TitleSlug
{
    private const int MaxLength = 64;

    /// <summary>Empty if the title has no Latin letter and no digit.</summary>
    public static string Of(string title)
    {
        var slug = NotInSlug().Replace(string.Concat(title.EnumerateRunes().Select(Folded)), "-").Trim('-');
        return slug[..Math.Min(slug.Length, MaxLength)].TrimEnd('-');
    }

    private static string Folded(Rune rune) => FoldedLetters.IsAccent(rune) ? "" : FoldedLetters.Of(rune, out var lower) ?? $"{lower}";

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex NotInSlug();
}
