using System.Buffers;
using System.Text;

namespace Connect.BoardWeb.Languages;

/// <summary>Finds texts that run from right to left, such as Hebrew and Arabic.</summary>
internal static class TextDirection
{
    /// <summary>Letters of these scripts, and characters that change the direction.</summary>
    private static readonly SearchValues<char> RightToLeft = SearchValues.Create([
        .. Chars('\u0590', '\u08FF'),
        .. Chars('\uFB1D', '\uFDFF'),
        .. Chars('\uFE70', '\uFEFE'),
        .. Chars('\u200E', '\u200F'),
        .. Chars('\u202A', '\u202E'),
    ]);

    /// <summary>Whether a part of the text can run from right to left.</summary>
    public static bool CanBeRightToLeft(ReadOnlySpan<char> text) => !Ascii.IsValid(text) && text.ContainsAny(RightToLeft);

    private static IEnumerable<char> Chars(char first, char last) => Enumerable.Range(first, last - first + 1).Select(c => (char)c);
}
