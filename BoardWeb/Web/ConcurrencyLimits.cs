using System.Threading.RateLimiting;

namespace Connect.BoardWeb.Web;

/// <summary>A <see cref="ConcurrencyLimiter"/> for each key, as long as somebody uses it. <see cref="PartitionedRateLimiter"/> would look
/// at all of them ten times a second, and each open page has some. Thread-safe.</summary>
public sealed class ConcurrencyLimits<TKey>(Func<TKey, ConcurrencyLimiterOptions> optionsOf) : IDisposable
    where TKey : notnull
{
    private readonly Dictionary<TKey, Limit> _limits = [];
    private readonly Lock _gate = new();

    /// <summary>The number of keys with a permit, or with somebody who waits for one.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _limits.Count;
        }
    }

    /// <summary>A permit until the result is disposed; null if none is free.</summary>
    public IDisposable? TryAcquire(TKey key)
    {
        var limit = Enter(key);
        return PermitOf(limit, limit.Limiter.AttemptAcquire());
    }

    /// <summary>Waits for a permit. Null if too many wait.</summary>
    public async ValueTask<IDisposable?> AcquireAsync(TKey key, CancellationToken cancel)
    {
        var limit = Enter(key);
        try
        {
            return PermitOf(limit, await limit.Limiter.AcquireAsync(1, cancel));
        }
        catch
        {
            Leave(limit);
            throw;
        }
    }

    /// <summary>Refuses those who wait.</summary>
    public void Dispose()
    {
        Limit[] limits;
        lock (_gate)
            limits = [.. _limits.Values];
        foreach (var limit in limits)
            limit.Limiter.Dispose();
    }

    private Permit? PermitOf(Limit limit, RateLimitLease lease)
    {
        if (lease.IsAcquired)
            return new(this, limit, lease);
        Leave(limit);
        return null;
    }

    private Limit Enter(TKey key)
    {
        lock (_gate)
        {
            if (!_limits.TryGetValue(key, out var limit))
                _limits[key] = limit = new(key, new(optionsOf(key)));
            limit.Users++;
            return limit;
        }
    }

    private void Leave(Limit limit)
    {
        lock (_gate)
            if (--limit.Users == 0)
                _limits.Remove(limit.Key);
    }

    private sealed class Limit(TKey key, ConcurrencyLimiter limiter)
    {
        public TKey Key => key;

        public ConcurrencyLimiter Limiter => limiter;

        public int Users { get; set; }
    }

    private sealed class Permit(ConcurrencyLimits<TKey> limits, Limit limit, RateLimitLease lease) : IDisposable
    {
        private bool _isDisposed;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, true))
                return;
            lease.Dispose();
            limits.Leave(limit);
        }
    }
}
