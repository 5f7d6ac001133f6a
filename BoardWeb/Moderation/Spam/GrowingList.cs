namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>Recognizes a list that people copy within one topic to add to it, for example who brings what. It has no I/O.</summary>
internal static class GrowingList
{
    private const int MinEntries = 3;

    /// <summary>A copy can lack so many entries: a greeting, a name below the list, or a line that was filled in.</summary>
    private const int MaxChanged = 2;

    /// <summary>The number of copies in the topic that can be as long already, because people copy the same version at the same time.
    /// Variations of an advertisement do not grow. They hardly ever keep all words, so more are allowed of copies that do.</summary>
    private const int MaxAsLong = 3,
        MaxAsLongIfComplete = 20;

    /// <summary>The published version that the text continues; null if it is no such list, or if it leads anywhere.</summary>
    public static TextPrint? EarlierVersionOf(Sample post, IEnumerable<Sample> recent)
    {
        var list = post.Print;
        if (list.Named.Count > 0 || list.Entries.Count < MinEntries)
            return null;
        var published = recent
            .Where(other => other.Topic == post.Topic && other.Trust is not (Trust.Held or Trust.Gone))
            .Select(other => other.Print)
            .ToList();
        if (published.Exists(list.IsSame))
            return null;
        var asLong = published.Count(other => other.Words.Count >= list.Words.Count && 2 * Shared(other) >= list.Words.Count);
        return published.Where(IsEarlier).MaxBy(Shared);

        int Shared(TextPrint other) => list.Words.SharedWith(other.Words);

        bool IsEarlier(TextPrint other)
        {
            if (other.Entries.Count < MinEntries - 1 || Shared(other) == list.Words.Count)
                return false;
            if (Shared(other) == other.Words.Count)
                return asLong <= MaxAsLongIfComplete;
            return asLong <= MaxAsLong
                && list.Entries.SharedWith(other.Entries) >= Math.Max(MinEntries - 1, other.Entries.Count - MaxChanged);
        }
    }
}
