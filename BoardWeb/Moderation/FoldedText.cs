using System.Globalization;
using System.Text;

namespace Connect.BoardWeb.Moderation;

/// <summary>
/// Normalizes a text for comparison with the word list: its words in lower case, each between single spaces. It ignores accents, invisible
/// characters, and variants of letters such as full-width or styled ones. All other characters separate words. In scripts without spaces
/// between words, each letter is a word, so that listed words are found anywhere.
/// </summary>
public static class FoldedText
{
    /// <summary>
    /// Letters without accents, from U+00C0 and from U+1E00 on. The board runs without ICU, so .NET cannot decompose them.
    /// </summary>
    private const string Latin =
            "AAAAAAÆCEEEEIIIIÐNOOOOO×ØUUUUYÞßaaaaaaæceeeeiiiiðnooooo÷øuuuuyþy"
            + "AaAaAaCcCcCcCcDdĐđEeEeEeEeEeGgGgGgGgHhĦħIiIiIiIiIıĲĳJjKkĸLlLlLlĿ"
            + "ŀŁłNnNnNnŉŊŋOoOoOoŒœRrRrRrSsSsSsSsTtTtŦŧUuUuUuUuUuUuWwYyYZzZzZzs"
            + "ƀƁƂƃƄƅƆƇƈƉƊƋƌƍƎƏƐƑƒƓƔƕƖƗƘƙƚƛƜƝƞƟOoƢƣƤƥƦƧƨƩƪƫƬƭƮUuƱƲƳƴƵƶƷƸƹƺƻƼƽƾƿ"
            + "ǀǁǂǃǄǅǆǇǈǉǊǋǌAaIiOoUuUuUuUuUuǝAaAaÆæǤǥGgKkOoOoƷʒjǱǲǳGgǶǷNnAaÆæØø"
            + "AaAaEeEeIiIiOoOoRrRrUuUuSsTtȜȝHhȠȡȢȣȤȥAaEeOoOoOoOoYyȴȵȶȷȸȹȺȻȼȽȾȿ"
            + "ɀɁɂɃɄɅɆɇɈɉɊɋɌɍɎɏ",
        MoreLatin =
            "AaBbBbBbCcDdDdDdDdDdEeEeEeEeEeFfGgHhHhHhHhHhIiIiKkKkKkLlLlLlLlMm"
            + "MmMmNnNnNnNnOoOoOoOoPpPpRrRrRrRrSsSsSsSsSsTtTtTtTtUuUuUuUuUuVvVv"
            + "WwWwWwWwWwXxXxYyZzZzZzhtwyẚsẜẝẞẟAaAaAaAaAaAaAaAaAaAaAaAaEeEeEeEe"
            + "EeEeEeEeIiIiOoOoOoOoOoOoOoOoOoOoOoOoUuUuUuUuUuUuUuYyYyYyYyỺỻỼỽỾỿ";

    /// <summary>The normalized text; a single space if it has no words.</summary>
    public static string Of(string text) => Fold(text, keepsSigns: false);

    /// <summary>As <see cref="Of"/>, with the signs that can be part of a word where they stand: symbols, <c>@#%&amp;*</c>, and <c>.</c> or
    /// <c>!</c> before a letter. Backslashes are left out, because Markdown puts them before signs.</summary>
    public static string WithSigns(string text) => Fold(text.Replace("\\", "", StringComparison.Ordinal), keepsSigns: true);

    private static string Fold(string text, bool keepsSigns)
    {
        var folded = new StringBuilder(" ", text.Length + 2);
        char? mark = null;
        foreach (var written in text.EnumerateRunes())
        {
            var rune = Simplify(written);
            if (
                Rune.GetUnicodeCategory(rune) == UnicodeCategory.Format
                || rune.Value is (>= 0x0300 and <= 0x036F) or (>= 0x20D0 and <= 0x20FF) or (>= 0xFE00 and <= 0xFE0F)
            )
                continue;
            if (mark is { } before && IsPartOfWord(rune))
                folded.Append(before);
            else if (mark is not null)
                Space(folded);
            mark = keepsSigns && rune.Value is ('.' or '!') ? (char)rune.Value : null;
            if (mark is not null)
                continue;
            if (!IsPartOfWord(rune) && !(keepsSigns && IsSign(rune)))
            {
                Space(folded);
                continue;
            }
            if (IsOwnWord(rune))
                Space(folded);
            // Convert to upper case first, because some letters have two lower-case forms.
            folded.Append(Rune.ToLowerInvariant(Rune.ToUpperInvariant(rune)));
            if (IsOwnWord(rune))
                Space(folded);
        }
        Space(folded);
        return folded.ToString();
    }

    /// <summary>The basic form of a letter or digit: without accents, full width, circles or mathematical styles.</summary>
    private static Rune Simplify(Rune rune) =>
        rune.Value switch
        {
            >= 0x00C0 and <= 0x024F => new(Latin[rune.Value - 0x00C0]),
            >= 0x1E00 and <= 0x1EFF => new(MoreLatin[rune.Value - 0x1E00]),
            >= 0x24B6 and <= 0x24E9 => Letter(rune.Value - 0x24B6),
            >= 0xFF01 and <= 0xFF5E => new(rune.Value - 0xFF01 + '!'),
            >= 0x1D400 and <= 0x1D6A3 => Letter((rune.Value - 0x1D400) % 52),
            >= 0x1D7CE and <= 0x1D7FF => new('0' + ((rune.Value - 0x1D7CE) % 10)),
            _ => rune,
        };

    /// <param name="place">The index in A to Z, a to z.</param>
    private static Rune Letter(int place) => new(place < 26 ? 'A' + place : 'a' + place - 26);

    private static void Space(StringBuilder folded)
    {
        if (folded[^1] != ' ')
            folded.Append(' ');
    }

    private static bool IsPartOfWord(Rune rune) =>
        Rune.IsLetterOrDigit(rune)
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    private static bool IsSign(Rune rune) => Rune.IsSymbol(rune) || rune.Value is '@' or '#' or '%' or '&' or '*';

    /// <summary>Scripts without spaces between words: Thai, Lao, Burmese, Khmer, Kana and Han.</summary>
    private static bool IsOwnWord(Rune rune) =>
        rune.Value
            is (>= 0x0E00 and <= 0x0EFF)
                or (>= 0x1000 and <= 0x109F)
                or (>= 0x1780 and <= 0x17FF)
                or (>= 0x3040 and <= 0x30FF)
                or (>= 0x3400 and <= 0x4DBF)
                or (>= 0x4E00 and <= 0x9FFF)
                or (>= 0x20000 and <= 0x3FFFF);
}
