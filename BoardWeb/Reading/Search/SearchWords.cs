using System.Globalization;
using System.Text;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A word of a text.</summary>
/// <param name="Text">The folded form.</param>
/// <param name="Start">Its position in the text.</param>
/// <param name="End">The position after it.</param>
public readonly record struct SearchWord(string Text, int Start, int End);

/// <summary>
/// Splits texts into folded words, in the same way for the index, for queries and for excerpts. Scripts without spaces, such as Chinese,
/// Japanese and Thai, are split into letters. Then a word of several letters is a phrase, which is found inside longer texts.
/// </summary>
public sealed class SearchWords
{
    private readonly List<SearchWord> _words = [];
    private readonly StringBuilder _word = new();
    private Kind _kind = Kind.Separator;
    private int _start;
    private int _end;

    private SearchWords() { }

    private enum Kind
    {
        Separator,

        /// <summary>Invisible, or an accent.</summary>
        Ignored,

        /// <summary>Belongs to the letter before it.</summary>
        Mark,
        Letter,

        /// <summary>Korean: a new word after Latin letters, because particles follow them without a space.</summary>
        Hangul,

        /// <summary>A letter of a script without spaces: a word of its own.</summary>
        OwnWord,
    }

    public static IReadOnlyList<SearchWord> Of(string text)
    {
        var words = new SearchWords();
        for (var at = 0; at < text.Length; )
        {
            _ = Rune.DecodeFromUtf16(text.AsSpan(at), out var rune, out var length);
            if (FoldedLetters.Of(rune, out var lower) is { } folded)
                foreach (var part in folded.EnumerateRunes())
                    words.Add(part, at, at + length);
            else
                words.Add(lower, at, at + length);
            at += length;
            at += words.AddSigns(text.AsSpan(at));
        }
        words.EndWord();
        return words._words;
    }

    /// <summary>The words of a text, with a space between them.</summary>
    public static string Joined(IEnumerable<SearchWord> words) => string.Join(' ', words.Select(w => w.Text));

    public static bool IsHangul(char letter) => letter is (>= '\uAC00' and <= '\uD7A3') or (>= '\u1100' and <= '\u11FF');

    private void Add(Rune rune, int start, int end)
    {
        if (_word.Length > 0 && FoldedLetters.Combine(_word[^1], rune.Value) is { } combined)
        {
            (_word[^1], _end) = (combined, end);
            return;
        }
        var kind = KindOf(rune, _word.Length > 0 ? _word[^1] : ' ');
        if (kind == Kind.Ignored)
            return;
        if (kind == Kind.Separator)
        {
            EndWord();
            return;
        }
        if (kind != Kind.Mark && (kind != _kind || kind == Kind.OwnWord))
            EndWord();
        if (_word.Length == 0)
            (_start, _kind) = (start, kind);
        if (!rune.IsAscii && Rune.IsDigit(rune))
            rune = new('0' + (int)Rune.GetNumericValue(rune)); // ۱۴۰۳ is 1403
        Span<char> letter = stackalloc char[2];
        _word.Append(letter[..rune.EncodeToUtf16(letter)]);
        _end = end;
    }

    /// <summary>The signs in names like C++ and C# are spelled out, so that these differ from C.</summary>
    /// <param name="rest">The text after the last letter.</param>
    /// <returns>The number of characters that were used.</returns>
    private int AddSigns(ReadOnlySpan<char> rest)
    {
        var (signs, letters) = rest switch
        {
            ['+', '+', ..] => (2, "pp"),
            ['#', ..] => (1, "sharp"),
            _ => (0, ""),
        };
        if (signs == 0 || _word.Length != 1 || !char.IsAsciiLetter(_word[0]) || (rest.Length > signs && char.IsAsciiLetter(rest[signs])))
            return 0;
        _word.Append(letters);
        _end += signs;
        EndWord();
        return signs;
    }

    private void EndWord()
    {
        if (_word.Length > 0)
            _words.Add(new(_word.ToString(), _start, _end));
        _word.Clear();
        _kind = Kind.Separator;
    }

    /// <param name="before">The letter before it in the same word; a space at the start of a word.</param>
    private static Kind KindOf(Rune rune, char before)
    {
        const int ZeroWidthSpace = 0x200B,
            NonJoiner = 0x200C, // between a Persian word and its ending
            Tatweel = 0x0640; // makes Arabic words longer
        if (rune.IsAscii)
            return char.IsAsciiLetterOrDigit((char)rune.Value) ? Kind.Letter : Kind.Separator;
        switch (Rune.GetUnicodeCategory(rune))
        {
            case UnicodeCategory.Format:
                var isBetweenWords = rune.Value == ZeroWidthSpace || rune.Value == NonJoiner && before is >= '\u0600' and <= '\u06FF';
                return isBetweenWords ? Kind.Separator : Kind.Ignored;
            case UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark or UnicodeCategory.EnclosingMark:
                return FoldedLetters.IsAccent(rune) ? Kind.Ignored : Kind.Mark;
            case UnicodeCategory.DecimalDigitNumber or UnicodeCategory.LetterNumber or UnicodeCategory.OtherNumber:
                return Kind.Letter;
            case UnicodeCategory.ModifierLetter when rune.Value == Tatweel:
                return Kind.Ignored;
            default:
                if (!Rune.IsLetter(rune))
                    return Kind.Separator;
                if (rune.IsBmp && IsHangul((char)rune.Value))
                    return Kind.Hangul;
                return HasNoSpaces(rune) ? Kind.OwnWord : Kind.Letter;
        }
    }

    /// <summary>Thai, Lao, Burmese, Khmer, Kana and Han.</summary>
    internal static bool HasNoSpaces(Rune letter) =>
        letter.Value
            is (>= 0x0E00 and <= 0x0EFF)
                or (>= 0x1000 and <= 0x109F)
                or (>= 0x1780 and <= 0x17FF)
                or 0x3005 // repeats the Han letter before it
                or (>= 0x3040 and <= 0x30FF)
                or (>= 0x31F0 and <= 0x31FF)
                or (>= 0x3400 and <= 0x4DBF)
                or (>= 0x4E00 and <= 0x9FFF)
                or (>= 0xF900 and <= 0xFAFF)
                or (>= 0x20000 and <= 0x3FFFF);
}
