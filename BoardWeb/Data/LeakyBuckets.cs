using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Data;

/// <summary>Counts how much each client has used of something. What was used is forgotten at a constant rate. Thread-safe.</summary>
/// <param name="size">How much a client can use at once, in any unit.</param>
/// <param name="emptyAfter">The time in which <paramref name="size"/> is forgotten.</param>
public sealed class LeakyBuckets<TKey>(double size, TimeSpan emptyAfter, TimeProvider time)
    where TKey : notnull
{
    /// <summary>With more clients, those that were quiet longest are forgotten. About 30 MB.</summary>
    private const int MaxClients = 100_000;

    private readonly Cache<TKey, (double Level, long At)> _levels = new(MaxClients);
    private readonly Lock _adding = new();

    /// <summary>How long it takes until this amount fits into the client's bucket; null if it fits now.</summary>
    public TimeSpan? WaitFor(TKey client, double amount) =>
        LevelOf(client) + amount - size is > 0 and var excess ? emptyAfter * (excess / size) : null;

    /// <summary>Counts an amount, also if it does not fit. A bucket holds at most twice its size, so that every wait ends.</summary>
    public void Add(TKey client, double amount)
    {
        lock (_adding)
            _levels.Put(client, (Math.Min(2 * size, LevelOf(client) + amount), time.GetTimestamp()));
    }

    private double LevelOf(TKey client) =>
        _levels.TryGet(client, out var earlier) ? Math.Max(0, earlier.Level - (time.GetElapsedTime(earlier.At) / emptyAfter * size)) : 0;
}
