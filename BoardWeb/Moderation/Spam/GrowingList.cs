namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>Recognizes a list that people copy within one topic to add to it, for example who brings what. It has no I/O.</summary>
internal static class GrowingList
{
    private const int MinEntries = 3;

    /// <summary>The words of an entry, on average. Sentences have more.</summary>
    private const int MaxWordsOfEntry = 6;

    /// <summary>More copies in one topic are compared as usual, so that adding a word does not pass without end.</summary>
    private const int MaxCopies = 40;

    /// <summary>A copy can lack so many entries: a greeting, a name below the list, or a line that was filled in.</summary>
    private const int MaxChanged = 2;

    /// <summary>The number of copies in the topic that can be as long already, because people copy the same version at the same time.
    /// Variations of an advertisement do not grow. They hardly ever keep all words, so more are allowed of copies that do.</summary>
    private const int MaxAsLong = 2,
        MaxAsLongIfComplete = 10;

    /// <summary>The published version that the text continues; null if it is no such list, or if it leads anywhere.</summary>
    public static TextPrint? EarlierVersionOf(Sample post, IEnumerable<Sample> recent)
    {
        var list = post.Print;
        if (list.Named.Count > 0 || list.Entries.Count < MinEntries || list.Words.Count > MaxWordsOfEntry * list.Entries.Count)
            return null;
        var published = recent
            .Where(other => other.Topic == post.Topic && other.Trust is not (Trust.Held or Trust.Gone))
            .Select(other => other.Print)
            .ToList();
        var copies = published.FindAll(other => 2 * Shared(other) >= other.Words.Count && other.Entries.Count >= MinEntries - 1);
        if (copies.Count > MaxCopies || copies.Exists(list.IsSame))
            return null;
        var asLong = copies.Count(other => other.Words.Count >= list.Words.Count);
        return copies.Where(IsEarlier).MaxBy(Shared);

        int Shared(TextPrint other) => list.Words.SharedWith(other.Words);

        bool IsEarlier(TextPrint other)
        {
            var (kept, addsEntry) = (list.Entries.SharedWith(other.Entries), list.Entries.Count > other.Entries.Count);
            if (Shared(other) == list.Words.Count || kept < Math.Max(MinEntries - 1, other.Entries.Count - MaxChanged))
                return false;
            // Without a further entry, a line was filled in.
            return Shared(other) == other.Words.Count
                ? asLong <= MaxAsLongIfComplete && (addsEntry || kept >= MinEntries)
                : asLong <= MaxAsLong && addsEntry;
        }
    }
}
