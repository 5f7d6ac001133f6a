namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// What one word adds to the score of a topic: BM25 with weighted fields (Robertson and Zaragoza, "The Probabilistic Relevance Framework",
/// 2009). Replies saturate by themselves instead of being divided by their number, so new replies move no topic between two pages.
/// </summary>
internal static class TopicScore
{
    /// <summary>BM25's k1: at this frequency, a word has half of its weight.</summary>
    private const double Saturation = 3;

    /// <summary>The frequency of a word in the first post. Any number of replies together stay below it.</summary>
    private const double FirstPost = 2;

    /// <summary>At this number of replies, they have half of <see cref="FirstPost"/>.</summary>
    private const double HalfReplies = 3;

    /// <summary>The frequency of a word in a very long title. A very short one has twice as much.</summary>
    private const double LongTitle = 3;

    /// <summary>In a title of so many characters, a word has one and a half times <see cref="LongTitle"/>.</summary>
    private const double ShortTitle = 20;

    /// <summary>What a part counts, against the whole word. A compound of two words of a search beats one of these words.</summary>
    private const double Part = 0.6;

    /// <summary>The same in a search for one word. Then the whole word in a single reply beats any parts.</summary>
    private const double PartOfOnlyWord = 0.18;

    /// <summary>The part of its <see cref="ShareOf"/> that a word keeps where it is not found whole.</summary>
    /// <param name="terms">The number of words in the search.</param>
    public static double ShareOfPart(int terms) => terms == 1 ? PartOfOnlyWord : Part;

    /// <summary>Above 0, and higher for rarer words.</summary>
    /// <param name="matching">The number of topics with the word.</param>
    /// <param name="all">The number of all topics.</param>
    public static double WeightOf(int matching, int all) => Math.Log(1 + ((Math.Max(all, matching) - matching + 0.5) / (matching + 0.5)));

    /// <summary>The share of its weight that a word gives to a topic, from 0 to below 1.</summary>
    /// <param name="titleLength">In characters; null if the word is not in the title.</param>
    /// <param name="replies">The number of replies with the word.</param>
    public static double ShareOf(int? titleLength, bool isInFirstPost, int replies)
    {
        var inTitle = titleLength is { } length ? LongTitle + (LongTitle / (1 + (length / ShortTitle))) : 0;
        var frequency = inTitle + (isInFirstPost ? FirstPost : 0) + (FirstPost * replies / (replies + HalfReplies));
        return frequency / (frequency + Saturation);
    }
}
