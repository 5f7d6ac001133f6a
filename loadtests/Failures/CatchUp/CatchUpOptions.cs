namespace Connect.LoadTests.Failures.CatchUp;

/// <summary>Options of a measurement of catching up.</summary>
/// <param name="Victim">The node that is killed and started again.</param>
/// <param name="Away">From the kill to the command that starts the node again.</param>
/// <param name="Rate">Posts per second through the load balancer during the whole measurement.</param>
public sealed record CatchUpOptions(string Victim, TimeSpan Away, double Rate)
{
    /// <summary>Posting starts this long before the kill.</summary>
    public TimeSpan Before { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Posting continues this long after the node has caught up.</summary>
    public TimeSpan After { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The required speed of catching up, as a multiple of the load.</summary>
    public double Times { get; init; } = 20;

    /// <summary>The time between two checks of the returning node.</summary>
    public static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>A node is level if it has every post that is older than this. Younger posts may still travel around the ring.</summary>
    public static readonly TimeSpan Level = TimeSpan.FromSeconds(1);

    /// <summary>A node that has not caught up after this time counts as failed.</summary>
    public TimeSpan Patience => TimeSpan.FromMinutes(10) + Away;
}
