using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Reading.Lists;

/// <summary>Somebody who posted during the last seven days.</summary>
/// <param name="Posts">The number of their posts that everybody can see.</param>
public sealed record ActivePerson(Guid Id, int Posts);

/// <summary>The busiest topics and people of the last seven days, counted every five minutes for all readers.</summary>
public sealed class WeekActivity(BoardDatabase database, TopicReader topics, TopicDirectory directory, TimeProvider time)
{
    /// <summary>The number of popular topics.</summary>
    public const int ShownTopics = 5;

    /// <summary>The number of active people.</summary>
    public const int ShownPeople = 60;

    /// <summary>The number of counted topics, because a reader cannot see all of them.</summary>
    private const int CountedTopics = 20;

    /// <summary>The maximum number of posts that are counted, the latest ones of the week.</summary>
    private const int MaxPosts = 20_000;

    private static readonly TimeSpan Period = TimeSpan.FromDays(7),
        CacheDuration = TimeSpan.FromMinutes(5),
        RetryAfter = TimeSpan.FromSeconds(20);

    private volatile Count? _count;
    private int _isCounting;

    /// <summary>The topics in which most people posted, without hidden ones.</summary>
    public async Task<IReadOnlyList<TopicView>> PopularTopicsAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        var found = await topics.FindAsync((await CountAsync(cancel)).Topics, user, cancel);
        return [.. found.Where(t => !t.IsHidden && !t.IsHeld).Take(ShownTopics)];
    }

    /// <summary>Who posted most, at most <see cref="ShownPeople"/>.</summary>
    public async Task<IReadOnlyList<ActivePerson>> PeopleAsync(CancellationToken cancel) => (await CountAsync(cancel)).People;

    /// <summary>One reader counts while the others get the old numbers. Pages do not fail if they cannot be counted.</summary>
    private async Task<Count> CountAsync(CancellationToken cancel)
    {
        var (known, generation) = (_count, directory.Generation);
        if ((known?.Generation == generation && time.GetUtcNow() < known.Until) || Interlocked.Exchange(ref _isCounting, 1) == 1)
            return known ?? Count.None;
        try
        {
            return _count = await ReadAsync(cancel) with { Generation = generation };
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return _count = (known ?? Count.None) with { Until = time.GetUtcNow() + RetryAfter, Generation = generation };
        }
        finally
        {
            Volatile.Write(ref _isCounting, 0);
        }
    }

    private async Task<Count> ReadAsync(CancellationToken cancel)
    {
        var posts = await database.ReadAsync(
            c =>
                c.Query<(byte[] Topic, byte[] Author, long Posts)>(
                        $"""
                        SELECT r.topic_id, r.author_id, COUNT(*)
                        FROM (
                          SELECT p.topic_id, p.author_id
                          FROM {PostReader.Table}
                          WHERE p.id > @since AND {PostReader.IsPublic}
                          ORDER BY p.id DESC LIMIT {MaxPosts}
                        ) r
                        GROUP BY r.topic_id, r.author_id
                        """,
                        new { since = Ids.Bytes(Uuid7.LowestAt(time.GetUtcNow() - Period)) }
                    )
                    .Select(r => (Topic: Ids.Of(r.Topic), Author: Ids.Of(r.Author), Posts: (int)r.Posts))
                    .ToList(),
            cancel
        );
        var table = await directory.CurrentAsync(cancel);
        posts.RemoveAll(p => table.ChannelOf(p.Topic) == Conversations.Channel);
        return new(
            [
                .. posts
                    .GroupBy(p => p.Topic)
                    .Where(t => t.Count() > 1)
                    .OrderByDescending(t => t.Count())
                    .ThenByDescending(t => t.Sum(p => p.Posts))
                    .ThenByDescending(t => t.Key)
                    .Select(t => t.Key)
                    .Take(CountedTopics),
            ],
            [
                .. posts
                    .Where(p => table.IsOpenTo(Viewer.Guest, p.Topic))
                    .GroupBy(p => p.Author)
                    .Select(a => new ActivePerson(a.Key, a.Sum(p => p.Posts)))
                    .OrderByDescending(a => a.Posts)
                    .ThenBy(a => a.Id)
                    .Take(ShownPeople),
            ],
            time.GetUtcNow() + CacheDuration
        );
    }

    private sealed record Count(IReadOnlyList<Guid> Topics, IReadOnlyList<ActivePerson> People, DateTimeOffset Until, long Generation = 0)
    {
        public static readonly Count None = new([], [], DateTimeOffset.MinValue);
    }
}
