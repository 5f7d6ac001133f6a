namespace Connect.BoardWeb.Data.Writes;

/// <summary>
/// Stops the writes of a request that another node has taken over. They would get later ids than that node's, and so could undo what the
/// user has done since. Rows that have their ids already are harmless, because they are the earlier ones.
/// </summary>
public static class WriteFence
{
    private static readonly AsyncLocal<Func<bool>?> IsTakenOver = new();

    /// <summary>Applies to all writes of the calling method, and of those that it calls.</summary>
    /// <param name="isTakenOver">Called on the writer's thread, just before the ids are created.</param>
    public static void Set(Func<bool> isTakenOver) => IsTakenOver.Value = isTakenOver;

    /// <summary>The same write, which fails with <see cref="NodeBusyException"/> if its request was taken over.</summary>
    public static Write Guard(Write write) =>
        IsTakenOver.Value is { } isTakenOver
            ? write with
            {
                Rows = next => isTakenOver() ? throw new NodeBusyException("Another node takes this request.") : write.Rows(next),
            }
            : write;
}
