using System.Threading.Channels;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Tests;

/// <summary>A node that sees no other member.</summary>
internal sealed class NoMembership : IMembership
{
    public View Current { get; set; } = new(0, []);

    public ChannelReader<View> Views => throw new NotSupportedException();

    public bool Discovered => false;

    public bool KnowsSeeds => false;

    public void SetFacts(MemberFacts facts) { }

    public void HardEvidence(string member, ulong incarnation, string why) { }

    public void SignOfLife(string member) { }

    public void Remember(MemberFacts member) { }

    public void Forget(string member) { }

    public Task LeaveAsync(TimeSpan deadline) => Task.CompletedTask;
}
