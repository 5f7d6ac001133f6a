using System.Runtime.CompilerServices;
using System.Text;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Changes;

/// <summary>
/// A logical clock that tells when rows last changed. A subject of a row is its id or a value in a followed column. What was read after
/// <see cref="Now"/> is valid as long as the versions of its rows are not higher. Thread-safe.
/// </summary>
public class Versions
{
    /// <summary>Subjects share this many versions, 1 MiB. Each has two, and the lower one counts. With one, a subject that
    /// shares it with a busy table would need a query after each row, as long as the process runs.</summary>
    private const int Slots = 1 << 17;

    private readonly long[] _slots = new long[Slots];
    private readonly Lock _adding = new();
    private long _now,
        _all;

    public long Now => Volatile.Read(ref _now);

    /// <summary>When any row of these tables last changed.</summary>
    public long Of(params ReadOnlySpan<Table> tables) => Latest(0, tables);

    /// <summary>When a row of these tables with this subject last changed.</summary>
    public long Of(Guid subject, params ReadOnlySpan<Table> tables) => Latest(subject.GetHashCode(), tables);

    /// <inheritdoc cref="Of(Guid, ReadOnlySpan{Table})"/>
    public long Of(string subject, params ReadOnlySpan<Table> tables) => Latest(HashOf(subject), tables);

    /// <summary>A row has changed, and can be read.</summary>
    /// <param name="subjects">Ids, texts or their bytes.</param>
    public virtual void Add(Table table, params ReadOnlySpan<object?> subjects)
    {
        // The rows of an import have old ids, so it is not known which they are.
        if (table == CoreTables.ImportNote)
            AddAll();
        lock (_adding)
        {
            var now = Interlocked.Increment(ref _now);
            Write(table, 0, now);
            foreach (var subject in subjects)
                Write(table, HashOf(subject), now);
        }
    }

    /// <summary>Any row may have changed.</summary>
    public virtual void AddAll()
    {
        lock (_adding)
            Volatile.Write(ref _all, Interlocked.Increment(ref _now));
    }

    private void Write(Table table, int subject, long now)
    {
        Volatile.Write(ref Slot(table, subject, 0), now);
        Volatile.Write(ref Slot(table, subject, 1), now);
    }

    private long Latest(int subject, ReadOnlySpan<Table> tables)
    {
        var latest = Volatile.Read(ref _all);
        foreach (var table in tables)
            latest = Math.Max(latest, Math.Min(Volatile.Read(ref Slot(table, subject, 0)), Volatile.Read(ref Slot(table, subject, 1))));
        return latest;
    }

    /// <summary>An id or a text has the same hash as its bytes.</summary>
    private static int HashOf(object? subject) =>
        subject switch
        {
            Guid id => id.GetHashCode(),
            byte[] { Length: 16 } id => Ids.Of(id).GetHashCode(),
            byte[] text => Encoding.UTF8.GetString(text).GetHashCode(StringComparison.Ordinal),
            _ => HashOf(Encoding.UTF8.GetBytes($"{subject}")),
        };

    private ref long Slot(Table table, int subject, int which) =>
        ref _slots[HashCode.Combine(RuntimeHelpers.GetHashCode(table), subject, which) & (Slots - 1)];
}
