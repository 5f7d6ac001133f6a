using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Lists;

/// <summary>Somebody who posted during the last seven days.</summary>
/// <param name="Posts">The number of their posts that everybody can see.</param>
public sealed record ActivePerson(Guid Id, int Posts);

/// <summary>The busiest people of the last seven days, among the <see cref="LatestPosts"/>.</summary>
public sealed class WeekActivity(TopicDirectory directory, ChangeFeed feed, TimeProvider time)
{
    /// <summary>The number of active people.</summary>
    public const int ShownPeople = 60;

    private static readonly TimeSpan Period = TimeSpan.FromDays(7);

    /// <summary>By the start of the period, a whole hour. Counting takes milliseconds, so new posts count only once a second.</summary>
    private readonly Cache<Guid, List<ActivePerson>> _counts = new(1, feed.Versions, (_, _) =>
        Math.Max(feed.Versions.Of(CoreTables.Decision), Math.Min(feed.Versions.Of(CoreTables.Post), feed.SteppedAt))
    );

    /// <summary>Who posted most, at most <see cref="ShownPeople"/>.</summary>
    public async Task<IReadOnlyList<ActivePerson>> PeopleAsync(CancellationToken cancel)
    {
        var (table, start) = (await directory.CurrentAsync(cancel), time.GetUtcNow() - Period);
        var since = Uuid7.LowestAt(start.AddTicks(-(start.Ticks % TimeSpan.TicksPerHour)));
        return await _counts.GetAsync(since, () => Task.FromResult(MostActive(table, since)), cancel);
    }

    private List<ActivePerson> MostActive(TopicTable table, Guid since) =>
        [
            .. directory
                .Posts.Public(LatestPosts.MaxPosts, since)
                .ToLookup(p => p.Topic, p => p.Author)
                .Where(topic => table.ChannelOf(topic.Key) != Conversations.Channel && table.IsSeenBy(Viewer.Guest, topic.Key))
                .SelectMany(topic => topic)
                .CountBy(author => author)
                .Select(a => new ActivePerson(a.Key, a.Value))
                .OrderByDescending(a => a.Posts)
                .ThenBy(a => a.Id)
                .Take(ShownPeople),
        ];
}
