namespace Connect.BoardWeb.Data;

/// <summary>Counts how much each client has used of something. What was used is forgotten at a constant rate. Thread-safe.</summary>
/// <param name="size">How much a client can use at once, in any unit.</param>
/// <param name="emptyAfter">The time in which <paramref name="size"/> is forgotten.</param>
public sealed class LeakyBuckets<TKey>(double size, TimeSpan emptyAfter, TimeProvider time)
    where TKey : notnull
{
    /// <summary>With more clients, counting begins again. About 10 MB.</summary>
    private const int MaxClients = 100_000;

    private readonly BoundedCache<TKey, double> _levels = new(MaxClients, time);
    private readonly Lock _adding = new();

    /// <summary>How long it takes until this amount fits into the client's bucket; null if it fits now.</summary>
    public TimeSpan? WaitFor(TKey client, double amount) =>
        LevelOf(client) + amount - size is > 0 and var excess ? emptyAfter * (excess / size) : null;

    /// <summary>Counts an amount, also if it does not fit. A bucket holds at most twice its size, so that every wait ends.</summary>
    public void Add(TKey client, double amount)
    {
        lock (_adding)
            _levels.Put(client, Math.Min(2 * size, LevelOf(client) + amount));
    }

    private double LevelOf(TKey client) =>
        _levels.Find(client) is { } earlier ? Math.Max(0, earlier.Value - (earlier.Age / emptyAfter * size)) : 0;
}
