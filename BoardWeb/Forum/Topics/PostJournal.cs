using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>The latest changes of posts, in the order in which the feed found them. Most changes only add a post. Then a cache can add it
/// to the value that it has, and needs no query. Thread-safe.</summary>
/// <param name="capacity">The number of changes, about 130 bytes each.</param>
public sealed class PostJournal(Versions versions, int capacity = 50_000)
{
    private const long None = -1;

    private readonly List<Change> _changes = [];

    /// <summary>The number of the last change of each topic.</summary>
    private readonly Dictionary<Guid, long> _last = [];
    private readonly Lock _gate = new();
    private long _count;

    /// <summary>The time of the last change that was overwritten.</summary>
    private long _forgotten = None;

    /// <summary>Call it before the change counts in the versions.</summary>
    /// <param name="isNew">The post is public, and has only arrived. False for all other changes.</param>
    public void Add(PostEntry post, bool isNew)
    {
        lock (_gate)
        {
            var change = new Change(versions.Now, post, isNew, _last.GetValueOrDefault(post.Topic, None));
            _last[post.Topic] = _count;
            if (_count < capacity)
                _changes.Add(change);
            else
                Overwrite(change);
            _count++;
        }
    }

    /// <summary>The posts that arrived in a topic at or after a time of the versions, in any order. A post can come twice, and a query
    /// at that time can have found it already.</summary>
    /// <returns>Null if a post has changed in another way, or if the time is too long ago.</returns>
    public List<PostEntry>? AddedSince(Guid topic, long since)
    {
        lock (_gate)
        {
            if (since <= _forgotten)
                return null;
            var added = new List<PostEntry>();
            for (var number = _last.GetValueOrDefault(topic, None); number >= Math.Max(0, _count - capacity); )
            {
                var change = _changes[(int)(number % capacity)];
                if (change.At < since)
                    break;
                if (!change.IsNew)
                    return null;
                added.Add(change.Post);
                number = change.Previous;
            }
            return added;
        }
    }

    private void Overwrite(Change change)
    {
        var place = (int)(_count % capacity);
        var oldest = _changes[place];
        if (_last[oldest.Post.Topic] == _count - capacity)
            _last.Remove(oldest.Post.Topic);
        _forgotten = oldest.At;
        _changes[place] = change;
    }

    /// <param name="Previous">The number of the change before it in the same topic.</param>
    private readonly record struct Change(long At, PostEntry Post, bool IsNew, long Previous);
}
