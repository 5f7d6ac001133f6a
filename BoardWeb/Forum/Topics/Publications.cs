namespace Connect.BoardWeb.Forum.Topics;

/// <summary>The <see cref="LatestPosts"/> by the time at which they were written or approved. It finds the posts that have become readable
/// after a reader had passed their place. Thread-safe, without I/O.</summary>
public sealed class Publications
{
    /// <summary>Stands for the origin of approved posts, which are published in any order.</summary>
    private const long Approved = -1;

    private static readonly Comparer<PostEntry> ByDate = Comparer<PostEntry>.Create((a, b) => (a.Date, a.Id).CompareTo((b.Date, b.Id)));

    private readonly Dictionary<Guid, PostEntry> _posts = [];

    private readonly SortedSet<PostEntry> _latestFirst = new(
        Comparer<PostEntry>.Create((a, b) => (b.Published, b.Id).CompareTo((a.Published, a.Id)))
    );

    /// <summary>The public posts of each topic, in one list for each origin, sorted <see cref="ByDate"/>.</summary>
    private readonly Dictionary<Guid, List<List<PostEntry>>> _topics = [];
    private readonly Lock _gate = new();

    /// <summary>Posts that were published before this id can be missing; the empty id if none is.</summary>
    public Guid Begin
    {
        get
        {
            lock (_gate)
                return _posts.Count < LatestPosts.MaxPosts ? Guid.Empty : _latestFirst.Max!.Published;
        }
    }

    public PostEntry? Find(Guid post)
    {
        lock (_gate)
            return _posts.GetValueOrDefault(post);
    }

    /// <summary>The topics that have public posts here.</summary>
    public List<Guid> Topics()
    {
        lock (_gate)
            return [.. _topics.Keys];
    }

    /// <summary>Runs a query on all posts, the latest first. No post can be added meanwhile.</summary>
    public List<T> Select<T>(Func<IEnumerable<PostEntry>, IEnumerable<T>> query)
    {
        lock (_gate)
            return [.. query(_latestFirst)];
    }

    /// <summary>The public posts of others in a topic that a reader's marks do not cover, in any order: all approved ones, and the others
    /// up to a date.</summary>
    /// <param name="covers">If it is true for a post that was never held, it must be true for the earlier ones of that origin.</param>
    public IReadOnlyList<PostEntry> Uncovered(Guid topic, Guid reader, Guid upTo, Func<PostEntry, bool> covers)
    {
        List<PostEntry>? found = null;
        lock (_gate)
        {
            if (!_topics.TryGetValue(topic, out var origins))
                return [];
            foreach (var posts in origins)
            {
                var isApproved = OriginOf(posts[0]) == Approved;
                for (var i = (isApproved ? posts.Count : CountUpTo(posts, upTo)) - 1; i >= 0; i--)
                {
                    var isCovered = covers(posts[i]);
                    if (isCovered && !isApproved)
                        break;
                    if (!isCovered && posts[i].Author != reader)
                        (found ??= []).Add(posts[i]);
                }
            }
        }
        return (IReadOnlyList<PostEntry>?)found ?? [];
    }

    /// <summary>Adds or replaces a post.</summary>
    internal void Add(PostEntry post)
    {
        lock (_gate)
        {
            if (_posts.TryGetValue(post.Id, out var known))
                Remove(known);
            _posts[post.Id] = post;
            _latestFirst.Add(post);
            if (post.IsPublic)
                AddToTopic(post);
            if (_posts.Count > LatestPosts.MaxPosts)
                Remove(_latestFirst.Max!);
        }
    }

    internal void RemoveWhere(Func<PostEntry, bool> isGone)
    {
        lock (_gate)
            _posts.Values.Where(isGone).ToList().ForEach(Remove);
    }

    private static long OriginOf(PostEntry post) => post.Approval is null ? post.Origin : Approved;

    private static int CountUpTo(List<PostEntry> posts, Guid date)
    {
        var (low, high) = (0, posts.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (posts[middle].Date <= date)
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }

    private void AddToTopic(PostEntry post)
    {
        if (!_topics.TryGetValue(post.Topic, out var origins))
            _topics[post.Topic] = origins = [];
        if (origins.Find(others => OriginOf(others[0]) == OriginOf(post)) is { } posts)
            posts.Insert(~posts.BinarySearch(post, ByDate), post);
        else
            origins.Add([post]);
    }

    private void Remove(PostEntry post)
    {
        _posts.Remove(post.Id);
        _latestFirst.Remove(post);
        if (!post.IsPublic)
            return;
        var origins = _topics[post.Topic];
        var posts = origins.Find(others => OriginOf(others[0]) == OriginOf(post))!;
        posts.RemoveAt(posts.BinarySearch(post, ByDate));
        if (posts.Count == 0)
            origins.Remove(posts);
        if (origins.Count == 0)
            _topics.Remove(post.Topic);
    }
}
