namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>All marks and levels of one reader. New marks can be added in any order, also twice, and while the stored ones are being read.
/// Thread-safe.</summary>
internal sealed class ReaderRows
{
    private readonly Dictionary<Guid, (MarkSet Marks, string? Level)> _subjects = [];
    private readonly Lock _gate = new();
    private volatile Task<bool>? _load;

    public int Count => _subjects.Count;

    /// <summary>Null until the stored rows have been read. False if they are too many.</summary>
    public bool? IsWhole => _load is { IsCompletedSuccessfully: true } load ? load.Result : null;

    /// <summary>Callers share one load, unless it has failed.</summary>
    /// <param name="load">Adds the stored rows, and returns <see cref="IsWhole"/>.</param>
    public Task<bool> LoadAsync(Func<Task<bool>> load)
    {
        lock (_gate)
            return _load is { IsFaulted: false, IsCanceled: false } begun ? begun : _load = load();
    }

    /// <param name="level">Null leaves it as it is.</param>
    public void Add(Guid subject, MarkSet marks, string? level = null)
    {
        lock (_gate)
        {
            var known = _subjects.GetValueOrDefault(subject);
            _subjects[subject] = (known.Marks.With(marks), level ?? known.Level);
        }
    }

    public ReaderSubject Find(Guid subject)
    {
        lock (_gate)
        {
            _subjects.TryGetValue(subject, out var own);
            _subjects.TryGetValue(MovedMarks.SubjectOf(subject), out var moved);
            return new(own.Marks, moved.Marks, own.Level);
        }
    }
}
