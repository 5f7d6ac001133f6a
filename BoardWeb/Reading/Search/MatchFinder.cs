using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Dapper;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Finds the newest matches in the index. It needs a lookup for each of the <see cref="SearchScope.Topics"/>, so of many topics it
/// asks only those that can have one of the newest matches.</summary>
public sealed class MatchFinder(SearchIndex index, BoardDatabase database, TopicTable table, Viewer viewer)
{
    /// <summary>The number of topics in the first query of the index, and in the largest. Its work for each match grows with it.</summary>
    private const int FirstTopics = 32,
        MaxTopics = 256;

    /// <summary>So many matches of the whole board are tried first. They are enough if the words are rare, or the topics many.</summary>
    private const int NewestMatches = 400;

    /// <inheritdoc cref="SearchIndex.FindAsync"/>
    public async Task<List<Guid>> FindAsync(SearchQuery query, SearchScope scope, Guid? before, int limit, CancellationToken cancel)
    {
        if (scope.Topics is not { Count: > FirstTopics })
            return await index.FindAsync(query, scope, before, limit, cancel);
        var topics = scope.Topics.ToHashSet();
        var newest = await index.FindAsync(query, scope with { Topics = null }, before, NewestMatches, cancel);
        List<Guid> inside = [.. (await InTopicsAsync(newest, topics, cancel)).Take(limit)];
        if (inside.Count == limit || newest.Count < NewestMatches)
            return inside;
        var (found, last) = (new List<Guid>(), (Guid?)null);
        // No post of a topic is later than its latest one.
        for (var size = FirstTopics; found.Count < limit || found[^1] < last; size = Math.Min(2 * size, MaxTopics))
        {
            if (table.RecentAmong(topics, topics.Contains, viewer, last, size) is not [_, ..] some)
                break;
            var more = await index.FindAsync(query, scope with { Topics = some.ConvertAll(place => place.Topic) }, before, limit, cancel);
            (found, last) = ([.. found.Union(more).OrderDescending().Take(limit)], some[^1].Latest);
        }
        return found;
    }

    private async Task<IEnumerable<Guid>> InTopicsAsync(List<Guid> posts, HashSet<Guid> topics, CancellationToken cancel)
    {
        if (posts.Count == 0)
            return [];
        const string Sql = "SELECT id, topic_id FROM post WHERE id IN @ids";
        var rows = await database.ReadAsync(c => c.Query<(byte[] Id, byte[] Topic)>(Sql, new { ids = posts.Select(Ids.Bytes) }), cancel);
        return posts.Intersect(rows.Where(row => topics.Contains(Ids.Of(row.Topic))).Select(row => Ids.Of(row.Id)));
    }
}
