using System.Globalization;
using System.Text;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data;

/// <summary>
/// The rules for account names. A name uses one alphabet, so that nobody can imitate another name with similar letters. Names that look the
/// same in two alphabets have the same key.
/// </summary>
public static class AccountName
{
    public const int MaxLength = BoardLimits.MaxName;

    /// <summary>Computers type the first, and phones the second.</summary>
    private const char Apostrophe = '\'',
        CurlyApostrophe = '’';

    /// <summary>The error in a name, or null.</summary>
    public static string? Fault(string? name)
    {
        if (string.IsNullOrEmpty(name))
            return T["NameMissing"];
        if (name.Length > MaxLength)
            return T["NameTooLong", MaxLength];
        if (!char.IsLetterOrDigit(name[0]) || !CanEndWith(name[^1]))
            return T["NameEnds"];
        if (name.Contains("  ", StringComparison.Ordinal))
            return T["NameSpaces"];
        if (name.Contains(Apostrophe) && name.Contains(CurlyApostrophe))
            return T["NameCharacter", CurlyApostrophe];
        var alphabets = new HashSet<string>();
        var marks = new HashSet<Rune>(); // on the last letter
        foreach (var rune in name.EnumerateRunes())
        {
            // A repeated mark is drawn over the first one, so the names would look the same.
            if (!rune.IsBmp || !Scripts.IsMark((char)rune.Value))
                marks.Clear();
            else if (!marks.Add(rune))
                return T["NameCharacter", rune];
            if (rune.Value is Apostrophe or CurlyApostrophe)
                continue;
            if (rune.Value < 0x80)
            {
                if (Rune.IsLetter(rune))
                    alphabets.Add("Latin");
                else if (!Rune.IsDigit(rune) && rune.Value is not (' ' or '-' or '_' or '.'))
                    return T["NameCharacters"];
            }
            else if (AlphabetOf(rune) is { } alphabet)
            {
                alphabets.Add(alphabet);
            }
            else
            {
                return T[
                    "NameCharacter",
                    Rune.IsControl(rune) || Rune.GetUnicodeCategory(rune) == UnicodeCategory.Format
                        ? "U+" + rune.Value.ToString("X4")
                        : rune
                ];
            }
        }
        // Japanese is written with three scripts at once.
        if (alphabets.IsSubsetOf(["Han", "Kana"]))
            return null;
        return alphabets.Count > 1 ? T["NameAlphabets"] : null;
    }

    /// <summary>A letter, a digit, or a vowel sign on the last letter.</summary>
    public static bool CanEndWith(char c) => char.IsLetterOrDigit(c) || Scripts.IsMark(c);

    /// <inheritdoc cref="NameKeys.Of"/>
    public static string KeyOf(string name) => NameKeys.Of(name);

    public static bool IsApostrophe(char c) => c is Apostrophe or CurlyApostrophe;

    /// <summary>The key, and that of the same name with the other apostrophe. Keys are stored, so they keep theirs.</summary>
    public static IEnumerable<string> SpellingsOf(string key) =>
        new[] { key, key.Replace(Apostrophe, CurlyApostrophe), key.Replace(CurlyApostrophe, Apostrophe) }.Distinct();

    /// <summary>True if imports can have stored such a name without its key: it is invalid, or has an apostrophe. Mixed alphabets do not
    /// count, because keys of valid names mix them too.</summary>
    public static bool IsOnlyImported(string key) =>
        key.StartsWith('-')
        || key.EndsWith('-')
        || key.EnumerateRunes().Any(rune => rune.IsAscii ? !Rune.IsLetterOrDigit(rune) && rune.Value != '-' : AlphabetOf(rune) is null);

    /// <summary>Separates <c>name~ab12</c>. Imported names can contain tildes themselves.</summary>
    /// <returns>The suffix is null if there is none.</returns>
    public static (string Name, string? Suffix) Split(string named) =>
        named is [_, .., '~', _, _, _, _] && named[^4..].All(char.IsAsciiHexDigit)
            ? (named[..^5], named[^4..].ToLowerInvariant())
            : (named, null);

    /// <summary>
    /// How many characters at the start of a text can belong to one name. It ends where another alphabet begins, so that
    /// <c>annさん</c> names ann.
    /// </summary>
    public static int LengthAtStart(ReadOnlySpan<char> text)
    {
        string? alphabet = null;
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsAsciiDigit(text[i]) || text[i] is '-' or '_' or '.' || JoinsName(text, i))
                continue;
            var next = char.IsAsciiLetter(text[i]) ? "Latin" : AlphabetOf(char.IsSurrogate(text[i]) ? Rune.ReplacementChar : new(text[i]));
            if (next == "Kana")
                next = "Han";
            if (next is null || (alphabet is not null && next != alphabet))
                return i;
            alphabet = next;
        }
        return text.Length;
    }

    /// <summary>The displayed name, or a substitute if the account has not arrived.</summary>
    /// <param name="name">The result of <see cref="NameQueries.Shown"/>.</param>
    public static string DisplayName(string? name, Guid id) => name ?? $"~{Ids.SuffixOf(id)}";

    /// <summary>An apostrophe as in "O'Brien" or "d'arcy", and not as in "Ann's".</summary>
    private static bool JoinsName(ReadOnlySpan<char> text, int at) =>
        at > 0
        && IsApostrophe(text[at])
        && text[(at + 1)..] is [var first, var second, ..]
        && char.IsLetter(second)
        && char.IsLetter(first);

    /// <summary>
    /// The alphabet of a letter, or of a sign that names in Hindi and Thai need. Null for historic alphabets, accents without a letter,
    /// width variants and invisible characters.
    /// </summary>
    private static string? AlphabetOf(Rune rune) =>
        rune.Value switch
        {
            >= 0x0900 and <= 0x094D => "Devanagari",
            >= 0x0E01 and <= 0x0E3A or >= 0x0E40 and <= 0x0E4E => "Thai",
            _ when !Rune.IsLetter(rune) => null,
            >= 0x00C0 and <= 0x024F => "Latin",
            >= 0x1E00 and <= 0x1EFF => "Latin",
            >= 0x0370 and <= 0x03FF => "Greek",
            >= 0x0400 and <= 0x052F => "Cyrillic",
            >= 0x0531 and <= 0x0587 => "Armenian",
            >= 0x05D0 and <= 0x05EA => "Hebrew",
            >= 0x0620 and <= 0x064A => "Arabic",
            >= 0x10D0 and <= 0x10FA => "Georgian",
            >= 0x3041 and <= 0x30FA or 'ー' => "Kana",
            >= 0x3400 and <= 0x4DBF or >= 0x4E00 and <= 0x9FFF or '々' => "Han",
            >= 0xAC00 and <= 0xD7A3 => "Hangul",
            _ => null,
        };
}
