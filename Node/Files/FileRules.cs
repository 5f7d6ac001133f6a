using System.Globalization;
using System.Text;

namespace Connect.Node.Files;

/// <summary>Limits for files, and the names under which they are stored. Sizes are in bytes.</summary>
public static class FileRules
{
    /// <summary>The maximum size of an uploaded picture, which is stored smaller. 50 MiB.</summary>
    public const int MaxPictureBytes = 50 << 20;

    /// <summary>The maximum size of a stored picture, and of a file that is handled in one piece. 4 MiB.</summary>
    public const int MaxBytes = 4 << 20;

    /// <summary>The maximum size of a new file in the database and in the bucket. 100 MiB and 2 GiB.</summary>
    public const long MaxDatabaseBytes = 100 << 20,
        MaxBucketBytes = 2L << 30;

    /// <summary>The maximum number of files in one form.</summary>
    public const int MaxInForm = 4;

    /// <summary>The maximum size of a request with files: a form full of the largest pictures, and a post.</summary>
    public const int MaxRequestBytes = (MaxInForm * MaxPictureBytes) + (1 << 20);

    /// <summary>The size of all parts of a stored content except the last one. 64 KiB, because 100 rows in hexadecimal must fit into one
    /// answer between daemons during a repair.</summary>
    public const int PartBytes = 64 << 10;

    /// <summary>The maximum length of a name without its ending, in characters.</summary>
    public const int MaxName = 80;

    /// <summary>The maximum length of an ending, in characters.</summary>
    public const int MaxEnding = 10;

    /// <summary>The maximum number of combining marks on a letter. More of them would cover the lines above.</summary>
    private const int MaxMarks = 2;

    /// <summary>The same for the scripts from Devanagari to Khmer, which write vowels and tones as marks.</summary>
    private const int MaxSyllableMarks = 5;

    /// <summary>Creates a safe name from an uploaded one: without folders, control characters or direction marks, without characters that
    /// have a meaning in addresses, headers or Markdown, and with an ending that matches the content.</summary>
    /// <param name="sent">The uploaded name. It can be null or contain anything.</param>
    /// <param name="kind">The type of the file.</param>
    public static string Name(string? sent, FileKind kind)
    {
        var name = sent ?? "";
        name = name[(name.LastIndexOfAny(['/', '\\']) + 1)..];
        var dot = name.LastIndexOf('.');
        var ending = dot < 0 ? "" : name[(dot + 1)..].ToLowerInvariant();
        var fits =
            kind == FileKind.Other
                ? ending.Length is > 0 and <= MaxEnding && ending.All(char.IsAsciiLetterOrDigit)
                : kind.Endings.Contains(ending, StringComparer.Ordinal);
        // A picture that is stored in another format loses its old ending. Other wrong endings stay as a part of the name.
        var stem =
            dot >= 0 && (fits || (kind.IsPicture && FileKind.PictureEndings.Contains(ending, StringComparer.Ordinal))) ? name[..dot] : name;
        stem = Stem(stem);
        return $"{(stem.Length > 0 ? stem : kind.IsPicture ? "picture" : "file")}.{(fits ? ending : kind.Endings[0])}";
    }

    /// <summary>The number of parts of a content with this size.</summary>
    public static int PartsOf(long size) => (int)((size + PartBytes - 1) / PartBytes);

    /// <summary>A part of a content. Numbers start at 0.</summary>
    public static byte[] Part(byte[] content, int number)
    {
        var from = number * PartBytes;
        return content[from..Math.Min(from + PartBytes, content.Length)];
    }

    /// <summary>True if earlier releases can have stored a file of this name under the other one. They added an ending, and
    /// dropped some marks and what followed them.</summary>
    public static bool WasStoredAs(string name, string stored)
    {
        var gotEnding = OrdinaryFile.Named(name) is not null || name.EndsWith(".m4b", StringComparison.Ordinal);
        var canDiffer = gotEnding || name.EnumerateRunes().Any(rune => IsMark(rune) || !rune.IsBmp);
        return canDiffer && (Letters(name) == Letters(stored) || Letters(name) == Letters(Path.GetFileNameWithoutExtension(stored)));

        // Long names are cut at different letters.
        static string Letters(string text) =>
            string.Concat(text.EnumerateRunes().Where(Rune.IsLetterOrDigit).Select(Rune.ToLowerInvariant).Take(MaxName / 4));
    }

    private static bool IsMark(Rune rune) =>
        Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    private static string Stem(string text)
    {
        var clean = new StringBuilder();
        var marks = 0;
        // Use runes, because half of a surrogate pair cannot be normalised.
        foreach (var rune in string.Concat(text.EnumerateRunes().Take(400)).Normalize(NormalizationForm.FormC).EnumerateRunes())
        {
            if (clean.Length + rune.Utf16SequenceLength > MaxName)
                break;
            if (Rune.IsLetterOrDigit(rune))
                (_, marks) = (clean.Append(rune), 0);
            else if (clean.Length == 0 || clean[^1] is '.' or '_' or '-')
                continue;
            else if (IsMark(rune))
            {
                if (marks++ < (rune.Value is >= 0x0900 and <= 0x17FF ? MaxSyllableMarks : MaxMarks))
                    clean.Append(rune);
            }
            else if (marks == 0 || rune.Value is not (0x200C or 0x200D)) // after a mark, a joiner is inside a word
                clean.Append(rune.Value is '.' or '_' ? (char)rune.Value : '-');
        }
        return clean.ToString().Trim('.', '-', '_');
    }
}
