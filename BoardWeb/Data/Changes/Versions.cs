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
    /// <summary>Subjects share this many versions, 1 MiB. Sharing one only causes a needless query.</summary>
    private const int Slots = 1 << 17;

    private readonly long[] _slots = new long[Slots];
    private readonly Lock _adding = new();
    private long _now,
        _all;

    public long Now => Volatile.Read(ref _now);

    /// <summary>When any row of these tables last changed.</summary>
    public long Of(params ReadOnlySpan<Table> tables) => Latest([], tables);

    /// <summary>When a row of these tables with this subject last changed.</summary>
    public long Of(Guid subject, params ReadOnlySpan<Table> tables)
    {
        Span<byte> bytes = stackalloc byte[16];
        subject.TryWriteBytes(bytes, bigEndian: true, out _);
        return Latest(bytes, tables);
    }

    /// <inheritdoc cref="Of(Guid, ReadOnlySpan{Table})"/>
    public long Of(string subject, params ReadOnlySpan<Table> tables) => Latest(Encoding.UTF8.GetBytes(subject), tables);

    /// <summary>A row has changed, and can be read.</summary>
    /// <param name="subjects">Ids, texts or their bytes.</param>
    public virtual void Add(Table table, params IEnumerable<object?> subjects)
    {
        // The rows of an import have old ids, so it is not known which they are.
        if (table == CoreTables.ImportNote)
            AddAll();
        lock (_adding)
        {
            var now = Interlocked.Increment(ref _now);
            foreach (var subject in subjects.Append(""))
                Volatile.Write(ref _slots[SlotOf(table, BytesOf(subject))], now);
        }
    }

    /// <summary>Any row may have changed.</summary>
    public virtual void AddAll()
    {
        lock (_adding)
            Volatile.Write(ref _all, Interlocked.Increment(ref _now));
    }

    private long Latest(ReadOnlySpan<byte> subject, ReadOnlySpan<Table> tables)
    {
        var latest = Volatile.Read(ref _all);
        foreach (var table in tables)
            latest = Math.Max(latest, Volatile.Read(ref _slots[SlotOf(table, subject)]));
        return latest;
    }

    private static byte[] BytesOf(object? subject) =>
        subject is Guid id ? Ids.Bytes(id) : subject as byte[] ?? Encoding.UTF8.GetBytes($"{subject}");

    private static int SlotOf(Table table, ReadOnlySpan<byte> subject)
    {
        var hash = new HashCode();
        hash.Add(RuntimeHelpers.GetHashCode(table));
        hash.AddBytes(subject);
        return hash.ToHashCode() & (Slots - 1);
    }
}
