namespace Connect.BoardWeb.Web;

/// <summary>The latest addresses that used this node within their <see cref="WorkBudget"/>, and how long their requests take. Each address
/// counts once, however many requests it sends. Thread-safe.</summary>
internal sealed class RecentReaders(TimeProvider time)
{
    /// <summary>Enough for a median, and few enough to look at all of them for each request.</summary>
    private const int MaxReaders = 16;

    /// <summary>The weight of the latest request in the average of an address.</summary>
    private const double Weight = 0.25;

    /// <summary>The usual duration is at most this many times the average of the fastest person. Otherwise, slow requests from a few
    /// addresses would raise the budgets of an attacker.</summary>
    private const int MaxSpread = 4;

    /// <summary>An address whose requests arrive faster is not a person, and cannot lower the usual duration alone. 250 ms.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The latest one is last.</summary>
    private readonly List<Reader> _readers = [];
    private readonly Lock _lock = new();

    /// <param name="within">How long the fastest person keeps their place, however many addresses arrive.</param>
    public void Arrive(string address, TimeSpan within)
    {
        lock (_lock)
        {
            var (reader, now) = (Find(address) ?? new(address), time.GetTimestamp());
            if (_readers.Remove(reader))
                reader.Interval = Averaged(reader.Interval, time.GetElapsedTime(reader.Arrived, now));
            else if (_readers.Count == MaxReaders)
                _readers.RemoveAt(_readers[0] == FastestPerson(address, within, now) ? 1 : 0);
            reader.Arrived = now;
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
                reader.Average = Averaged(reader.Average, duration);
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

    /// <summary>The lower median of the averages of other addresses, within <see cref="MaxSpread"/>; zero without any.</summary>
    public TimeSpan UsualDuration(string address, TimeSpan within)
    {
        Span<long> ticks = stackalloc long[MaxReaders];
        var (count, now) = (0, time.GetTimestamp());
        TimeSpan? fastest;
        lock (_lock)
        {
            fastest = FastestPerson(address, within, now)?.Average;
            foreach (var reader in _readers)
            {
                // After a start, the first requests of all addresses wait together for code to be compiled.
                if (reader.Address != address && time.GetElapsedTime(reader.Arrived, now) < within && reader.FirstBegan is { } began)
                    ticks[count++] = Math.Max(0, (reader.Average ?? time.GetElapsedTime(began, now)).Ticks);
            }
        }
        ticks[..count].Sort();
        var median = count == 0 ? 0 : ticks[(count - 1) / 2];
        return TimeSpan.FromTicks(Math.Min(median, (fastest?.Ticks * MaxSpread) ?? median));
    }

    private static TimeSpan Averaged(TimeSpan? before, TimeSpan latest) =>
        before is { } average ? average + ((latest - average) * Weight) : latest;

    private Reader? FastestPerson(string except, TimeSpan within, long now)
    {
        Reader? fastest = null;
        foreach (var reader in _readers)
        {
            var isPerson = (reader.Interval ?? MinInterval) >= MinInterval;
            var isFaster = reader.Average < (fastest?.Average ?? TimeSpan.MaxValue);
            if (isPerson && isFaster && reader.Address != except && time.GetElapsedTime(reader.Arrived, now) < within)
                fastest = reader;
        }
        return fastest;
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

        /// <summary>The average time between its requests; null until the second one.</summary>
        public TimeSpan? Interval { get; set; }

        /// <summary>Null until a request has ended.</summary>
        public TimeSpan? Average { get; set; }
    }
}
