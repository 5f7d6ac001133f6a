using Connect.Node.Presence;

namespace Connect.BoardWeb.Reading.Presence;

/// <summary>Counts the open pages of one topic on this node. A page that comes or goes needs no look at the others. Not
/// thread-safe.</summary>
public sealed class PresenceTally(Guid topic)
{
    /// <summary>As in <see cref="TopicPresence.Of"/>. A name that changes only its case is another entry.</summary>
    private static readonly Comparer<PresentPerson> ByName = Comparer<PresentPerson>.Create(
        (one, other) =>
            (StringComparer.OrdinalIgnoreCase.Compare(one.Name, other.Name), one.Id.CompareTo(other.Id)) switch
            {
                (0, 0) => string.CompareOrdinal(one.Name, other.Name),
                (0, var byId) => byId,
                var (byName, _) => byName,
            }
    );

    private readonly SortedDictionary<PresentPerson, int> _pages = new(ByName);
    private int _guests;
    private TopicPresence? _readers;

    public TopicPresence Readers =>
        _readers ??= new(
            topic,
            [.. _pages.Keys.Take(TopicPresence.MaxPeople)],
            Math.Max(0, _pages.Count - TopicPresence.MaxPeople),
            _guests
        );

    /// <param name="person">Null for a guest.</param>
    /// <param name="pages">1 for a page that was opened, and -1 for one that was closed.</param>
    public void Add(PresentPerson? person, int pages)
    {
        _readers = null;
        if (person is null)
            _guests += pages;
        else if (_pages.GetValueOrDefault(person) + pages is > 0 and var open)
            _pages[person] = open;
        else
            _pages.Remove(person);
    }
}
