using System.Collections.Concurrent;
using System.Collections.Immutable;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <param name="Subject">A topic, a channel, or the account itself for its notifications.</param>
internal readonly record struct ReadMark(Guid Account, Guid Subject, Guid UpTo)
{
    public (Guid, Guid) Key => (Account, Subject);
}

/// <summary>The read marks that wait for their batch. The pages of this node count them already. Thread-safe.</summary>
internal sealed class UnsavedMarks(Versions versions)
{
    private readonly ConcurrentDictionary<Guid, ImmutableDictionary<Guid, Guid>> _readers = [];
    private readonly Lock _gate = new();
    private int _count;

    /// <summary>The mark of each subject; null if the reader has none.</summary>
    public ImmutableDictionary<Guid, Guid>? Of(Guid account) => _readers.GetValueOrDefault(account);

    /// <param name="account">Null for those of all readers.</param>
    public List<ReadMark> Waiting(Guid? account) =>
        account is { } one
            ? [.. (Of(one) ?? []).Select(m => new ReadMark(one, m.Key, m.Value))]
            : [.. _readers.Keys.SelectMany(reader => Waiting(reader))];

    /// <returns>False if <see cref="ReadMarks.MaxWaiting"/> others are waiting.</returns>
    public bool TryAdd(ReadMark mark)
    {
        lock (_gate)
        {
            var marks = Of(mark.Account) ?? [];
            var isNew = !marks.TryGetValue(mark.Subject, out var before);
            if (isNew && _count == ReadMarks.MaxWaiting)
                return false;
            if (before >= mark.UpTo)
                return true;
            _count += isNew ? 1 : 0;
            _readers[mark.Account] = marks.SetItem(mark.Subject, mark.UpTo);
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
            if (Of(mark.Account) is not { } marks || marks.GetValueOrDefault(mark.Subject) != mark.UpTo)
                return;
            _count--;
            if (marks.Count == 1)
                _readers.TryRemove(mark.Account, out _);
            else
                _readers[mark.Account] = marks.Remove(mark.Subject);
        }
        if (!isSaved)
            Outdate(mark);
    }

    private void Outdate(ReadMark mark) => versions.Add(CoreTables.ReadMark, mark.Account, mark.Subject);
}
