namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>
/// The rows of one reader about one topic or channel, folded. Rows can be added in any order and more than once. Thread-safe.
/// </summary>
internal sealed class ReaderSubject
{
    /// <summary>The latest row of each level.</summary>
    private (Guid Id, string Level)[] _levels = [];
    private Guid _mark;
    private volatile bool _isComplete;

    /// <summary>All rows that existed when this object was created have been added.</summary>
    public bool IsComplete
    {
        get => _isComplete;
        set => _isComplete = value;
    }

    /// <summary>The highest read mark; the empty id if there is none.</summary>
    public Guid Mark
    {
        get
        {
            lock (this)
                return _mark;
        }
    }

    /// <summary>One of <see cref="NotificationLevel.All"/>.</summary>
    public string Level => _levels.Length == 0 ? NotificationLevel.Normal : NotificationLevel.Of(_levels);

    /// <param name="level">Null for a read mark.</param>
    /// <param name="id">The last post that was read, or the id of the level's row.</param>
    public void Add(string? level, Guid id)
    {
        // A separate lock would add a third to the size of each object.
        lock (this)
        {
            if (level is null)
                _mark = id > _mark ? id : _mark;
            else if (!_levels.Any(known => known.Level == level && known.Id >= id))
                _levels = [.. _levels.Where(known => known.Level != level), (id, level)];
        }
    }
}
