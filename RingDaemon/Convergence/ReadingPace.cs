namespace Connect.RingDaemon.Convergence;

/// <summary>Notices a flood of new rows, and leaves the server time for it between the statements of a comparison. It watches InnoDB's
/// counters, because the rows that arrive at a lagging replica have old keys. Not thread-safe.</summary>
public sealed class ReadingPace(IRangeReader reader, TimeProvider time)
{
    /// <summary>With more modified rows per second, a table seldom has a quiet moment.</summary>
    private const int FloodRate = 150;

    /// <summary>A pause is so many times as long as the statement before it.</summary>
    private const int PausePerWork = 3;

    /// <summary>The budget for pauses grows by this share of the time. With <see cref="MaxBudget"/>, they take at most two of the six
    /// minutes that <c>connect checksum</c> waits, however many requests it causes.</summary>
    private const double BudgetPerTime = 0.25;

    private const string Posts = "post";

    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan MaxBudget = TimeSpan.FromSeconds(30);

    /// <summary>The shortest time over which a rate is measured. Rows arrive in batches.</summary>
    private static readonly TimeSpan Watch = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<string, Sample> _samples = new(StringComparer.Ordinal);
    private TimeSpan _budget = MaxBudget;
    private long _refilledAt = time.GetTimestamp();

    /// <summary>Watches a table for 0.2 s. False if the server has no counters.</summary>
    public async Task<bool> IsFloodedAsync(string table, CancellationToken cancel)
    {
        await SampleAsync(table, cancel);
        await Task.Delay(Watch, time, cancel);
        return await SampleAsync(table, cancel);
    }

    /// <summary>Pauses after a statement, if this table or that of posts has just got many rows.</summary>
    /// <param name="table">The table that is being read.</param>
    /// <param name="began">The timestamp before the statement.</param>
    /// <param name="cancel">Ends the pause.</param>
    public async Task PauseAsync(string table, long began, CancellationToken cancel)
    {
        var now = time.GetTimestamp();
        _budget = new[] { _budget + BudgetPerTime * time.GetElapsedTime(_refilledAt, now), MaxBudget }.Min();
        _refilledAt = now;
        var pause = new[] { PausePerWork * time.GetElapsedTime(began, now), MaxPause, _budget }.Min();
        if (pause <= TimeSpan.Zero || !(await HasManyAsync(Posts) || (table != Posts && await HasManyAsync(table))))
            return;
        _budget -= pause;
        await Task.Delay(pause, time, cancel);

        async Task<bool> HasManyAsync(string name) =>
            _samples.TryGetValue(name, out var last) && time.GetElapsedTime(last.At) < Watch
                ? last.IsFlood
                : await SampleAsync(name, cancel);
    }

    /// <returns>Whether the table was flooded since the last sample.</returns>
    private async Task<bool> SampleAsync(string table, CancellationToken cancel)
    {
        var modified = (await reader.CountersAsync(cancel, table))?.Tables.FirstOrDefault(t => t.Table == table)?.Modified;
        var isFlood =
            _samples.TryGetValue(table, out var last) && modified - last.Modified > FloodRate * time.GetElapsedTime(last.At).TotalSeconds;
        _samples[table] = new(time.GetTimestamp(), modified, isFlood);
        return isFlood;
    }

    private readonly record struct Sample(long At, long? Modified, bool IsFlood);
}
