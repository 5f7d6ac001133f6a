namespace Connect.BoardWeb.Reading.Search;

/// <summary>Finds the pieces of words like <c>NullPointerException</c> and <c>HTTPServer</c>.</summary>
internal static class Identifiers
{
    /// <summary>Longer words are usually keys or encoded files, and so are those with shorter pieces.</summary>
    private const int MaxLength = 80,
        MinPiece = 2;

    /// <param name="words">Those of the text.</param>
    public static List<SearchWord> PiecesOf(string text, IReadOnlyList<SearchWord> words)
    {
        var pieces = new List<SearchWord>();
        for (var i = 0; i < words.Count; i++)
        {
            var (_, start, end) = words[i];
            var from = start;
            for (var at = start + 1; at < end && end - start <= MaxLength; at++)
            {
                if (!BeginsPiece(text, at, end))
                    continue;
                Add(from, at);
                from = at;
            }
            if (from > start)
                Add(from, end);
        }
        return pieces;

        void Add(int start, int end)
        {
            if (end - start >= MinPiece && SearchWords.Of(text[start..end]) is [var piece])
                pieces.Add(new(piece.Text, start, end));
        }
    }

    /// <summary>Each two words with a hyphen between them as one word: "wifi" for "Wi-Fi".</summary>
    /// <param name="words">Those of the text.</param>
    public static List<SearchWord> JoinedOf(string text, IReadOnlyList<SearchWord> words)
    {
        var pairs = new List<SearchWord>();
        // Longer chains are usually parts of addresses.
        for (var i = 1; i < words.Count; i++)
            if (FollowsHyphen(i) && !FollowsHyphen(i - 1) && !FollowsHyphen(i + 1))
                if (SearchWords.Of(words[i - 1].Text + words[i].Text) is [var joined] && SearchVocabulary.Lists(joined.Text))
                    pairs.Add(new(joined.Text, words[i - 1].Start, words[i].End));
        return pairs;

        bool FollowsHyphen(int i) =>
            i > 0 && i < words.Count && words[i - 1].End + 1 == words[i].Start && text[words[i - 1].End] is '-' or '\u2010' or '\u2011';
    }

    /// <summary>After capitals, two small letters must follow, because "URLs" has no pieces.</summary>
    private static bool BeginsPiece(string text, int at, int end) =>
        char.IsUpper(text[at])
        && (char.IsLower(text[at - 1]) || (at + 2 < end && char.IsLower(text[at + 1]) && char.IsLower(text[at + 2])));
}
