using System.Collections.Frozen;
using System.Text;
using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>
/// The addresses of topics: <c>/t/ID/words-of-the-title</c>. Only the id finds a topic, so addresses with an old title, or without one,
/// also work.
/// </summary>
public static class TopicAddress
{
    /// <summary>The maximum length of the words in characters.</summary>
    private const int MaxWords = 80;

    /// <summary>Other addresses that start with <c>/t/ID/</c>. A topic with such a title has an address without words.</summary>
    private static readonly FrozenSet<string> Reserved = FrozenSet.ToFrozenSet(["drawing", "feed", "live", "move", "settings"]);

    /// <summary>The address with the title. Letters outside ASCII are encoded; browsers show them as letters.</summary>
    public static string Of(Guid id, string title) =>
        WordsOf(title) is { Length: > 0 } words ? $"/t/{id}/{Uri.EscapeDataString(words)}" : $"/t/{id}";

    /// <summary>The letters and digits of a title in lower case, with hyphens between the words; may be empty.</summary>
    public static string WordsOf(string title)
    {
        Span<char> words = stackalloc char[MaxWords + 2];
        var used = 0;
        foreach (var rune in title.EnumerateRunes())
        {
            var isInWord = used > 0 && words[used - 1] != '-';
            if (Rune.IsLetterOrDigit(rune) || (rune.IsBmp && isInWord && Scripts.IsMark((char)rune.Value)))
                used += Rune.ToLowerInvariant(rune).EncodeToUtf16(words[used..]);
            else if (isInWord && rune.Value is not ('\'' or '’'))
                words[used++] = '-';
            if (used > MaxWords)
                break;
        }
        var text = words[..used].TrimEnd('-').ToString();
        if (text.Length > MaxWords)
        {
            var end = text.LastIndexOf('-', MaxWords);
            text = text[..(end > MaxWords / 2 ? end : MaxWords - (char.IsHighSurrogate(text[MaxWords - 1]) ? 1 : 0))];
        }
        return Reserved.Contains(text) ? "" : text;
    }
}
