using Connect.Node.Ring;

namespace Connect.RingDaemon.Convergence.Locks;

/// <summary>The locks on documents that this node has granted, and the requests that wait for them, in the order of their arrival. They are
/// only in memory: a holder learns at its release if its lock was lost. Thread-safe.</summary>
public sealed class LockTable(TimeProvider time)
{
    /// <summary>Requests of failed boards are forgotten after this time, also if nobody waits for them. 1 minute.</summary>
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(1);

    /// <summary>At most <see cref="DocumentLock.MaxOfNode"/> of each running board.</summary>
    private readonly List<Entry> _entries = [];
    private readonly Lock _gate = new();

    /// <summary>Waits until all earlier requests for the document have ended or expired.</summary>
    /// <returns>False if its time to wait has passed. The caller must release the request in any case.</returns>
    public async Task<bool> TakeAsync(DocumentLock request, CancellationToken cancel)
    {
        var own = new Entry(request, time.GetTimestamp());
        List<Entry> earlier;
        lock (_gate)
        {
            _entries.RemoveAll(entry => time.GetElapsedTime(entry.Since) > ForgetAfter);
            earlier = _entries.FindAll(entry => Overlap(entry.Request, request));
            _entries.Add(own);
        }
        foreach (var other in earlier)
        {
            var mayWait = TimeSpan.FromMilliseconds(request.WaitMilliseconds) - time.GetElapsedTime(own.Since);
            var expiresIn = DocumentLock.Lifetime - time.GetElapsedTime(other.Since);
            try
            {
                var wait = TimeSpan.FromTicks(Math.Max(0, Math.Min(mayWait.Ticks, expiresIn.Ticks)));
                await other.Ended.Task.WaitAsync(wait, time, cancel);
            }
            catch (TimeoutException)
            {
                if (expiresIn > mayWait)
                    return false;
                Release(other.Request.Id);
            }
        }
        return !own.Ended.Task.IsCompleted;
    }

    /// <returns>False if the request is unknown, or has lost its lock.</returns>
    public bool Release(Guid id)
    {
        lock (_gate)
        {
            if (_entries.Find(entry => entry.Request.Id == id) is not { } found)
                return false;
            found.Ended.SetResult();
            return _entries.Remove(found);
        }
    }

    private static bool Overlap(DocumentLock one, DocumentLock other) =>
        one.Collection == other.Collection && (one.Key == other.Key || one.Key.Length == 0 || other.Key.Length == 0);

    private sealed record Entry(DocumentLock Request, long Since)
    {
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
