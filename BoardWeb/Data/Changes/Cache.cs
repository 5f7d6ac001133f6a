using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace Connect.BoardWeb.Data.Changes;

/// <summary>
/// Keeps values until their rows change. Callers that need a missing value at the same time share one load. When the cache is full, the
/// least recently used values leave it. Values that are used only once, as by a crawler, do not push out those that were used again.
/// Thread-safe.
/// </summary>
/// <param name="capacity">The maximum number of values, or the maximum sum of <see cref="SizeOf"/>. <see cref="MemoryBudget"/>
/// reduces it on a small machine.</param>
/// <param name="versions">Null if the values depend only on their keys.</param>
/// <param name="versionOf">When the rows of a value last changed, by <paramref name="versions"/>.</param>
public sealed class Cache<TKey, TValue>(long capacity, Versions? versions = null, Func<TKey, TValue, long>? versionOf = null)
    where TKey : notnull
{
    /// <summary>The share of the values that leave a full cache. Each time, all values are sorted by their last use.</summary>
    private const double Evicted = 0.2;

    /// <summary>The share of the capacity in which values that were used again are safe from new ones.</summary>
    private const double Protected = 0.6;

    private readonly long _capacity = MemoryBudget.Of(capacity);
    private readonly ConcurrentDictionary<TKey, Entry> _entries = new();
    private readonly ConcurrentDictionary<TKey, Task<Load>> _loads = new();
    private readonly Lock _storing = new();
    private long _size;

    /// <summary>Orders the uses. Only storing advances it, so that most reads write nothing to shared memory.</summary>
    private long _stored;

    /// <summary>The size of a value, for example in bytes. Values that are larger than the capacity are not kept.</summary>
    public Func<TValue, long> SizeOf { get; init; } = _ => 1;

    /// <summary>Compares the versions of a value only once until the next row arrives. Then they must change only together with <see
    /// cref="Versions.Now"/>, unlike <see cref="ChangeFeed.SteppedAt"/>.</summary>
    public bool ChecksOnce { get; init; }

    private long Now => versions?.Now ?? 0;

    /// <summary>False if there is no valid value.</summary>
    public bool TryGet(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var entry = Use(key);
        var isValid = entry is not null && IsValid(key, entry);
        value = isValid ? entry!.Value : default;
        return isValid;
    }

    /// <summary>The last value, even if it is outdated; the default if there is none.</summary>
    public TValue? Last(TKey key) => Use(key) is { } entry ? entry.Value : default;

    /// <summary>A value that includes all changes that the versions had counted before this call.</summary>
    /// <param name="load">Must have a deadline, and must not end with its request. All waiting callers get its exception.</param>
    /// <param name="cancel">Ends only the wait.</param>
    public ValueTask<TValue> GetAsync(TKey key, Func<Task<TValue>> load, CancellationToken cancel) =>
        TryGet(key, out var value) ? new(value) : new(GetMissingAsync(key, load, cancel));

    /// <summary>As <see cref="GetAsync"/>, with one load for all missing keys. Keys that the load leaves out are left out.</summary>
    public Task<Dictionary<TKey, TValue>> GetAllAsync(
        IEnumerable<TKey> keys,
        Func<List<TKey>, Task<Dictionary<TKey, TValue>>> load,
        CancellationToken cancel
    )
    {
        var (asked, found) = (Now, new Dictionary<TKey, TValue>(keys.TryGetNonEnumeratedCount(out var count) ? count : 0));
        return AddKnown(keys, found) is { } missing ? AddMissingAsync(missing, found, asked, load, cancel) : Task.FromResult(found);
    }

    /// <param name="since">The time of the versions before the value was read. Only a cache with versions needs it.</param>
    public void Put(TKey key, TValue value, long since = 0)
    {
        var entry = new Entry(value, since, SizeOf(value));
        lock (_storing)
        {
            entry.Used = _stored += 2;
            if (entry.Size > _capacity)
            {
                Drop(key);
                return;
            }
            if (_entries.TryGetValue(key, out var replaced))
            {
                _size -= replaced.Size;
                entry.Used++;
            }
            _entries[key] = entry;
            if ((_size += entry.Size) > _capacity)
                MakeRoomFor(entry);
        }
    }

    /// <summary>Asks <see cref="SizeOf"/> again for a value that has grown.</summary>
    public void Resize(TKey key)
    {
        lock (_storing)
            if (_entries.TryGetValue(key, out var entry))
                Put(key, entry.Value, entry.Since);
    }

    public void Remove(TKey key)
    {
        lock (_storing)
            Drop(key);
    }

    private Entry? Use(TKey key)
    {
        if (_entries.TryGetValue(key, out var entry) && entry.Used <= _stored)
            entry.Used = _stored + 1;
        return entry;
    }

    private void Drop(TKey key)
    {
        if (_entries.TryRemove(key, out var entry))
            _size -= entry.Size;
    }

    private void MakeRoomFor(Entry added)
    {
        var entries = _entries.ToArray();
        var uses = Array.ConvertAll(entries, each => each.Value.Used);
        Array.Sort(uses, entries);
        var room = _capacity * Protected;
        for (var i = entries.Length - 1; i >= 0; i--)
            if (long.IsOddInteger(uses[i]) && (room -= entries[i].Value.Size) >= 0)
                uses[i] += _stored;
        Array.Sort(uses, entries);
        for (var i = 0; i < entries.Length && (i < entries.Length * Evicted || _size > _capacity); i++)
            if (entries[i].Value != added)
                Drop(entries[i].Key);
    }

    /// <returns>The keys without a valid value; null if there are none.</returns>
    private HashSet<TKey>? AddKnown(IEnumerable<TKey> keys, Dictionary<TKey, TValue> found)
    {
        HashSet<TKey>? missing = null;
        foreach (var key in keys)
            if (TryGet(key, out var value))
                found[key] = value;
            else
                (missing ??= []).Add(key);
        return missing;
    }

    private async Task<TValue> GetMissingAsync(TKey key, Func<Task<TValue>> load, CancellationToken cancel) =>
        (await GetAllAsync([key], async _ => new() { [key] = await load() }, cancel))[key];

    private async Task<Dictionary<TKey, TValue>> AddMissingAsync(
        HashSet<TKey> keys,
        Dictionary<TKey, TValue> found,
        long asked,
        Func<List<TKey>, Task<Dictionary<TKey, TValue>>> load,
        CancellationToken cancel
    )
    {
        for (var missing = keys; missing is not null; missing = AddKnown(missing, found))
        {
            cancel.ThrowIfCancellationRequested();
            var own = new TaskCompletionSource<Load>(TaskCreationOptions.RunContinuationsAsynchronously);
            var loads = missing.ToLookup(key => _loads.GetOrAdd(key, own.Task));
            if (loads.Contains(own.Task))
                _ = LoadAsync([.. loads[own.Task]], load).ContinueWith(own.SetFromTask, TaskScheduler.Default);
            foreach (var some in loads)
            {
                var (values, since) = await some.Key.WaitAsync(cancel);
                // A load that began before this call can have missed a change. The next one cannot.
                if (since < asked)
                    continue;
                missing.ExceptWith(some);
                foreach (var key in some.Where(values.ContainsKey))
                    found[key] = values[key];
            }
        }
        return found;
    }

    private bool IsValid(TKey key, Entry entry)
    {
        var now = Now;
        if (entry.ValidAt == now)
            return true;
        if (versionOf!(key, entry.Value) > entry.Since)
            return false;
        if (ChecksOnce)
            entry.ValidAt = now;
        return true;
    }

    private async Task<Load> LoadAsync(List<TKey> keys, Func<List<TKey>, Task<Dictionary<TKey, TValue>>> load)
    {
        try
        {
            var since = Now;
            var values = await load(keys);
            foreach (var (key, value) in values)
                Put(key, value, since);
            return new(values, since);
        }
        finally
        {
            keys.ForEach(key => _loads.TryRemove(key, out _));
        }
    }

    private sealed class Entry(TValue value, long since, long size)
    {
        public TValue Value => value;

        public long Since { get; } = since;

        public long ValidAt { get; set; } = since;

        public long Size => size;

        /// <summary>Even until the value is used again.</summary>
        public long Used { get; set; }
    }

    private sealed record Load(Dictionary<TKey, TValue> Values, long Since);
}
