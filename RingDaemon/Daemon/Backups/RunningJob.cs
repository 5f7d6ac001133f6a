namespace Connect.RingDaemon.Daemon;

/// <summary>A <see cref="BackupOrder"/> that has been started. Disposing it stops the job, and waits for its end.</summary>
internal sealed class RunningJob : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop;
    private readonly Task<(BackupAnswer Answer, TimeSpan Took)> _end;

    public RunningJob(RunBackupJob run, BackupOrder order, TimeSpan limit, TimeProvider time)
    {
        Work = order.Work;
        _stop = new(limit, time);
        _end = TimedAsync();

        async Task<(BackupAnswer, TimeSpan)> TimedAsync()
        {
            var began = time.GetTimestamp();
            return (await run(order, _stop.Token), time.GetElapsedTime(began));
        }
    }

    public BackupWork Work { get; }

    /// <summary>Null while it runs.</summary>
    public (BackupAnswer Answer, TimeSpan Took)? Result => _end.IsCompleted ? _end.Result : null;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _end;
        _stop.Dispose();
    }
}
