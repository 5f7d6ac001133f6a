using Connect.LoadTests.Load;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>How builds get a scenario: a warm-up, turns at the same time, and then alternating turns. Times are in seconds.</summary>
internal sealed record BuildPlan(double WarmUp)
{
    /// <summary>They send about 500 requests on a day. With far fewer, a p99 would hold by chance.</summary>
    private const int MinVisits = 200;

    /// <summary>Visits per second for each build; null for the rate of the scenario.</summary>
    public double? Rate { get; init; }

    /// <summary>Null for those of the scenario.</summary>
    public int? People { get; init; }

    /// <summary>The turns at the same time.</summary>
    public (int Turns, double Seconds) Together { get; init; }

    /// <summary>The turns that each build has alone.</summary>
    public (int Turns, double Seconds) Alternating { get; init; }

    /// <summary>In the warm-up and in alternating turns, so many people make one visit after the other. Null for the rate.</summary>
    public int? Clients { get; init; }

    /// <summary>Alternating turns follow <see cref="RateSearch"/>. A build whose limit is not found gets up to twice as many.</summary>
    public bool FindsLimit { get; init; }

    public TimeSpan LengthOfTurn(double rate) => TimeSpan.FromSeconds(Math.Max(Alternating.Seconds, FindsLimit ? MinVisits / rate : 0));

    /// <summary>That of the warm-up, or of an alternating turn.</summary>
    public LoadSimulation Load(double rate, TimeSpan length, int seed) =>
        Clients is { } clients ? LoadSimulation.KeepConstant(clients, length) : LoadSimulation.InjectRandom(rate, length, seed);
}
