using System.Runtime.CompilerServices;
using System.Text;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Changes;

/// <summary>
/// A logical clock that tells when rows last changed. A subject of a row is its id or a value in a followed column. What was read after
/// <see cref="Now"/> is valid as long as the versions of its rows are not higher. Thread-safe.
/// </summary>
/// <param name="slots">Subjects share this many versions, a power of two. Each has two, and the lower one counts. With one, a subject that
/// shares it with a busy table would need a query after each row, as long as the process runs.</param>
public class Versions(int slots = Versions.ForMinutes)
{
    /// <summary>8 MiB. A subject that has not changed seems changed after 30,000 other rows in 3 of 100 cases. Members come back after
    /// minutes, and must still find their values.</summary>
    private const int ForMinutes = 1 << 20;

    /// <summary>1 MiB, for versions that are compared with those of a few seconds ago.</summary>
    internal const int ForSeconds = 1 << 17;

    /// <summary>A third version is shared only between tables. So the new ids of a busy table do not outdate the subjects of quiet
    /// ones.</summary>
    private const int TableSlots = 1 << 12;

    /// <summary>Its pages take memory only when they are written, so the collector must not copy it.</summary>
    private readonly long[] _slots = GC.AllocateArray<long>(slots, pinned: true);
    private readonly long[] _tables = new long[TableSlots];
    private readonly Lock _adding = new();
    private long _now,
        _all;

    /// <summary>Raised after <see cref="Add"/> with its arguments, and after <see cref="AddAll"/> with no table. Handlers must be short,
    /// because writers and pages wait for them.</summary>
    public event Action<Table?, ReadOnlySpan<object?>>? Added;

    public long Now => Volatile.Read(ref _now);

    /// <summary>When any row of these tables last changed.</summary>
    public long Of(params ReadOnlySpan<Table> tables) => Latest(0, tables);

    /// <summary>When a row of these tables with this subject last changed.</summary>
    public long Of(Guid subject, params ReadOnlySpan<Table> tables) => Latest(subject.GetHashCode(), tables);

    /// <inheritdoc cref="Of(Guid, ReadOnlySpan{Table})"/>
    public long Of(string subject, params ReadOnlySpan<Table> tables) => Latest(HashOf(subject), tables);

    /// <summary>When a row of these tables with one of these subjects last changed.</summary>
    public long OfAny(List<Guid> subjects, params ReadOnlySpan<Table> tables)
    {
        var latest = Volatile.Read(ref _all);
        foreach (var table in tables)
        {
            var (hash, ofTable) = (RuntimeHelpers.GetHashCode(table), Volatile.Read(ref _tables[SlotOf(table)]));
            for (var i = 0; i < subjects.Count && ofTable > latest; i++)
                latest = Later(latest, ofTable, SlotsOf(hash, subjects[i].GetHashCode()));
        }
        return latest;
    }

    /// <summary>A row has changed, and can be read.</summary>
    /// <param name="subjects">Ids, texts or their bytes.</param>
    public virtual void Add(Table table, params ReadOnlySpan<object?> subjects)
    {
        // The rows of an import have old ids, so it is not known which they are.
        if (table == CoreTables.ImportNote)
            AddAll();
        lock (_adding)
        {
            var now = _now + 1;
            Volatile.Write(ref _tables[SlotOf(table)], now);
            Write(table, 0, now);
            foreach (var subject in subjects)
                Write(table, HashOf(subject), now);
            // Last, so that a reader of the new time finds all its versions.
            Volatile.Write(ref _now, now);
        }
        Added?.Invoke(table, subjects);
    }

    /// <summary>Any row may have changed.</summary>
    public virtual void AddAll()
    {
        lock (_adding)
        {
            Volatile.Write(ref _all, _now + 1);
            Volatile.Write(ref _now, _all);
        }
        Added?.Invoke(null, []);
    }

    private void Write(Table table, int subject, long now)
    {
        var (first, second) = SlotsOf(RuntimeHelpers.GetHashCode(table), subject);
        Volatile.Write(ref _slots[first], now);
        Volatile.Write(ref _slots[second], now);
    }

    private long Latest(int subject, ReadOnlySpan<Table> tables)
    {
        var latest = Volatile.Read(ref _all);
        foreach (var table in tables)
        {
            var ofTable = Volatile.Read(ref _tables[SlotOf(table)]);
            if (ofTable > latest)
                latest = Later(latest, ofTable, SlotsOf(RuntimeHelpers.GetHashCode(table), subject));
        }
        return latest;
    }

    /// <summary>The version of a subject, or <paramref name="latest"/> if that is higher.</summary>
    private long Later(long latest, long ofTable, (int First, int Second) at)
    {
        var version = Math.Min(ofTable, Volatile.Read(ref _slots[at.First]));
        return version > latest ? Math.Max(latest, Math.Min(version, Volatile.Read(ref _slots[at.Second]))) : latest;
    }

    /// <summary>An id or a text has the same hash as its bytes.</summary>
    private static int HashOf(object? subject) =>
        subject switch
        {
            Guid id => id.GetHashCode(),
            null => "".GetHashCode(StringComparison.Ordinal),
            // A text of 16 bytes cannot be told from an id.
            string { Length: not 16 } text when Ascii.IsValid(text) => text.GetHashCode(StringComparison.Ordinal),
            byte[] { Length: 16 } id => Ids.Of(id).GetHashCode(),
            byte[] text => Encoding.UTF8.GetString(text).GetHashCode(StringComparison.Ordinal),
            _ => HashOf(Encoding.UTF8.GetBytes($"{subject}")),
        };

    private static int SlotOf(Table table) => RuntimeHelpers.GetHashCode(table) & (TableSlots - 1);

    /// <summary>A list asks for a thousand versions, so this uses only the finalizer of SplitMix64.</summary>
    private (int First, int Second) SlotsOf(int table, int subject)
    {
        var hash = ((ulong)table << 32) | (uint)subject;
        hash = (hash ^ (hash >> 30)) * 0xBF58476D1CE4E5B9;
        hash = (hash ^ (hash >> 27)) * 0x94D049BB133111EB;
        hash ^= hash >> 31;
        return ((int)hash & (_slots.Length - 1), (int)(hash >> 32) & (_slots.Length - 1));
    }
}
