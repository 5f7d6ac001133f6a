using Connect.BoardWeb.Data.Changes;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>A recent post, with its sample if that is read.</summary>
internal sealed class RecentPost((Guid Id, Guid Topic, Guid Author) key)
{
    public (Guid Id, Guid Topic, Guid Author) Key => key;

    /// <summary>It was there when the window was filled.</summary>
    public bool IsOld { get; init; }

    /// <summary>Null until it is read, and again when its rows have changed.</summary>
    public ReadSample? Read { get; set; }

    /// <summary>It is not read before somebody needs it.</summary>
    public bool IsPassedOver { get; set; }
}

/// <param name="Sample">Null if the post says nothing about spam.</param>
/// <param name="Since">The time of the versions before it was read.</param>
internal sealed record ReadSample(Sample? Sample, long Since);

/// <summary>The latest posts of all places by their ids, and the samples that are still valid. It has no I/O. Thread-safe.</summary>
/// <param name="capacity">The number of posts. A sample has up to 10 KB.</param>
internal sealed class SampleWindow(Versions versions, int capacity)
{
    private static readonly Table[] Changing = [CoreTables.Decision, CoreTables.PostRevision, .. CoreTables.All.Where(t => t.IsPartOfPost)];

    private static readonly Comparer<RecentPost> ById = Comparer<RecentPost>.Create((a, b) => a.Key.Id.CompareTo(b.Key.Id));

    private readonly List<RecentPost> _posts = [];
    private readonly Lock _gate = new();

    /// <summary>The time of the versions when it was last emptied for a fill; null while it takes no posts.</summary>
    private long? _emptiedAt;
    private long _checkedAt;
    private bool _isFilled;

    /// <summary>The highest horizon so far, and the lowest id of the posts that were beyond it.</summary>
    private Guid _horizon,
        _ahead;

    /// <summary>True if it has the latest posts up to this horizon. It has not if any row may have changed, if the clock has gone back,
    /// or if it has reached a post from a wrong clock.</summary>
    public bool IsComplete(Guid horizon)
    {
        lock (_gate)
        {
            DropOutdated();
            // Threads read the clock in any order.
            return _isFilled && horizon < _ahead && Uuid7.TimeOf(_horizon) - Uuid7.TimeOf(horizon) < Uuid7.MaxDrift;
        }
    }

    /// <summary>Call it before the query for <see cref="Fill"/>, so that it keeps the posts that arrive meanwhile.</summary>
    public void BeginFill(Guid horizon)
    {
        lock (_gate)
        {
            _posts.Clear();
            (_emptiedAt, _isFilled) = (versions.Now, false);
            (_horizon, _ahead) = (horizon, Guid.AllBitsSet);
        }
    }

    /// <param name="ahead">The lowest id beyond the horizon; null if there is none.</param>
    /// <returns>Its posts, also if it must be filled again by now.</returns>
    public List<RecentPost> Fill(IEnumerable<(Guid Id, Guid Topic, Guid Author)> posts, Guid? ahead)
    {
        lock (_gate)
        {
            foreach (var post in posts)
                Insert(new(post) { IsOld = true });
            Trim();
            _ahead = ahead < _ahead ? ahead.Value : _ahead;
            _isFilled = _emptiedAt is not null;
            return [.. _posts];
        }
    }

    /// <summary>Takes the new posts among these rows, and drops the samples that they change.</summary>
    public void Apply(IReadOnlyList<RowChange> changes, Guid horizon)
    {
        lock (_gate)
        {
            DropOutdated();
            if (_emptiedAt is null)
                return;
            _horizon = horizon > _horizon ? horizon : _horizon;
            foreach (var row in changes.Where(change => change.Table == CoreTables.Post))
                if (row.Id <= horizon)
                    Insert(new((row.Id, row.IdIn("topic_id"), row.IdIn("author_id"))));
                else if (row.Id < _ahead)
                    _ahead = row.Id;
            Trim();
        }
    }

    /// <summary>Oldest first; null unless it <see cref="IsComplete"/>.</summary>
    public List<RecentPost>? Posts(Guid horizon)
    {
        lock (_gate)
            return IsComplete(horizon) ? [.. _posts] : null;
    }

    /// <summary>The number of posts that are neither read nor passed over.</summary>
    public int CountUnread()
    {
        lock (_gate)
            return _posts.Count(post => post is { Read: null, IsPassedOver: false });
    }

    /// <summary>Keeps a sample, unless its rows have changed while it was read.</summary>
    public void Keep(RecentPost post, ReadSample read)
    {
        lock (_gate)
            if (!HasChanged(post, read, Changing))
                post.Read = read;
    }

    private void Insert(RecentPost post)
    {
        if (_posts.BinarySearch(post, ById) is < 0 and var place)
            _posts.Insert(~place, post);
    }

    private void Trim() => _posts.RemoveRange(0, Math.Max(0, _posts.Count - capacity));

    private void DropOutdated()
    {
        // Without tables, this is the last time when any row may have changed, as by an import or a repair.
        if (versions.Of() > _emptiedAt)
        {
            _posts.Clear();
            (_emptiedAt, _isFilled) = (null, false);
        }
        var now = versions.Now;
        if (_posts.Count > 0 && Array.FindAll(Changing, table => versions.Of(table) > _checkedAt) is [_, ..] changed)
            foreach (var post in _posts)
                if (post.Read is { } read && HasChanged(post, read, changed))
                    post.Read = null;
        _checkedAt = now;
    }

    /// <summary>The sample of a shared post can name another author.</summary>
    private bool HasChanged(RecentPost post, ReadSample read, Table[] tables) =>
        versions.Of(post.Key.Id, tables) > read.Since
        || versions.Of(post.Key.Topic, tables) > read.Since
        || versions.Of(post.Key.Author, tables) > read.Since
        || (read.Sample is { Author: var editor } && editor != post.Key.Author && versions.Of(editor, tables) > read.Since);
}
