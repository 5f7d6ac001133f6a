using Connect.BoardWeb.Data.Writes;
using Connect.Node;

namespace Connect.BoardWeb.Data.Jobs;

/// <summary>Runs each <see cref="Job"/> on its schedule. A job that is slow or fails delays no other one.</summary>
public sealed class JobRunner(IEnumerable<IJobSource> sources, JobFailures failures, TimeProvider time) : BackgroundService
{
    /// <summary>The longest pause after a failure, so that the warning of <c>status</c> ends soon after its cause. 1 minute.</summary>
    public static readonly TimeSpan MaxRetry = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, (Job Job, SemaphoreSlim Turn)> _jobs = sources
        .SelectMany(source => source.Jobs)
        .ToDictionary(job => job.Name, job => (job, new SemaphoreSlim(1, 1)));

    public IEnumerable<string> Names => _jobs.Keys;

    /// <summary>Runs a job once, after a run that has begun. The caller gets its exception. The schedule does not change.</summary>
    /// <returns>The pause that the job asks for; null for the usual one.</returns>
    /// <exception cref="KeyNotFoundException">No job has this name.</exception>
    public async Task<TimeSpan?> RunAsync(string name, CancellationToken cancel)
    {
        var (job, turn) = _jobs[name];
        using var acting = Actor.OfJob(name).Begin();
        await turn.WaitAsync(cancel);
        try
        {
            var pause = await job.Run(cancel);
            if (job.PartFault() is { } fault)
                failures.Count(name, fault);
            else
                failures.Worked(name);
            return pause;
        }
        catch (Exception e) when (!cancel.IsCancellationRequested)
        {
            failures.Failed(name, e);
            throw;
        }
        finally
        {
            turn.Release();
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(_jobs.Values.Select(entry => RepeatAsync(entry.Job, stoppingToken)));

    private async Task RepeatAsync(Job job, CancellationToken stop)
    {
        var pause = job.RunsAtStart ? TimeSpan.Zero : job.Period;
        var retry = TimeSpan.Zero;
        while (!stop.IsCancellationRequested)
        {
            var hasWaited = false;
            try
            {
                await Task.Delay(pause, time, stop);
                await job.WaitForWork(stop);
                hasWaited = true;
                pause = await RunAsync(job.Name, stop) ?? time.UntilTick(job.Period);
                retry = TimeSpan.Zero;
            }
            catch (Exception e)
            {
                if (!hasWaited && !stop.IsCancellationRequested)
                    failures.Failed(job.Name, e);
                // A database server can be back at any moment. A defect stays, and would fill the log.
                var wanted = retry == TimeSpan.Zero || JobFailures.IsExpected(e) ? job.Retry : 2 * retry;
                retry = wanted < MaxRetry ? wanted : MaxRetry;
                pause = retry;
            }
        }
    }
}
