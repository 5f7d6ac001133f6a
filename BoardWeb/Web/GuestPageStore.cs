using System.Collections.Concurrent;
using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Web;

/// <summary>
/// Holds the pages of <see cref="GuestPageCache"/>. New pages take turns in a small room. One that is requested again gets a place of its
/// own if one is free, and keeps it as long as it is in use. So no crawler can push it out. Thread-safe.
/// </summary>
internal sealed class GuestPageStore(TimeProvider time)
{
    /// <summary>The maximum size of the new pages (about 250), of those with a place, and of one page.</summary>
    private const int MaxNewBytes = 4 << 20,
        MaxPlacedBytes = 28 << 20,
        MaxPageBytes = 1 << 20;

    /// <summary>A page that is in use is rendered again before it is so old.</summary>
    private static readonly TimeSpan Unused = 2 * GuestPageCache.MaxAge;

    private static readonly TimeSpan SweepEvery = TimeSpan.FromSeconds(1);

    private readonly Cache<string, Entry> _new = new(MaxNewBytes) { SizeOf = entry => entry.Bytes };
    private readonly ConcurrentDictionary<string, Entry> _placed = new();
    private readonly Lock _changing = new();
    private long _freeBytes = MemoryBudget.Of(MaxPlacedBytes);
    private long _swept = time.GetTimestamp();

    /// <summary>The last page with this key, even if it is outdated.</summary>
    public GuestPage? Find(string key)
    {
        if (_placed.TryGetValue(key, out var placed))
            return placed.Page;
        if (_new.Last(key) is not { } entry || IsUnused(entry))
            return null;
        lock (_changing)
            if (TryPlace(key, entry))
                _new.Remove(key);
        return entry.Page;
    }

    public void Keep(string key, GuestPage page)
    {
        var entry = new Entry(page, page.Bytes + (sizeof(char) * key.Length));
        if (entry.Bytes > MaxPageBytes)
            return;
        lock (_changing)
        {
            if (!Free(key) || !TryPlace(key, entry))
                _new.Put(key, entry);
            if (time.GetElapsedTime(_swept) < SweepEvery)
                return;
            _swept = time.GetTimestamp();
            foreach (var unused in _placed.Where(each => IsUnused(each.Value)))
                Free(unused.Key);
        }
    }

    private bool IsUnused(Entry entry) => time.GetElapsedTime(entry.Page.Begun) > Unused;

    private bool TryPlace(string key, Entry entry)
    {
        if (entry.Bytes > _freeBytes || !_placed.TryAdd(key, entry))
            return false;
        _freeBytes -= entry.Bytes;
        return true;
    }

    private bool Free(string key)
    {
        if (!_placed.TryRemove(key, out var entry))
            return false;
        _freeBytes += entry.Bytes;
        return true;
    }

    private sealed record Entry(GuestPage Page, int Bytes);
}
