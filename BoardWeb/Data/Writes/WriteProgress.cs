namespace Connect.BoardWeb.Data.Writes;

/// <summary>What the writes of one request have saved so far. The writer records it, so the answer to a failure knows it for every
/// action.</summary>
public sealed class WriteProgress
{
    private static readonly AsyncLocal<WriteProgress?> OfRequest = new();

    /// <summary>Applies to all writes of the method that sets it, and of those that it calls. Null outside of requests that
    /// write.</summary>
    public static WriteProgress? Current
    {
        get => OfRequest.Value;
        set => OfRequest.Value = value;
    }

    /// <summary>A write has inserted rows.</summary>
    public bool HasSaved { get; internal set; }

    /// <summary>A write has failed after a commit without an answer, so its rows can exist.</summary>
    public bool MayHaveSaved { get; internal set; }

    /// <summary>Null if no action has counted its changes.</summary>
    public ChangeCount? Changes { get; private set; }

    /// <summary>Lets an action with several writes say how far it got. It promises that the same request does what is left. If one action
    /// calls another, the count of the first is shown.</summary>
    public static ChangeCount Count(int total)
    {
        var count = new ChangeCount(total);
        if (Current is { } progress)
            progress.Changes ??= count;
        return count;
    }
}

/// <summary>The changes of an action as its user counts them, such as posts, decisions or people.</summary>
public sealed class ChangeCount(int total)
{
    private int _done;

    public int Total => total;

    public int Done => Volatile.Read(ref _done);

    public void Add(int done = 1) => Interlocked.Add(ref _done, done);
}
