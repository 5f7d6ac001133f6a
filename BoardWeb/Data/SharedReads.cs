using System.Data.Common;
using Connect.Node.Database;

namespace Connect.BoardWeb.Data;

/// <summary>
/// Reads the keys of a crowd with one query, because the server needs more time to plan a statement than to find a row. A single caller
/// gets its query at once. Those who come meanwhile share the next one, which begins after their calls. Thread-safe.
/// </summary>
public sealed class SharedReads<TKey, TValue>(BoardDatabase database, TimeProvider time)
    where TKey : notnull
    where TValue : class
{
    /// <summary>The maximum number of keys in one query.</summary>
    private const int MaxKeys = 100;

    /// <summary>How long a query waits for the one before. So a slow query or a silent server adds little to a deadline. 100 ms.</summary>
    private readonly TimeSpan _maxPause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private Task<Dictionary<TKey, TValue>> _last = Task.FromResult(new Dictionary<TKey, TValue>());

    /// <summary>The keys of the last query; null if it has begun.</summary>
    private HashSet<TKey>? _open;

    /// <param name="query">The same in each call. If it fails for several keys while the server answers, it runs again for each.</param>
    /// <param name="cancel">Ends only the wait.</param>
    /// <returns>Null if the query leaves the key out.</returns>
    /// <inheritdoc cref="BoardDatabase.ReadAsync" path="/exception"/>
    public async Task<TValue?> FindAsync(TKey key, Func<DbConnection, List<TKey>, Dictionary<TKey, TValue>> query, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        Task<Dictionary<TKey, TValue>> shared;
        HashSet<TKey> keys;
        lock (_gate)
        {
            keys = _open is { Count: < MaxKeys } ? _open : [];
            keys.Add(key);
            if (keys != _open)
            {
                _open = keys;
                _last = ReadAsync(keys, query, _last);
            }
            shared = _last;
        }
        try
        {
            return (await shared.WaitAsync(cancel)).GetValueOrDefault(key);
        }
        catch (Exception e) when (e is not (DatabaseUnavailableException or OperationCanceledException) && keys.Count > 1)
        {
            // Unreadable rows of one person must not lock out the others.
            return (await database.ReadAsync(c => query(c, [key]), cancel)).GetValueOrDefault(key);
        }
    }

    private async Task<Dictionary<TKey, TValue>> ReadAsync(
        HashSet<TKey> keys,
        Func<DbConnection, List<TKey>, Dictionary<TKey, TValue>> query,
        Task earlier
    )
    {
        try
        {
            await earlier.WaitAsync(_maxPause, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await database.ReadAsync(c => query(c, [.. Close(keys)]));
        }
        finally
        {
            Close(keys); // also if it has failed in the queue
        }
    }

    private HashSet<TKey> Close(HashSet<TKey> keys)
    {
        lock (_gate)
            _open = _open == keys ? null : _open;
        return keys;
    }
}
