namespace Connect.BoardWeb.Web;

/// <summary>The latest addresses that used this node within their <see cref="WorkBudget"/>, and how long their requests take. Each address
/// counts once, however many requests it sends. Thread-safe.</summary>
internal sealed class RecentReaders(TimeProvider time)
{
    /// <summary>Enough for a median, and few enough to look at all of them for each request.</summary>
    private const int MaxReaders = 16;

    /// <summary>The weight of the latest request in the average of an address.</summary>
    private const double Weight = 0.25;

    /// <summary>The latest one is last.</summary>
    private readonly List<Reader> _readers = [];
    private readonly Lock _lock = new();

    public void Arrive(string address)
    {
        lock (_lock)
        {
            var reader = Find(address) ?? new(address);
            if (!_readers.Remove(reader) && _readers.Count == MaxReaders)
                _readers.RemoveAt(0);
            reader.Arrived = time.GetTimestamp();
            _readers.Add(reader);
        }
    }

    public void Begin(string address)
    {
        lock (_lock)
            if (Find(address) is { } reader)
                reader.FirstBegan ??= time.GetTimestamp();
    }

    public void End(string address, TimeSpan duration)
    {
        lock (_lock)
            if (Find(address) is { } reader)
                reader.Average = reader.Average is { } average ? average + ((duration - average) * Weight) : duration;
    }

    /// <summary>True if a request of another address has arrived within this time.</summary>
    public bool HasOthers(string address, TimeSpan within)
    {
        lock (_lock)
        {
            var last = _readers.Count - 1;
            if (last >= 0 && _readers[last].Address == address)
                last--;
            return last >= 0 && time.GetElapsedTime(_readers[last].Arrived) < within;
        }
    }

    /// <summary>The lower median of the averages of these other addresses; zero if there is none.</summary>
    public TimeSpan UsualDuration(string address, TimeSpan within)
    {
        Span<long> ticks = stackalloc long[MaxReaders];
        var (count, now) = (0, time.GetTimestamp());
        lock (_lock)
            foreach (var reader in _readers)
            {
                // After a start, the first requests of all addresses wait together for code to be compiled.
                if (reader.Address != address && time.GetElapsedTime(reader.Arrived, now) < within && reader.FirstBegan is { } began)
                    ticks[count++] = Math.Max(0, (reader.Average ?? time.GetElapsedTime(began, now)).Ticks);
            }
        ticks[..count].Sort();
        return count == 0 ? TimeSpan.Zero : TimeSpan.FromTicks(ticks[(count - 1) / 2]);
    }

    private Reader? Find(string address)
    {
        foreach (var reader in _readers)
            if (reader.Address == address)
                return reader;
        return null;
    }

    private sealed class Reader(string address)
    {
        public string Address => address;

        /// <summary>When its latest request arrived, as a timestamp.</summary>
        public long Arrived { get; set; }

        /// <summary>When its first request began to run, as a timestamp.</summary>
        public long? FirstBegan { get; set; }

        /// <summary>Null until a request has ended.</summary>
        public TimeSpan? Average { get; set; }
    }
}
