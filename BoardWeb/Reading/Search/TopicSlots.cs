using SQLitePCL;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>
/// The short numbers that stand for topics in an <see cref="IndexRow"/>. A topic needs one for each post that it has in the same tick, so
/// most have one. They differ between nodes, and must decide no order. In memory, each takes 20 bytes. One thread writes, and any may read.
/// </summary>
internal sealed class TopicSlots(SqliteStatements statements)
{
    public const string Table = """
        CREATE TABLE slot (number INTEGER PRIMARY KEY, topic BLOB NOT NULL, first INTEGER NOT NULL);
        CREATE INDEX slot_by_topic ON slot (topic);
        """;

    private static readonly string NextFree = $"""
        SELECT number FROM slot WHERE topic = ?1 AND number > ?2 AND NOT EXISTS (
          SELECT 1 FROM entry WHERE place >= ?3 + (number << {IndexRow.SlotShift}) AND place < ?3 + ((number + 1) << {IndexRow.SlotShift})
        ) ORDER BY number LIMIT 1
        """;

    private volatile Slot[] _slots = new Slot[64];
    private int _count;

    public Guid TopicOf(long row) => _slots[IndexRow.SlotOf(row)].Topic;

    /// <summary>The same number for all rows of a topic.</summary>
    public int KeyOf(long row) => _slots[IndexRow.SlotOf(row)].First;

    /// <summary>Reads them from the file. Call it again after a transaction that was not saved.</summary>
    public void Load()
    {
        _count = 0;
        foreach (var slot in statements.Rows("SELECT topic, first FROM slot ORDER BY number", SlotIn))
            Add(slot);

        static Slot SlotIn(sqlite3_stmt row) => new(SqliteStatements.IdIn(row, 0), raw.sqlite3_column_int(row, 1));
    }

    /// <summary>A slot of a topic that has no entry in the tick of a post.</summary>
    /// <param name="taken">All slots of the topic up to this one are known to have one; -1 if none is.</param>
    /// <exception cref="InvalidOperationException">There are too many topics.</exception>
    public int FreeFor(Guid post, Guid topic, int taken)
    {
        if (statements.Number(NextFree, topic, (long)taken, IndexRow.FirstAt(post)) is { } free)
            return (int)free;
        if (_count == IndexRow.MaxSlots)
            throw new InvalidOperationException($"The search index has room for {IndexRow.MaxSlots} topics.");
        var first = statements.Number("SELECT first FROM slot WHERE topic = ?1 LIMIT 1", topic) ?? _count;
        statements.Run("INSERT INTO slot VALUES (?1, ?2, ?3)", (long)_count, topic, first);
        Add(new(topic, (int)first));
        return _count - 1;
    }

    private void Add(Slot slot)
    {
        var slots = _slots;
        if (_count == slots.Length)
            Array.Resize(ref slots, 2 * _count);
        slots[_count++] = slot;
        _slots = slots;
    }

    /// <param name="First">The lowest slot of the topic.</param>
    private readonly record struct Slot(Guid Topic, int First);
}
