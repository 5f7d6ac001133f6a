using Connect.Simulator.Network;
using Connect.Simulator.Servers;

namespace Connect.Simulator.Ring;

/// <summary>
/// Posts must get the right time while most of the machines that each daemon reaches have it. In the end, all nodes must use the same time.
/// In stories with only wrong clocks, no source may change, and a step of most clocks must have no effect if it is soon corrected.
/// </summary>
internal sealed class WrongClocksAreNotUsed(SimulatedRing ring, Story story) : Checker("wrong-time")
{
    /// <summary>The difference of a clock from which <c>status</c> warns.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    /// <summary>Daemons take a new time after 10 s.</summary>
    private static readonly TimeSpan SoonCorrected = TimeSpan.FromSeconds(9);

    /// <summary>The time to leave a wrong time: up to 8 s until the next comparison, 10 s of waiting, and a pause of the daemon.</summary>
    private static readonly TimeSpan ToReturn = TimeSpan.FromSeconds(30);

    /// <summary>A daemon answers only after its own first comparison, which can take 2.4 s.</summary>
    private static readonly TimeSpan ToAnswer = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(250);

    private readonly bool _onlyClocks = story.Faults.Length > 0 && story.Faults.All(IsStep);
    private bool _watches;
    private TimeSpan? _inDoubtSince;
    private TimeSpan _excusedUntil;

    public override void Began(Fault fault)
    {
        if (_watches || !IsStep(fault))
            return;
        _watches = true;
        ring.World.Next(Watch);
    }

    public override void Dated(SimulatedDaemon node, DateTimeOffset time)
    {
        var ahead = time - ring.World.WallClock;
        if (story.Skew == TimeSpan.Zero && ahead.Duration() > Tolerance && ring.World.Now >= _excusedUntil)
            Violated(
                $"{node.Name} gave a post a time that is {ahead.TotalSeconds:0} s ahead, although it reached members with right clocks"
            );
    }

    public override void Pointed(SimulatedServer server, SimulatedServer source)
    {
        if (_onlyClocks && _watches)
            Violated($"{server.Name} was pointed at {source.Name} because of a wrong clock");
    }

    public override void Rested()
    {
        var first = ring.Present.First();
        foreach (var other in ring.Present)
        {
            var ahead = TimeSpan.FromMilliseconds(other.Gossip.UnixMilliseconds - first.Gossip.UnixMilliseconds);
            if (ahead.Duration() > Tolerance)
                Violated($"{other.Name} goes on with a time that is {ahead.TotalSeconds:0} s ahead of {first.Name}");
        }
    }

    private static bool IsStep(Fault fault) => fault.Kind is FaultKinds.StepClock or FaultKinds.AdvanceClock or FaultKinds.AdvanceClocks;

    private void Watch()
    {
        var now = ring.World.Now;
        _inDoubtSince = ring.Present.Where(d => d.Power is Power.On or Power.Paused).All(ReachesRightMajority)
            ? null
            : _inDoubtSince ?? now;
        if (now - _inDoubtSince >= (_onlyClocks ? SoonCorrected : TimeSpan.Zero))
            _excusedUntil = now + ToReturn;
        if (ring.IsPosting)
            ring.World.After(LookEvery, Watch);
    }

    /// <summary>Right clocks count only if they answer for sure, and wrong ones always.</summary>
    private bool ReachesRightMajority(SimulatedDaemon daemon)
    {
        var wrong = ring.Present.Count(d => d.Gossip.ClockIsOff != TimeSpan.Zero);
        return ring.Present.Count(d => d.Gossip.ClockIsOff == TimeSpan.Zero && (d == daemon || Answers(d))) > wrong;

        bool Answers(SimulatedDaemon other) =>
            other.Power == Power.On && ring.World.Now - other.AwakeSince > ToAnswer && ring.World.Reach(daemon.Name, other.Name);
    }
}
