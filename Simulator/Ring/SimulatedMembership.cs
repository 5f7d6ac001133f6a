using System.Threading.Channels;
using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;

namespace Connect.Simulator.Ring;

/// <summary>Membership for a simulated daemon: does the same as <see cref="RingDaemon.Daemon.RingMembership"/> over the simulated
/// network.</summary>
internal sealed class SimulatedMembership(SimulatedDaemon daemon, SimulatedRing ring, TimeProvider time) : IMembership
{
    private static readonly View Nobody = new(0, []);

    private readonly Channel<View> _views = Channel.CreateBounded<View>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest }
    );
    private bool _begun;

    public View Current => _begun ? daemon.Gossip.View : Nobody;

    public ChannelReader<View> Views => _views.Reader;

    public bool Discovered => _begun && Others.All(d => Current.HasHeard(d.Name));

    public bool KnowsSeeds => _begun && Others.All(d => Current.Find(d.Name) is not null);

    private IEnumerable<SimulatedDaemon> Others => ring.Present.Where(d => d != daemon);

    /// <summary>Must be called with each new view of gossip.</summary>
    public void Viewed(View view) => _views.Writer.TryWrite(ring.Plant.Sees(view, daemon.Name));

    public void Remember(MemberFacts member) => daemon.Gossip.Disk = MemberReport.Add(daemon.Gossip.Disk, member);

    public void SetFacts(MemberFacts facts)
    {
        daemon.Says(facts.Phase);
        if (_begun && facts == daemon.Gossip.Facts)
            return;
        daemon.Gossip.Facts = facts;
        if (_begun)
        {
            daemon.Gossip.Take(new SetFacts(facts));
            return;
        }
        _begun = true;
        daemon.Gossip.Start();
        ring.World.Join(daemon.Gossip, ring.Daemons.Where(d => d != daemon).Select(d => d.Gossip));
        Viewed(daemon.Gossip.View);
    }

    public void HardEvidence(string member, ulong incarnation, string why) =>
        daemon.Gossip.Take(new HardEvidence(member, incarnation, why));

    public void SignOfLife(string member) => daemon.Gossip.Take(new SignOfLife(member));

    public void Forget(string member) => daemon.Gossip.Take(new Forget(member));

    public Task LeaveAsync(TimeSpan deadline)
    {
        daemon.Gossip.Take(new Leave());
        return Task.Delay(deadline, time);
    }
}
