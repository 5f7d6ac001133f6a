using System.Collections.Concurrent;
using System.Collections.Immutable;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <param name="Subject">A topic, a channel, or the account itself for its notifications.</param>
internal readonly record struct ReadMark(Guid Account, Guid Subject, Coverage Coverage)
{
    public (Guid, Guid) Key => (Account, Subject);
}

/// <summary>The read marks that wait for their batch. The pages of this node count them already. Thread-safe.</summary>
internal sealed class UnsavedMarks(Versions versions)
{
    private readonly ConcurrentDictionary<Guid, ImmutableDictionary<Guid, MarkSet>> _readers = [];
    private readonly Lock _gate = new();
    private int _count;

    /// <summary>The marks of each subject; null if the reader has none.</summary>
    public ImmutableDictionary<Guid, MarkSet>? Of(Guid account) => _readers.GetValueOrDefault(account);

    public MarkSet Of(Guid account, Guid subject) => Of(account)?.GetValueOrDefault(subject) ?? default;

    public List<ReadMark> Waiting() =>
        [
            .. from reader in _readers
            from marks in reader.Value
            from part in marks.Value.Parts
            select new ReadMark(reader.Key, marks.Key, part),
        ];

    /// <returns>False if <see cref="ReadMarks.MaxWaiting"/> others are waiting.</returns>
    public bool TryAdd(ReadMark mark)
    {
        lock (_gate)
        {
            var marks = Of(mark.Account) ?? [];
            var isNew = !marks.TryGetValue(mark.Subject, out var before);
            if (isNew && _count == ReadMarks.MaxWaiting)
                return false;
            _count += isNew ? 1 : 0;
            _readers[mark.Account] = marks.SetItem(mark.Subject, before.With(mark.Coverage));
        }
        Outdate(mark);
        return true;
    }

    /// <summary>A later mark for the same subject stays.</summary>
    /// <param name="isSaved">False if pages must stop counting it.</param>
    public void Remove(ReadMark mark, bool isSaved)
    {
        lock (_gate)
        {
            var parts = Of(mark.Account, mark.Subject).Parts;
            if (!parts.Contains(mark.Coverage))
                return;
            var rest = parts.Where(part => part != mark.Coverage).Aggregate(default(MarkSet), (all, part) => all.With(part));
            var marks = parts.Length == 1 ? Of(mark.Account)!.Remove(mark.Subject) : Of(mark.Account)!.SetItem(mark.Subject, rest);
            _count -= parts.Length == 1 ? 1 : 0;
            if (marks.IsEmpty)
                _readers.TryRemove(mark.Account, out _);
            else
                _readers[mark.Account] = marks;
        }
        if (!isSaved)
            Outdate(mark);
    }

    private void Outdate(ReadMark mark) => versions.Add(CoreTables.ReadMark, mark.Account, mark.Subject);
}
