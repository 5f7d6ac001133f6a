using Connect.Simulator.Network;
using Connect.Simulator.Ring;

namespace Connect.Simulator;

/// <summary>The result of a story.</summary>
/// <param name="Story">The story. Running it again has the same result.</param>
/// <param name="Violation">The first violation, or null.</param>
/// <param name="Trace">A hash of all events. Identical runs have the same hash.</param>
/// <param name="Posted">The number of posts that were written.</param>
/// <param name="Acknowledged">The number of acknowledged posts.</param>
/// <param name="Told">The events, one line each, if they were recorded.</param>
internal sealed record SimulationResult(
    Story Story,
    Violation? Violation,
    ulong Trace,
    int Posted,
    int Acknowledged,
    IReadOnlyList<string> Told
);

/// <summary>
/// Runs a story. A ring starts, people post, and faults happen for a while. Then everything is repaired, and the ring must recover: closed,
/// equal, with every acknowledged post on every node, and without further changes of sources.
/// </summary>
internal static class RingSimulation
{
    private static readonly TimeSpan ToSettle = TimeSpan.FromMinutes(8); // longer than the longest hold-down
    private static readonly TimeSpan ToBecomeEqual = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(12);

    /// <summary>Runs the story that belongs to a seed.</summary>
    /// <param name="seed">Determines everything.</param>
    /// <param name="fewest">The smallest number of nodes.</param>
    /// <param name="most">The largest number of nodes.</param>
    /// <param name="options">How the story is run.</param>
    public static SimulationResult Run(ulong seed, int fewest, int most, RunOptions? options = null) =>
        Run(StoryDraw.Of(seed, fewest, most), options);

    public static SimulationResult Run(Story story, RunOptions? options = null)
    {
        var ring = new SimulatedRing(story, options ?? new());
        Play(ring, story);
        return new(story, ring.Violation, ring.World.TraceHash, ring.Posted, ring.Boards.Acknowledged, ring.Told);
    }

    private static void Play(SimulatedRing ring, Story story)
    {
        if (!Check(ring, ring.Found(), "never-formed", "the ring did not form within a minute"))
            return;
        ring.Boards.StartPosting();
        var faults = new FaultPlayer(ring);
        faults.Play(story.Faults);
        ring.Run(story.Lasts);
        if (ring.Violation is not null)
            return;
        faults.RepairAll();
        ring.Checks.Repaired();
        if (
            !Check(
                ring,
                ring.RunUntil(
                    () => ring.IsClosedAtRest() && ring.Present.All(d => d.Report is { Serving: true, Writable: true } && !WasJustReset(d)),
                    ToSettle
                ),
                "ring-open",
                "the ring did not close again"
            )
        )
            return;
        ring.Run(TimeSpan.FromSeconds(5));
        ring.Boards.StopPosting();
        var became = ring.RunUntil(ring.IsEqual, ToBecomeEqual);
        if (!Check(ring, became, "divergence", $"the nodes did not become equal ({ring.Differences()})"))
            return;
        // A repaired link still counts as broken for a while. Then the ring order changes once more, after a hold-down. So the time to
        // recover starts only after that.
        if (ring.Present.Any(NamesABrokenLink))
        {
            if (
                !Check(
                    ring,
                    ring.RunUntil(() => !ring.Present.Any(NamesABrokenLink), ToSettle),
                    "link-open",
                    "a node goes on saying that it does not reach another one after everything was mended"
                )
            )
                return;
            ring.Run(Rest);
        }
        // The last change of a source can come late, after a long hold-down. Until then, the node does not have the source in its plan.
        // After it, nothing may change.
        if (
            !Check(
                ring,
                ring.RunUntil(() => ring.IsClosedAtRest() && ring.Present.All(d => ring.World.Now - d.LastSourceChange > Rest), ToSettle),
                "circles",
                "nodes go on re-pointing after everything was mended"
            )
        )
            return;
        ring.IsAtRest = true;
        ring.Run(Rest);
        if (!Check(ring, ring.IsClosedAtRest(), "ring-open", "the ring opened again by itself"))
            return;
        if (!Check(ring, ring.IsEqual(), "divergence", $"the nodes became unequal by themselves ({ring.Differences()})"))
            return;
        ring.Checks.Rested();
    }

    /// <summary>Its daemon cannot have noticed the reset yet, so the resync is still to come.</summary>
    private static bool WasJustReset(SimulatedDaemon daemon) =>
        daemon.Server is { Disk.IsReset: true } server && server.World.Now - server.LogsChangedAt < TimeSpan.FromSeconds(1);

    private static bool NamesABrokenLink(SimulatedDaemon daemon) => !daemon.Gossip.Facts.Unreached.Names.IsEmpty;

    private static bool Check(SimulatedRing ring, bool came, string rule, string otherwise)
    {
        if (!came)
            ring.Checks.Fail(rule, $"{otherwise}: {ring.Shape()}");
        return ring.Violation is null;
    }
}
