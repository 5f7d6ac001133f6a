using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Failover;

/// <summary>What is broken, how often, and under which load.</summary>
/// <param name="What"><c>mysql</c>, or <c>node</c> for the database server, board and daemon together.</param>
/// <param name="Signal">Kill is a crash, which closes connections. Stop is a freeze.</param>
/// <param name="Rounds">The number of kills.</param>
/// <param name="Load">Posts per second through the load balancer; 0 for none.</param>
/// <param name="Seed">Seed of the random delays before each kill. They keep kills independent of the programs' timers.</param>
public sealed record FailoverOptions(string What, KillSignal Signal, int Rounds, double Load, int Seed)
{
    /// <summary>A failover that takes longer counts as failed, with this value. 15 s.</summary>
    public static readonly TimeSpan RoundTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The time a ring may take to be healthy again. 180 s.</summary>
    public static readonly TimeSpan HealTimeout = TimeSpan.FromSeconds(180);

    /// <summary>The processes that get the signal, in this order.</summary>
    public IReadOnlyList<string> Parts => What == "mysql" ? ["mysql"] : RingMember.Parts;
}
