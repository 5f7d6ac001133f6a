using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.Node.Database;

namespace Connect.BoardWeb.Moderation.People;

/// <summary>All members in memory, sorted by their last visit and by the words of their names. A page reads only the shortest list that
/// has its members. About 350 bytes for each member. Thread-safe, without I/O.</summary>
/// <param name="mergedInto">As <see cref="MergedAccounts.Into(Guid)"/>.</param>
public sealed class MemberTable(Func<Guid, RemainingAccount?> mergedInto)
{
    /// <summary>In a longer list, a search uses the sorted words.</summary>
    public const int MaxSearched = 2000;

    private static readonly Comparer<(string Word, Guid Id)> ByWord = Comparer<(string Word, Guid Id)>.Create(
        (a, b) => string.CompareOrdinal(a.Word, b.Word) is not 0 and var order ? order : a.Id.CompareTo(b.Id)
    );

    private readonly Lock _gate = new();
    private readonly Dictionary<Guid, MemberEntry> _entries = [];
    private readonly SortedSet<(long Visit, Guid Id)> _all = [];
    private readonly Dictionary<object, SortedSet<(long Visit, Guid Id)>> _lists = [];
    private readonly SortedSet<(string Word, Guid Id)> _words = new(ByWord);

    /// <summary>The number of accounts that were created on each day, in UTC.</summary>
    private readonly Dictionary<DateTime, int> _joined = [];

    public int Count
    {
        get
        {
            lock (_gate)
                return _entries.Count;
        }
    }

    public int JoinedOn(DateTime day)
    {
        lock (_gate)
            return _joined.GetValueOrDefault(day);
    }

    public MemberEntry? Find(Guid id)
    {
        lock (_gate)
            return _entries.GetValueOrDefault(id);
    }

    /// <param name="entry">Null removes the member.</param>
    public void Set(Guid id, MemberEntry? entry)
    {
        lock (_gate)
        {
            if (_entries.Remove(id, out var before))
            {
                foreach (var list in ListsOf(before))
                    list.Remove(before.Place);
                _words.ExceptWith(before.Words.Select(word => (word, id)));
                _joined[DayOf(id)]--;
            }
            if (entry is null)
                return;
            _entries[id] = entry;
            foreach (var list in ListsOf(entry))
                list.Add(entry.Place);
            foreach (var word in entry.Words)
                _words.Add((word, id));
            _joined[DayOf(id)] = _joined.GetValueOrDefault(DayOf(id)) + 1;
        }
    }

    /// <summary>The latest visitor first, and then the newest account. A search among many members is sorted by name.</summary>
    /// <param name="after">The <see cref="MemberEntry.Place"/> of the last member on the previous page; null for the first page.</param>
    public List<MemberEntry> Find(MemberFilter filter, DateTimeOffset now, (long Visit, Guid Id)? after, int limit)
    {
        var key = AccountName.KeyOf(AccountName.Split(filter.Name).Name);
        var (since, until) = filter.VisitsAt(now);
        object?[] wanted = [filter.Standing, filter.Role, filter.Group];
        lock (_gate)
        {
            var lists = wanted.OfType<object>().Where(MemberEntry.HasList).Select(name => _lists.GetValueOrDefault(name) ?? []);
            var shortest = lists.Append(_all).MinBy(list => list.Count)!;
            var found = key.Length > 0 && shortest.Count > MaxSearched ? Named(key, after?.Id) : Visited(shortest, since, until, after);
            return [.. found.Where(Matches).Take(limit)];
        }

        bool Matches(MemberEntry entry) =>
            entry.Visit >= since
            && entry.Visit <= until
            && (key.Length == 0 || entry.WordWith(key) is not null)
            && (filter.Role is null || entry.Role == filter.Role)
            && (filter.Group is not { } group || Array.IndexOf<object>(entry.Lists, group) >= 0)
            && (filter.Standing is null || StandingOf(entry, now) == filter.Standing);
    }

    /// <summary>The members whose names have words that begin with all of these. Whole names come first. The order does not depend on
    /// visits, which only the staff may know.</summary>
    /// <param name="wanted">For each of at least one word, the keys of its spellings.</param>
    public List<Guid> WithWords(IReadOnlyList<string[]> wanted, int limit)
    {
        var whole = string.Join('-', wanted.Select(keys => keys[0]));
        var beginnings = wanted.MaxBy(keys => keys[0].Length)!.Prepend(whole).Distinct();
        lock (_gate)
            return
            [
                .. beginnings
                    .SelectMany(key => Named(key, null).Take(MaxSearched))
                    .Where(entry => wanted.All(keys => keys.Any(key => entry.WordWith(key) is not null)))
                    .OrderBy(entry => entry.WordWith(whole) == whole ? entry.Words.Length : int.MaxValue)
                    .Select(entry => entry.Id)
                    .Distinct()
                    .Take(limit),
            ];
    }

    private static DateTime DayOf(Guid id) => Uuid7.TimeOf(id).UtcDateTime.Date;

    private Standing StandingOf(MemberEntry entry, DateTimeOffset now) =>
        entry.Decided is { } account ? Standings.Of(account with { MergedInto = mergedInto(entry.Id) }, now) : Standing.Member;

    private IEnumerable<SortedSet<(long Visit, Guid Id)>> ListsOf(MemberEntry entry)
    {
        yield return _all;
        foreach (var name in entry.Lists)
        {
            if (!_lists.TryGetValue(name, out var list))
                _lists[name] = list = [];
            yield return list;
        }
    }

    private IEnumerable<MemberEntry> Visited(SortedSet<(long Visit, Guid Id)> list, long since, long until, (long Visit, Guid Id)? after)
    {
        var last = after is { } cursor && cursor.Visit <= until ? cursor : (Visit: until, Id: Guid.AllBitsSet);
        return last.Visit < since
            ? []
            : list.GetViewBetween((since, Guid.Empty), last).Reverse().Where(place => place != last).Select(place => _entries[place.Id]);
    }

    /// <summary>A member with several such words comes only at the first one.</summary>
    private IEnumerable<MemberEntry> Named(string key, Guid? after)
    {
        var first = after is { } id && _entries.GetValueOrDefault(id)?.WordWith(key) is { } word ? (word, id) : (key, Guid.Empty);
        var last = (key + char.MaxValue, Guid.AllBitsSet);
        return ByWord.Compare(first, last) > 0
            ? []
            : _words
                .GetViewBetween(first, last)
                .Where(place => place.Id != after && _entries[place.Id].WordWith(key) == place.Word)
                .Select(place => _entries[place.Id]);
    }
}
