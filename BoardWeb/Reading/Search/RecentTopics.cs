using Connect.BoardWeb.Data.Rows;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A search with only filters has nothing to rank. Its topics have the order of their newest matches.</summary>
internal static class RecentTopics
{
    /// <summary>So many of the newest matches are read, because all posts of the board can match.</summary>
    private const int MaxPosts = 2500;

    /// <param name="matches">Newest first.</param>
    /// <param name="gone">Rows that are left out.</param>
    public static RankedPage Of(IEnumerable<IndexEntry> matches, HashSet<long> gone, RowDates dates, RankCursor? after, int limit)
    {
        var read = matches.Where(post => !gone.Contains(post.Row) && !(after?.Newest < post.Id)).Take(MaxPosts + 1).ToList();
        var topics = read.Take(MaxPosts)
            .GroupBy(post => post.Topic)
            .Where(posts => !(after?.Last <= LatestOf(posts)))
            .OrderByDescending(LatestOf)
            .Take(limit + 1)
            .ToList();
        return new(
            topics.ConvertAll(posts => new RankedTopic(posts.Key, 0, 0, posts.Count(), posts.MaxBy(post => post.IsFirst), null)),
            topics.Count > limit ? new(after?.Newest ?? read[0].Id, 0, LatestOf(topics[limit - 1]), 0) : null,
            read.Count > MaxPosts
        );

        Guid LatestOf(IGrouping<Guid, IndexEntry> posts) => posts.Max(post => dates.Of(post.Id));
    }
}
