namespace Connect.BoardWeb.Reading.Search;

/// <summary>Splits versions, model names and error codes between their letters and digits: "v2.4.1", "Windows10", "0x80070005".</summary>
internal static class DigitRuns
{
    /// <summary>Words with more runs are usually keys or checksums.</summary>
    private const int MaxRuns = 5;

    private const string HexPrefix = "0x";

    /// <summary>A shorter hexadecimal number keeps its prefix: "0x10" is not "10".</summary>
    private const int MinHexDigits = 4;

    /// <summary>Stands between the runs of different names, so that no phrase reaches from one into the next.</summary>
    private static readonly SearchWord Gap = new("", 0, 0);

    /// <summary>The runs of all such names in a text. They keep the numbers around them, so the phrase "2.4.1" is in "v2.4.1".</summary>
    /// <param name="words">Those of the text.</param>
    public static List<SearchWord> In(string text, IReadOnlyList<SearchWord> words)
    {
        var runs = new List<SearchWord>();
        for (int first = 0, end; first < words.Count; first = end)
        {
            var isMixed = IsMixed(words[first].Text);
            for (end = first + 1; end < words.Count && ContinuesNumber(end); end++)
                isMixed |= IsMixed(words[end].Text);
            if (!isMixed)
                continue;
            if (runs.Count > 0)
                runs.Add(Gap);
            // The word before a number can belong to the name, as in "GTX 1080Ti".
            if (first > 0 && char.IsAsciiDigit(words[first].Text[0]) && words[first - 1].End + 1 == words[first].Start)
                runs.Add(words[first - 1]);
            for (var i = first; i < end; i++)
                runs.AddRange(Placed(words[i]));
        }
        return runs;

        bool ContinuesNumber(int i) =>
            char.IsAsciiDigit(words[i].Text[0])
            && char.IsAsciiDigit(words[i - 1].Text[^1])
            && words[i - 1].End + 1 == words[i].Start
            && text[words[i - 1].End] == '.';
    }

    /// <summary>The other ways to write the folded words of a term: as runs, and a version also without its "v".</summary>
    public static IEnumerable<string[]> OfTerm(IReadOnlyList<string> words)
    {
        if (!words.Any(IsMixed))
            yield break;
        string[] runs = [.. words.SelectMany(RunsOf, (word, run) => word[run])];
        yield return runs;
        if (words.Count > 1 && runs is ["v", .. var version])
            yield return version;
    }

    private static bool IsMixed(string word) =>
        word.AsSpan().ContainsAnyInRange('0', '9')
        && word.AsSpan().ContainsAnyExceptInRange('0', '9')
        && word.AsSpan()[RunsOf(word)[0]].Length < word.Length;

    /// <summary>One for the whole word if it is not split. A hexadecimal number only loses its prefix.</summary>
    private static List<Range> RunsOf(string word)
    {
        if (word.StartsWith(HexPrefix, StringComparison.Ordinal))
            return word.Length < HexPrefix.Length + MinHexDigits ? [Range.All] : [HexPrefix.Length..];
        var runs = new List<Range>();
        for (int from = 0, at = 1; at <= word.Length; at++)
        {
            if (at < word.Length && char.IsAsciiDigit(word[at]) == char.IsAsciiDigit(word[from]))
                continue;
            runs.Add(from..at);
            from = at;
        }
        return runs.Count <= MaxRuns ? runs : [Range.All];
    }

    /// <summary>If folding has changed the length of the word, each run gets the place of the whole word.</summary>
    private static IEnumerable<SearchWord> Placed(SearchWord word) =>
        from run in RunsOf(word.Text)
        let place = run.GetOffsetAndLength(word.Text.Length)
        select word.End - word.Start == word.Text.Length
            ? new SearchWord(word.Text[run], word.Start + place.Offset, word.Start + place.Offset + place.Length)
            : word with
            {
                Text = word.Text[run],
            };
}
