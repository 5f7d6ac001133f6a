using System.Collections.Concurrent;

namespace Connect.BoardWeb.Data;

/// <summary>
/// A small cache with a maximum size. When it is full, all entries are removed, which needs no record of their use. Callers decide which
/// age is acceptable. Thread-safe.
/// </summary>
/// <param name="most">The maximum sum of the sizes of all entries.</param>
public sealed class BoundedCache<TKey, TValue>(int most, TimeProvider time)
    where TKey : notnull
{
    private readonly ConcurrentDictionary<TKey, (TValue Value, long Since, long Version, int Size)> _known = new();
    private readonly Lock _changing = new();
    private long _size;

    /// <summary>The value and its age; null if there is none.</summary>
    /// <param name="version">The current version of the data. Entries of other versions are ignored.</param>
    public (TValue Value, TimeSpan Age)? Find(TKey key, long version = 0) =>
        _known.TryGetValue(key, out var known) && known.Version == version ? (known.Value, time.GetElapsedTime(known.Since)) : null;

    /// <param name="version">The version before the value was read.</param>
    /// <param name="size">The size of the entry, for example in bytes. By default, entries are only counted.</param>
    public void Put(TKey key, TValue value, long version = 0, int size = 1)
    {
        lock (_changing)
        {
            _size += size - _known.GetValueOrDefault(key).Size;
            if (_size > most)
            {
                _known.Clear();
                _size = size;
            }
            _known[key] = (value, time.GetTimestamp(), version, size);
        }
    }

    public void Forget(TKey key)
    {
        lock (_changing)
            if (_known.TryRemove(key, out var known))
                _size -= known.Size;
    }
}
