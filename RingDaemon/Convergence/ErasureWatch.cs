using System.Data.Common;
using Connect.Node;
using Connect.Node.Database;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Convergence;

/// <summary>Runs <see cref="ErasurePasses"/>: at once for new erasures, and regularly for other rows that arrive late.
/// It runs also while the node does not serve.</summary>
public sealed partial class ErasureWatch(ErasurePasses passes, ServerActivity activity, TimeProvider time, ILogger<ErasureWatch> log)
    : BackgroundService
{
    /// <summary>The time between two checks for new decisions. A check only reads the binary log. A quiet server gets none.</summary>
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    /// <summary>The time between two regular steps. Old rows can return meanwhile, but boards do not show them.</summary>
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(30);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        long? regularAt = null;
        var hasFailed = false;
        var wake = new WakeSignal();
        activity.Began += wake.Wake;
        try
        {
            while (true)
            {
                if (hasFailed || !passes.HasMore)
                    await wake.WaitAsync(time.UntilTick(Look), time, stoppingToken);
                stoppingToken.ThrowIfCancellationRequested();
                var isRegular = regularAt is not { } last || time.GetElapsedTime(last) >= Again;
                if (!isRegular && !hasFailed && !passes.HasMore && activity.IsQuiet)
                    continue;
                hasFailed = true;
                try
                {
                    await passes.StepAsync(isRegular, stoppingToken);
                    hasFailed = false;
                    if (isRegular)
                        regularAt = time.GetTimestamp();
                }
                catch (Exception e) when (e is DatabaseUnavailableException or DbException)
                {
                    Log.NotNow(log, e.Message);
                }
                catch (Exception e) when (!stoppingToken.IsCancellationRequested)
                {
                    Log.Failed(log, e);
                }
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The service is stopping.
        }
    }

    private static partial class Log
    {
        [LoggerMessage(710, LogLevel.Debug, "Erased texts were not checked: {Why}")]
        public static partial void NotNow(ILogger logger, string why);

        [LoggerMessage(711, LogLevel.Error, "The check of erased texts failed and will be tried again")]
        public static partial void Failed(ILogger logger, Exception e);
    }
}
