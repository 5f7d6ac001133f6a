using System.Buffers;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;
using Markdig.Helpers;
using Markdig.Parsers;
using Markdig.Syntax.Inlines;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>
/// Makes links of addresses in the text: <c>https://example.com/page</c>, <c>www.example.com</c>, <c>mailto:ann@example.com</c>, and
/// the paths of topics and posts, <c>/t/ID</c> and <c>/p/ID</c>.
/// </summary>
internal sealed class BareLinkParser : InlineParser
{
    public BareLinkParser() => OpeningCharacters = ['h', 'H', 'w', 'W', 'm', 'M', '/'];

    public override bool Match(InlineProcessor processor, ref StringSlice slice)
    {
        var text = slice.Text.AsSpan(slice.Start, slice.Length);
        if (!BareAddress.CanFollow(slice.PeekCharExtra(-1), text) || BareAddress.LengthAt(text) is not (> 0 and var length))
            return false;
        var written = text[..length].ToString().Replace("&amp;", "&", StringComparison.OrdinalIgnoreCase);
        if (LinkAddress.Of(written) is not { } address)
            return false;
        var start = processor.GetSourcePosition(slice.Start, out var line, out var column);
        var link = new LinkInline(address, "")
        {
            IsAutoLink = true,
            IsClosed = true,
            Span = new(start, start + length - 1),
            Line = line,
            Column = column,
        };
        link.AppendChild(new LiteralInline(written) { IsClosed = true });
        processor.Inline = link;
        slice.Start += length;
        return true;
    }
}

/// <summary>
/// Finds where an address in a text ends. It can contain letters of all scripts. It does not contain the punctuation of the sentence around
/// it, closing brackets without an opening one, quotation marks, or text of a script without spaces that follows directly.
/// </summary>
internal static partial class BareAddress
{
    private const string Web = "http://",
        SecureWeb = "https://",
        WithoutScheme = "www.",
        Mail = "mailto:";

    /// <summary>The maximum length of an address. Longer ones stay text: otherwise many beginnings in one long word would each read the
    /// rest of it.</summary>
    public const int MaxLength = 2048;

    /// <summary>Punctuation that belongs to the sentence if it is at the end of an address.</summary>
    private const string AtEnd = "?!.,:;*_~'([{・";

    /// <summary>Character references for characters that end an address.</summary>
    private static readonly string[] Ends = ["&lt;", "&gt;", "&quot;", "&#39;", "&apos;", "&nbsp;"];

    private static readonly SearchValues<string> Beginnings = SearchValues.Create(
        [Web, SecureWeb, WithoutScheme, Mail, "/t/", "/p/"],
        StringComparison.OrdinalIgnoreCase
    );

    public static bool MayBeIn(string text) => text.AsSpan().ContainsAny(Beginnings);

    /// <summary>Whether an address can start after this character.</summary>
    /// <param name="before">The character before the address; <c>\0</c> at the start of the text.</param>
    public static bool CanFollow(char before, ReadOnlySpan<char> address) =>
        !Scripts.IsInWord(before)
        && before != '+'
        && !(before is '.' or '-' or '_' or '/' or '@' or '\\' && address[0] is 'w' or 'W' or '/');

    /// <summary>The length of the address with which the text starts; 0 if it starts with something else.</summary>
    public static int LengthAt(ReadOnlySpan<char> text)
    {
        var isCut = text.Length > MaxLength;
        if (isCut)
            text = text[..MaxLength];
        var begin =
            Starts(text, Web) ? Web.Length
            : Starts(text, SecureWeb) ? SecureWeb.Length
            : Starts(text, WithoutScheme) ? WithoutScheme.Length
            : Starts(text, Mail) ? Mail.Length
            : OwnPath().IsMatch(text) ? "/t/".Length
            : 0;
        if (begin == 0 || begin == text.Length || !char.IsLetterOrDigit(text[begin]))
            return 0;
        var end = begin + 1;
        for (var open = 0; end < text.Length; end++)
        {
            var c = text[end];
            if (c is '(' or '[' or '{')
                open++;
            else if (c is ')' or ']' or '}' && --open < 0)
                break;
            if (!CanContain(text, end))
                break;
        }
        if (isCut && end == text.Length)
            return 0;
        // "example.com's page". A path can end like this: /wiki/McDonald's.
        if (end - 2 > begin && text[end - 1] == 's' && text[end - 2] is '\'' or '’' && !text[begin..end].Contains('/'))
            end -= 2;
        while (end > begin && AtEnd.Contains(text[end - 1], StringComparison.Ordinal))
            end--;
        return end > begin ? end : 0;
    }

    private static bool Starts(ReadOnlySpan<char> text, string with) => text.StartsWith(with, StringComparison.OrdinalIgnoreCase);

    private static bool EndsAt(ReadOnlySpan<char> text)
    {
        foreach (var end in Ends)
            if (Starts(text, end))
                return true;
        return false;
    }

    private static bool CanContain(ReadOnlySpan<char> text, int at)
    {
        var (before, c) = (text[at - 1], text[at]);
        if (c == '&')
            return !EndsAt(text[at..]);
        if (char.IsAscii(c))
            return c > ' ' && c is not ('<' or '>' or '"' or '`' or '|' or '\\' or '\u007F');
        // The punctuation of Thai, Burmese and Khmer is between their letters in Unicode.
        if (Scripts.IsWithoutSpaces(c) && !char.IsLetterOrDigit(c) && !Scripts.IsMark(c) && c != '・')
            return false;
        if (Scripts.IsWithoutSpaces(c))
            return !char.IsAsciiLetterOrDigit(before) && before is not (')' or ']' or '}' or '\'');
        if (char.IsLetterOrDigit(c) || Scripts.IsMark(c))
            return true;
        // Signs inside a word, such as Michelson–Morley, l’eau or col·legi, and joiners of Persian and Indian letters.
        return c is '\u00B7' or '\u2010' or '\u2011' or '\u2013' or '\u2019' or '\u200C' or '\u200D'
            && Scripts.IsInWord(before)
            && at + 1 < text.Length
            && Scripts.IsInWord(text[at + 1]);
    }

    [GeneratedRegex(@"\A/[tp]/[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", RegexOptions.CultureInvariant)]
    private static partial Regex OwnPath();
}
