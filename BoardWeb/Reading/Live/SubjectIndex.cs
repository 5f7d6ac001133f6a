namespace Connect.BoardWeb.Reading.Live;

/// <summary>Finds the listeners that wait for changes of a subject, such as a topic or an account. Not thread-safe.</summary>
internal sealed class SubjectIndex<T>
    where T : class
{
    private readonly Dictionary<Guid, HashSet<T>> _listeners = [];
    private readonly Dictionary<T, Guid[]> _subjects = [];

    public IEnumerable<T> Of(Guid subject) => _listeners.GetValueOrDefault(subject) ?? Enumerable.Empty<T>();

    /// <summary>Replaces the subjects of a listener.</summary>
    public void Set(T listener, Guid[] subjects)
    {
        if (_subjects.TryGetValue(listener, out var former))
        {
            if (former.AsSpan().SequenceEqual(subjects))
                return;
            Remove(listener, former.Except(subjects));
        }
        _subjects[listener] = subjects;
        foreach (var subject in subjects)
        {
            if (!_listeners.TryGetValue(subject, out var others))
                _listeners[subject] = others = [];
            others.Add(listener);
        }
    }

    public void Remove(T listener)
    {
        if (_subjects.Remove(listener, out var former))
            Remove(listener, former);
    }

    private void Remove(T listener, IEnumerable<Guid> subjects)
    {
        foreach (var subject in subjects)
            if (_listeners.TryGetValue(subject, out var all) && all.Remove(listener) && all.Count == 0)
                _listeners.Remove(subject);
    }
}
