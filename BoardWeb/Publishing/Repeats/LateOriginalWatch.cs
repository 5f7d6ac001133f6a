using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Publishing.Moves;

namespace Connect.BoardWeb.Publishing.Repeats;

/// <summary>Runs <see cref="MoveSettlement"/> and <see cref="LateOriginals"/>. New posts alone need no query.</summary>
public sealed class LateOriginalWatch(MoveSettlement moves, LateOriginals originals) : IJobSource
{
    /// <summary>The time between two looks.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    public IEnumerable<Job> Jobs => [Job.Every("copies of posts", Pause, LookAsync)];

    public static void Add(IServiceCollection services) =>
        services.AddSingleton<CarriedRows>().AddProjection<LateOriginals>().AddProjection<MoveSettlement>().AddJobs<LateOriginalWatch>();

    /// <summary>A failure of one does not stop the other.</summary>
    private async Task LookAsync(CancellationToken cancel)
    {
        try
        {
            await moves.SettleAsync(cancel);
        }
        finally
        {
            await originals.CarryOverAsync(cancel);
        }
    }
}
