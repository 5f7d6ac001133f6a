namespace Connect.BoardWeb.Web.Overload;

/// <summary>
/// A few slots, and the requests that wait for one. A few clients can wait long, so that a slow moment refuses nobody. A crowd gets a short
/// queue, because it would never end. Thread-safe.
/// </summary>
/// <param name="slots">How many requests can have a slot now; at least 1.</param>
/// <param name="crowd">More waiting clients than this are a crowd.</param>
public sealed class Room(Func<int> slots, int crowd, TimeProvider time)
{
    /// <summary>The connections of a node that are not for live streams, and the part of one client.</summary>
    public const int MaxWaiting = 5000,
        MaxWaitingOfClient = 2000;

    /// <summary>Each of them holds buffers in the load balancer.</summary>
    public const int MaxWaitingInCrowd = 300;

    /// <summary>Less than the 60 s after which many proxies and clients give up.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    public static readonly TimeSpan MaxWaitInCrowd = TimeSpan.FromSeconds(1);

    /// <summary>A slower request waits for something else than a processor, like its client. It goes on without a slot.</summary>
    public static readonly TimeSpan LongestSlot = TimeSpan.FromSeconds(1);

    /// <summary>HAProxy keeps refused guests away for so long, and the queue is short meanwhile.</summary>
    private static readonly TimeSpan CrowdLasts = TimeSpan.FromSeconds(5);

    /// <summary>The time between two looks at the deadlines, while requests wait.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly FairQueue<Waiter> _first = new(),
        _last = new();

    /// <summary>When each slot began, the oldest first.</summary>
    private readonly LinkedList<long> _running = [];
    private ITimer? _deadlines;
    private long? _overflowed;
    private long _crowdEnds;

    public int Waiting => _first.Count + _last.Count;

    public bool IsCrowded => _first.Clients > crowd;

    /// <summary>It was crowded within <see cref="CrowdLasts"/>.</summary>
    public bool HasCrowd => time.GetTimestamp() < Volatile.Read(ref _crowdEnds);

    private bool Overflows => _overflowed is { } at && time.GetElapsedTime(at) < MaxWaitInCrowd;

    /// <summary>True if <see cref="EnterAsync"/> would refuse this request at once.</summary>
    public bool Refuses(string client, bool givesWay)
    {
        if (Waiting == 0)
            return false;
        lock (_gate)
            return IsFull(client, givesWay);
    }

    public int WaitingOf(string client)
    {
        lock (_gate)
            return _first.CountOf(client);
    }

    /// <summary>Waits for a slot, which lasts until it is disposed.</summary>
    /// <param name="givesWay">It gets only slots that nobody else waits for.</param>
    /// <returns>Null if the request is refused.</returns>
    public ValueTask<IDisposable?> EnterAsync(string client, bool givesWay, CancellationToken cancel)
    {
        var queue = givesWay ? _last : _first;
        FairQueue<Waiter>.Entry entry;
        lock (_gate)
        {
            if (Waiting == 0 && _running.Count < slots())
                return new(Begin());
            if (IsFull(client, givesWay))
                return new(result: null);
            entry = queue.Add(client, new(time.GetTimestamp()));
            if (IsCrowded)
                _crowdEnds = entry.Item.Since + (long)(CrowdLasts.TotalSeconds * time.TimestampFrequency);
            _deadlines ??= time.CreateTimer(_ => CheckDeadlines(), null, Pace, Pace);
        }
        return WaitAsync(queue, entry, cancel);
    }

    private bool IsFull(string client, bool givesWay)
    {
        if (givesWay)
            return IsCrowded || _last.Count >= MaxWaitingInCrowd;
        var own = _first.CountOf(client);
        if (!IsCrowded)
            return own >= MaxWaitingOfClient || (own > 0 ? _first.Count : _first.Clients) >= MaxWaiting;
        if (_first.Clients < MaxWaitingInCrowd)
            return own > 0 && (Overflows || _first.Count >= MaxWaitingInCrowd);
        _overflowed = time.GetTimestamp();
        return true;
    }

    private async ValueTask<IDisposable?> WaitAsync(FairQueue<Waiter> queue, FairQueue<Waiter>.Entry entry, CancellationToken cancel)
    {
        await using var leaving = cancel.Register(() =>
        {
            lock (_gate)
                if (queue.Remove(entry))
                    entry.Item.SetCanceled(cancel);
        });
        return await entry.Item.Task;
    }

    private Slot Begin() => new(this, _running.AddLast(time.GetTimestamp()));

    private void End(LinkedListNode<long> slot)
    {
        lock (_gate)
        {
            slot.List?.Remove(slot);
            GiveSlots();
        }
    }

    private void GiveSlots()
    {
        while (Waiting > 0 && _running.Count < slots())
            (_first.Count > 0 ? _first : _last).Take().SetResult(Begin());
    }

    private void CheckDeadlines()
    {
        lock (_gate)
        {
            while (_running.First is { } slot && time.GetElapsedTime(slot.Value) >= LongestSlot)
                _running.RemoveFirst();
            GiveSlots();
            while (RefuseOldest(_first, IsCrowded ? MaxWaitInCrowd : MaxWait))
                _overflowed = time.GetTimestamp();
            while (RefuseOldest(_last, HasCrowd || _last.Clients > RequestAdmission.Crowd ? MaxWaitInCrowd : MaxWait)) { }
            if (Waiting > 0)
                return;
            _deadlines?.Dispose();
            _deadlines = null;
        }
    }

    private bool RefuseOldest(FairQueue<Waiter> queue, TimeSpan maxWait)
    {
        if (queue.Oldest is not { } oldest || time.GetElapsedTime(oldest.Item.Since) < maxWait)
            return false;
        queue.Remove(oldest);
        oldest.Item.SetResult(null);
        return true;
    }

    private sealed class Waiter(long since) : TaskCompletionSource<IDisposable?>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Since => since;
    }

    private sealed class Slot(Room room, LinkedListNode<long> began) : IDisposable
    {
        public void Dispose() => room.End(began);
    }
}
