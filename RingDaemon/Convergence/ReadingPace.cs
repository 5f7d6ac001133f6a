namespace Connect.RingDaemon.Convergence;

/// <summary>Notices a flood of new rows, and leaves the server time for it between the statements of a comparison. Not
/// thread-safe.</summary>
public sealed class ReadingPace(IRangeReader reader, TimeProvider time)
{
    /// <summary>Almost all rows that arrive now have keys of this time. 2 s.</summary>
    public static readonly TimeSpan Newest = TimeSpan.FromSeconds(2);

    /// <summary>With more rows in <see cref="Newest"/>, a table seldom has a quiet moment.</summary>
    public const int FloodRows = 300;

    /// <summary>A pause is so many times as long as the statement before it.</summary>
    private const int PausePerWork = 3;

    private const string Posts = "post";

    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(500);

    /// <summary>For all pauses of one request. Another member waits five minutes for the answer.</summary>
    private static readonly TimeSpan MaxPauses = TimeSpan.FromSeconds(90);

    /// <summary>A flood adds rows within this time. A burst that has ended does not.</summary>
    private static readonly TimeSpan Watch = TimeSpan.FromMilliseconds(200);

    private TimeSpan _paused;

    /// <summary>Must be called when a request begins.</summary>
    public void Begin() => _paused = TimeSpan.Zero;

    /// <summary>Whether many rows have just arrived in a table, and more keep arriving.</summary>
    public async Task<bool> IsFloodedAsync(string table, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var rows = await NewestAsync(table, now, cancel);
        if (rows <= FloodRows)
            return false;
        await Task.Delay(Watch, time, cancel);
        return await NewestAsync(table, now, cancel) > rows;
    }

    /// <summary>Pauses after a statement, if this table or that of posts has just got many rows.</summary>
    /// <param name="table">The table that is being read.</param>
    /// <param name="began">The timestamp before the statement.</param>
    /// <param name="cancel">Ends the pause.</param>
    public async Task PauseAsync(string table, long began, CancellationToken cancel)
    {
        var pause = new[] { PausePerWork * time.GetElapsedTime(began), MaxPause, MaxPauses - _paused }.Min();
        if (pause <= TimeSpan.Zero || !(await HasManyAsync(Posts) || (table != Posts && await HasManyAsync(table))))
            return;
        _paused += pause;
        await Task.Delay(pause, time, cancel);

        async Task<bool> HasManyAsync(string name) => await NewestAsync(name, time.GetUtcNow(), cancel) > FloodRows;
    }

    private Task<long> NewestAsync(string table, DateTimeOffset now, CancellationToken cancel) =>
        reader.CountBetweenAsync(table, KeyPrefix.KeyOf(now - Newest), KeyPrefix.KeyOf(now + Newest), cancel);
}
