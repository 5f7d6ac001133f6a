using Connect.Node.Database;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.Simulator.Ring;

/// <summary>The production comparison with the planted bugs.</summary>
/// <param name="compared">Gets the members that were apart, after each comparison that has a result.</param>
internal sealed class PlantedCatchUp(
    IReplicationServer server,
    Peers peers,
    PlantedBug plant,
    TimeProvider time,
    Action<IReadOnlyCollection<string>> compared
) : CatchUp(server, peers)
{
    private static readonly TimeSpan QuestionTakes = TimeSpan.FromMilliseconds(50);

    public override async Task<CatchUpResult?> LookAsync(
        IReadOnlyCollection<Member> others,
        string? source,
        string origin,
        GtidSet? gaps,
        IReadOnlyCollection<string> apart,
        CancellationToken cancel
    )
    {
        if (plant.ServesAtOnce)
        {
            await Task.Delay(QuestionTakes, time, cancel);
            return new(true, null, 0, 0);
        }
        var result = await base.LookAsync([.. others.Select(plant.Trusts)], source, origin, gaps, apart, cancel);
        if (result is not null)
            compared(apart);
        return result;
    }
}
