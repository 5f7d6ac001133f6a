using System.Numerics;
using System.Security.Claims;
using Connect.BoardWeb.Data.Rows;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Searches with the best topics first, and one post for each (docs/use/search.md). The score of a topic depends only on its own
/// title and visible matches. The statistics of FTS5 are not used, because they cover hidden posts too.</summary>
public sealed class RankedSearch(BoardSearch search, TopicTitles titles, RowDates dates)
{
    /// <summary>The values of the parameter <c>order</c>.</summary>
    public const string Best = "best",
        Newest = "newest";

    /// <summary>So many of the newest matches are ranked. More would be slow for phrases on a board with mostly hidden posts.</summary>
    public const int EnoughPosts = 250;

    /// <summary>If they are in fewer topics, older ones are added, up to <see cref="MaxPosts"/>.</summary>
    private const int EnoughTopics = 50;

    private const int MaxPosts = 2500;

    /// <summary>So many topics with all words in their titles are added, however old. Each needs a lookup in the index.</summary>
    private const int MaxTitles = 50;

    /// <summary>The error in the parameter <c>order</c>; null if it is empty or known.</summary>
    public static string? OrderFault(string? order) => order is null or "" or Best or Newest ? null : T["SearchOrderUnknown"];

    /// <summary>The error in a cursor; null if it is missing or valid.</summary>
    public static string? CursorFault(string? after) => after is not null && RankCursor.Of(after) is null ? T["SearchCursorWrong"] : null;

    /// <param name="after">The <see cref="SearchResult.NextRank"/> of the previous page; null for the first page.</param>
    public Task<SearchResult> FindAsync(
        SearchQuery query,
        SearchScope scope,
        RankCursor? after,
        int limit,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        return search.RunAsync(query, scope, user, PageAsync, cancel);

        async Task<SearchResult> PageAsync(SearchIndex index, SearchScope gated, CancellationToken soon)
        {
            var (matches, inTitles, isPartial) = await MatchesAsync(index, query, gated, after?.Newest ?? Guid.AllBitsSet, soon);
            // One turn, unless a match was deleted or hidden a moment ago.
            while (true)
            {
                var rows = Rank(query, matches, inTitles).Where(row => row.IsAfter(after)).Take(limit + 1).ToList();
                var shown = rows.ConvertAll(row => row.Post);
                var hits = await search.HitsAsync(gated, shown, soon);
                var gone = shown.Except(hits.Select(hit => hit.Post.Id)).ToHashSet();
                if (matches.RemoveWhere(match => gone.Contains(match.Id)) > 0)
                    continue;
                return new([.. hits.Take(limit).Zip(rows, (hit, row) => hit with { More = row.Posts - 1 })], null, null)
                {
                    NextRank = rows.Count > limit ? rows[limit - 1].CursorFrom(after?.Newest ?? matches.Max(match => match.Id)) : null,
                    IsPartial = isPartial,
                };
            }
        }
    }

    /// <param name="newest">Later posts are left out.</param>
    private async Task<(HashSet<IndexEntry> Matches, List<TitleMatch> InTitles, bool IsPartial)> MatchesAsync(
        SearchIndex index,
        SearchQuery query,
        SearchScope scope,
        Guid newest,
        CancellationToken cancel
    )
    {
        var (matches, isPartial) = await index.ReadAsync(
            c => Recent(new MatchFinder(c, query, scope).Before(null, cancel), newest),
            cancel
        );
        var topics = matches.Select(match => match.Topic).ToHashSet();
        if (!isPartial || query.Wanted.Count == 0)
            return (matches, await titles.FindAsync(query, scope, topics, cancel), isPartial);
        var inTitles = await titles.FindAsync(query, scope, among: null, cancel);
        var titled = TopicTitles.WithAllTerms(inTitles, query, scope).Select(topic => topic.Id).Where(topic => topic <= newest);
        var opened = matches.Where(match => match.IsFirst).Select(match => match.Topic);
        if (titled.Take(MaxTitles).Except(opened).ToHashSet() is { Count: > 0 } older)
        {
            var theirs = scope with { Topics = older, InTitles = true };
            var first = await index.ReadAsync(c => new MatchFinder(c, query, theirs).Before(null, cancel).ToList(), cancel);
            matches.UnionWith(first.Where(match => match.Id <= newest));
            topics.UnionWith(older);
        }
        return (matches, inTitles.FindAll(title => topics.Contains(title.Topic.Id)), isPartial);
    }

    private static (HashSet<IndexEntry> Matches, bool IsPartial) Recent(IEnumerable<IndexEntry> all, Guid newest)
    {
        var (matches, topics) = (new HashSet<IndexEntry>(), new HashSet<Guid>());
        foreach (var match in all.Where(match => match.Id <= newest))
        {
            if (matches.Count >= MaxPosts || (matches.Count >= EnoughPosts && topics.Count >= EnoughTopics))
                return (matches, true);
            matches.Add(match);
            topics.Add(match.Topic);
        }
        return (matches, false);
    }

    private IOrderedEnumerable<Row> Rank(SearchQuery query, HashSet<IndexEntry> matches, List<TitleMatch> inTitles)
    {
        var titleOf = inTitles.ToDictionary(title => title.Topic.Id);
        return matches
            .GroupBy(match => match.Topic)
            .Select(posts =>
            {
                var (best, count) = (posts.MaxBy(post => (post.IsFirst, dates.Of(post.Id))), posts.Count());
                var score = query.Wanted.Count == 0 ? 0 : ScoreOf(query, titleOf.GetValueOrDefault(posts.Key), best.IsFirst, count);
                return new Row(best.Id, count, score, posts.Max(post => dates.Of(post.Id)));
            })
            .OrderByDescending(row => (row.Score, row.Latest));
    }

    /// <summary>Each part decides only between topics that are equal in the parts before it.</summary>
    private static int ScoreOf(SearchQuery query, TitleMatch title, bool hasFirstPost, int posts)
    {
        var shortness = title.Count == query.Wanted.Count ? byte.MaxValue - Math.Min(title.Words, byte.MaxValue) : 0;
        var breadth = Math.Min(BitOperations.Log2((uint)posts), 3); // 1, 2, 4 or 8 posts
        return title.Count << 11 | shortness << 3 | (hasFirstPost ? 4 : 0) | breadth;
    }

    /// <summary>A topic with its best post, its number of matches, and the newest of them.</summary>
    private readonly record struct Row(Guid Post, int Posts, int Score, Guid Latest)
    {
        public bool IsAfter(RankCursor? cursor) => cursor is null || (Score, Latest).CompareTo((cursor.Score, cursor.Latest)) < 0;

        public RankCursor CursorFrom(Guid newest) => new(newest, Score, Latest);
    }
}
