using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Pages;

/// <summary>Makes the slug for a form in which it was left empty.</summary>
internal static partial class TitleSlug
{
    private const int MaxLength = 64;

    /// <summary>The digits of a hash that tell titles with the same Latin letters apart.</summary>
    private const int MarkLength = 6;

    /// <summary>Its Latin letters and digits. A title without any gets <see cref="Marked"/>.</summary>
    public static string Of(string title) => Latin(title, MaxLength) is { Length: > 0 } slug ? slug : Marked(title);

    /// <summary>Differs for "C++" and "C#". The same title gives the same slug, so a form that is sent twice creates one thing.</summary>
    public static string Marked(string title)
    {
        var mark = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(title)))[..MarkLength];
        return $"{Latin(title, MaxLength - MarkLength - 1)}-{mark}".TrimStart('-');
    }

    private static string Latin(string title, int max)
    {
        var slug = NotInSlug().Replace(string.Concat(title.EnumerateRunes().Select(Folded)), "-").Trim('-');
        return slug[..Math.Min(slug.Length, max)].TrimEnd('-');
    }

    private static string Folded(Rune rune) => FoldedLetters.IsAccent(rune) ? "" : FoldedLetters.Of(rune, out var lower) ?? $"{lower}";

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex NotInSlug();
}
