using Connect.Node.Database;

namespace Connect.BoardWeb.Data.Writes;

/// <summary>Counts the commits of this node that others can notice, and remembers which topics they can have changed. One thread adds, and
/// all can read.</summary>
public sealed class VisibleChanges
{
    /// <summary>Topics share this many counters. Sharing one only causes a needless query.</summary>
    private const int Slots = 4096;

    private readonly long[] _replies = new long[Slots];
    private long _count,
        _other;

    /// <summary>The number of such commits since the start.</summary>
    public long Count => Volatile.Read(ref _count);

    /// <summary>The <see cref="Count"/> after the last commit that was not just replies in other topics.</summary>
    public long LastOf(Guid topic) => Math.Max(Volatile.Read(ref _other), Volatile.Read(ref _replies[SlotOf(topic)]));

    /// <param name="writes">The rows of each write in a transaction that was committed.</param>
    public void Add(IEnumerable<IReadOnlyList<NewRow>> writes)
    {
        var visible = writes
            .Where(rows => rows.Any(r => r.Table.Name is not ("read_mark" or BoardSchema.DrawingEdit or BoardSchema.Document)))
            .ToList();
        if (visible.Count == 0)
            return;
        var count = Interlocked.Increment(ref _count);
        foreach (var rows in visible)
            if (rows[0].PostedIn is { } topic && rows.Skip(1).All(r => r.Table.Name is "read_mark" or "attention" or "mention"))
                Volatile.Write(ref _replies[SlotOf(topic)], count);
            else
                Volatile.Write(ref _other, count);
    }

    private static uint SlotOf(Guid topic) => (uint)topic.GetHashCode() % Slots;
}
