using System.Collections.Immutable;
using Connect.Node.Settings;

namespace Connect.Simulator.Ring;

/// <summary>
/// Everything that a run depends on: the properties of the network, and the faults. The seed determines only the random details, like
/// delays, lost packets and who posts where. So faults can be removed and the rest can be repeated. <see cref="StoryText"/> writes a story
/// as text.
/// </summary>
internal sealed record Story
{
    /// <summary>The seed of all random details.</summary>
    public required ulong Seed { get; init; }

    /// <summary>The number of nodes at the start: n1, n2, ...</summary>
    public required int Nodes { get; init; }

    public required Engine Engine { get; init; }

    /// <summary>The longest delay of a packet. The shortest is 1 ms.</summary>
    public TimeSpan Latency { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>The share of lost packets, 0 to 1. TCP loses none.</summary>
    public double Loss { get; init; } = 0.01;

    /// <summary>The share of packets that arrive twice, 0 to 1.</summary>
    public double Duplicates { get; init; }

    /// <summary>Each link has its own delay, up to <see cref="Latency"/>.</summary>
    public bool UnevenLinks { get; init; }

    /// <summary>The number of zones to which the nodes belong.</summary>
    public int Zones { get; init; } = 1;

    /// <summary>The largest difference of a clock from the right time.</summary>
    public TimeSpan Skew { get; init; }

    /// <summary>How long people post before everything is repaired. All faults happen in this time.</summary>
    public TimeSpan Lasts { get; init; } = TimeSpan.FromSeconds(32);

    /// <summary>The time between two posts.</summary>
    public TimeSpan PostEvery { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The copies that a post needs before it is acknowledged.</summary>
    public Acknowledgement Acknowledge { get; init; } = Acknowledgement.Zone;

    /// <summary>What a node does that does not see a majority.</summary>
    public MinorityPolicy Minority { get; init; } = MinorityPolicy.Writable;

    /// <summary>Each node also replicates from the source of its source.</summary>
    public bool SecondSource { get; init; }

    /// <summary>The setting <c>daemon:restartAfterSeconds</c>; 0 if no program is restarted.</summary>
    public int RestartAfter { get; init; }

    /// <summary>The faults, sorted by time.</summary>
    public ImmutableArray<Fault> Faults { get; init; } = [];

    public override string ToString() => StoryText.Write(this);
}
