using System.Data.Common;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Database;

namespace Connect.BoardWeb.Publishing.Repeats;

/// <summary>Runs <see cref="LateOriginals"/> after rows have arrived.</summary>
public sealed partial class LateOriginalWatch(LateOriginals originals, ILogger<LateOriginalWatch> log) : BackgroundService
{
    /// <summary>The shortest time between two looks.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    public static void Add(IServiceCollection services) =>
        services.AddSingleton<CarriedRows>().AddProjection<LateOriginals>().AddHostedService<LateOriginalWatch>();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            await originals.WaitAsync(stoppingToken);
            await Task.Delay(Pause, stoppingToken);
            try
            {
                await originals.CarryOverAsync(stoppingToken);
            }
            catch (Exception e) when (e is DatabaseUnavailableException or DbException or TimeoutException)
            {
                NotYet(log, e.Message); // the next look repeats the work
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "Repeated posts are not checked yet: {Reason}")]
    private static partial void NotYet(ILogger logger, string reason);
}
