using System.Globalization;
using System.Text;

namespace Connect.BoardWeb.Data;

/// <summary>Unicode's normalization forms C and D (UAX #15). The board runs without ICU, where <see cref="string.Normalize()"/> does
/// nothing. <c>Compositions.txt</c> has the table. Half of a surrogate pair becomes U+FFFD.</summary>
public static class NormalForms
{
    /// <summary>The first Hangul syllable, the first letter of each of its three parts, and their numbers. A final of 0 is none.</summary>
    private const int Syllable = 0xAC00,
        Initial = 0x1100,
        Vowel = 0x1161,
        Final = 0x11A7,
        Initials = 19,
        Vowels = 21,
        Finals = 28,
        Syllables = Initials * Vowels * Finals;

    private static readonly Lazy<Tables> Data = new(Read);

    /// <summary>Form C, which keyboards type: <c>ö</c> is one character.</summary>
    public static string Composed(string text)
    {
        if (Ascii.IsValid(text))
            return text;
        var (result, letter) = (new List<int>(), -1);
        foreach (var next in Parts(text))
        {
            // A mark between the two must belong to another position on the letter.
            var isReached = letter >= 0 && (letter == result.Count - 1 || ClassOf(result[^1]) < ClassOf(next));
            if (isReached && Compose(result[letter], next) is { } both)
            {
                result[letter] = both;
                continue;
            }
            letter = ClassOf(next) == 0 ? result.Count : letter;
            result.Add(next);
        }
        return string.Concat(result.Select(char.ConvertFromUtf32));
    }

    /// <summary>Form D, which the names of files on macOS have: <c>ö</c> is a letter and a mark.</summary>
    public static string Decomposed(string text) => Ascii.IsValid(text) ? text : string.Concat(Parts(text).Select(char.ConvertFromUtf32));

    /// <summary>The marks on each letter are sorted by their class.</summary>
    private static IEnumerable<int> Parts(string text)
    {
        var letters = 0;
        return text.EnumerateRunes()
            .SelectMany(rune => Decompose(rune.Value))
            .Select(part => (Part: part, Letter: ClassOf(part) == 0 ? ++letters : letters))
            .OrderBy(p => (p.Letter, ClassOf(p.Part)))
            .Select(p => p.Part);
    }

    private static int ClassOf(int character) => Data.Value.Classes.GetValueOrDefault(character);

    private static IEnumerable<int> Decompose(int character)
    {
        if (character - Syllable is >= 0 and < Syllables and var n)
        {
            int[] parts = [Initial + (n / (Vowels * Finals)), Vowel + (n / Finals % Vowels), Final + (n % Finals)];
            return n % Finals == 0 ? parts[..2] : parts;
        }
        return Data.Value.Parts.TryGetValue(character, out var known) ? known.SelectMany(Decompose) : [character];
    }

    private static int? Compose(int first, int second)
    {
        if (first - Initial is >= 0 and < Initials && second - Vowel is >= 0 and < Vowels)
            return Syllable + ((((first - Initial) * Vowels) + second - Vowel) * Finals);
        if (first - Syllable is >= 0 and < Syllables && (first - Syllable) % Finals == 0 && second - Final is > 0 and < Finals)
            return first + second - Final;
        return Data.Value.Pairs.TryGetValue((first, second), out var both) ? both : null;
    }

    private static Tables Read()
    {
        using var file = typeof(NormalForms).Assembly.GetManifestResourceStream("Data/Compositions.txt")!;
        using var lines = new StreamReader(file);
        var tables = new Tables([], [], []);
        while (lines.ReadLine() is { } line)
            foreach (var entry in line.StartsWith('#') ? [] : line.Split(' '))
            {
                int[] all =
                [
                    .. entry.Split(['=', '>', '+', ':']).Select(n => int.Parse(n, NumberStyles.HexNumber, CultureInfo.InvariantCulture)),
                ];
                if (entry.Contains(':'))
                    tables.Classes[all[0]] = all[1];
                else
                    tables.Parts[all[0]] = all[1..];
                if (entry.Contains('='))
                    tables.Pairs[(all[1], all[2])] = all[0];
            }
        return tables;
    }

    private sealed record Tables(Dictionary<int, int[]> Parts, Dictionary<(int, int), int> Pairs, Dictionary<int, int> Classes);
}
