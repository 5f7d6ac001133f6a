namespace Connect.LoadTests.Load;

/// <summary>How requests arrive. Open models send each request when it is due. A closed model sends the next request only after the last
/// one has ended, so it sends less to a slow server. All rates are per second.</summary>
/// <param name="During">The length of this part.</param>
public abstract record LoadSimulation(TimeSpan During)
{
    /// <summary>Open: requests at a constant rate.</summary>
    public static LoadSimulation Inject(double rate, TimeSpan during) => new InjectSimulation(rate, during);

    /// <summary>Open: the rate changes linearly from one value to another.</summary>
    public static LoadSimulation RampingInject(double fromRate, double toRate, TimeSpan during) =>
        new RampingInjectSimulation(fromRate, toRate, during);

    /// <summary>Open: independent random arrivals (Poisson) with a mean rate. The same seed gives the same arrivals.</summary>
    public static LoadSimulation InjectRandom(double rate, TimeSpan during, int seed) => new InjectRandomSimulation(rate, during, seed);

    /// <summary>Open: no requests.</summary>
    public static LoadSimulation Pause(TimeSpan during) => new PauseSimulation(during);

    /// <summary>Closed: a number of copies, each sending one request after the other.</summary>
    public static LoadSimulation KeepConstant(int copies, TimeSpan during) => RampingConstant(copies, copies, during);

    /// <summary>Closed: the number of copies changes linearly from one value to another.</summary>
    public static LoadSimulation RampingConstant(int fromCopies, int toCopies, TimeSpan during) =>
        new ConstantSimulation(fromCopies, toCopies, during);

    /// <summary>The highest number of copies; 0 for an open model.</summary>
    public virtual int MostCopies => 0;

    /// <summary>When a copy sends requests, from the start of this part.</summary>
    /// <param name="copy">From 0, and less than <see cref="MostCopies"/>.</param>
    public virtual (TimeSpan From, TimeSpan To) TimeOf(int copy) => (TimeSpan.Zero, During);

    /// <summary>The beginning of this part. If it is too short, a ramp gets slower, and other parts go on.</summary>
    public virtual LoadSimulation Beginning(TimeSpan length) => this with { During = length };

    /// <summary>When requests are due, from the start of this part and strictly before <see cref="During"/>. Empty for a closed
    /// model.</summary>
    public abstract IEnumerable<TimeSpan> Arrivals();
}

internal sealed record InjectSimulation(double Rate, TimeSpan During) : LoadSimulation(During)
{
    public override IEnumerable<TimeSpan> Arrivals()
    {
        for (var i = 0L; i / Rate < During.TotalSeconds; i++)
            yield return TimeSpan.FromSeconds(i / Rate);
    }
}

internal sealed record RampingInjectSimulation(double FromRate, double ToRate, TimeSpan During) : LoadSimulation(During)
{
    public override LoadSimulation Beginning(TimeSpan length) =>
        RampingInject(FromRate, FromRate + (ToRate - FromRate) * Math.Min(1, length / During), length);

    /// <summary>N(t) = a t + k t²/2 requests have arrived at time t, where a is the first rate and k its growth per second. Request i is
    /// due when N(t) = i.</summary>
    public override IEnumerable<TimeSpan> Arrivals()
    {
        var growth = (ToRate - FromRate) / During.TotalSeconds;
        var total = (FromRate + ToRate) / 2 * During.TotalSeconds;
        for (var i = 0L; i < total; i++)
        {
            var due = growth == 0 ? i / FromRate : (Math.Sqrt(Math.Max(0, FromRate * FromRate + 2 * growth * i)) - FromRate) / growth;
            yield return TimeSpan.FromSeconds(due);
        }
    }
}

internal sealed record InjectRandomSimulation(double Rate, TimeSpan During, int Seed) : LoadSimulation(During)
{
    public override IEnumerable<TimeSpan> Arrivals()
    {
        var random = new Random(Seed);
        for (var due = Next(random); due < During.TotalSeconds; due += Next(random))
            yield return TimeSpan.FromSeconds(due);
    }

    private double Next(Random random) => -Math.Log(1 - random.NextDouble()) / Rate;
}

internal sealed record PauseSimulation(TimeSpan During) : LoadSimulation(During)
{
    public override IEnumerable<TimeSpan> Arrivals() => [];
}

internal sealed record ConstantSimulation(int FromCopies, int ToCopies, TimeSpan During) : LoadSimulation(During)
{
    public override int MostCopies => Math.Max(FromCopies, ToCopies);

    /// <summary>A copy runs while the ramp is above its number.</summary>
    public override (TimeSpan From, TimeSpan To) TimeOf(int copy)
    {
        if (copy < Math.Min(FromCopies, ToCopies))
            return (TimeSpan.Zero, During);
        var crossing = During * (copy - FromCopies) / (ToCopies - FromCopies);
        return ToCopies > FromCopies ? (crossing, During) : (TimeSpan.Zero, crossing);
    }

    public override LoadSimulation Beginning(TimeSpan length) =>
        RampingConstant(FromCopies, (int)Math.Ceiling(FromCopies + (ToCopies - FromCopies) * Math.Min(1, length / During)), length);

    public override IEnumerable<TimeSpan> Arrivals() => [];
}
