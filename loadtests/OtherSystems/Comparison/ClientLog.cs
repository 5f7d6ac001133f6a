namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>An answered write. Times are in seconds after the first write began.</summary>
/// <param name="Id">Of the row or post; null if it was not accepted.</param>
public readonly record struct ClientWrite(double Began, double Ended, Guid? Id);

/// <summary>What the <see cref="LightClient"/> has sent.</summary>
/// <param name="Unanswered">Writes whose connection failed.</param>
/// <param name="ProcessorSeconds">Of all clients.</param>
public sealed record ClientLog(IReadOnlyList<ClientWrite> Writes, int Unanswered, double ProcessorSeconds)
{
    public IEnumerable<Guid> Accepted => Writes.Select(w => w.Id).OfType<Guid>();

    public int NotAccepted => Unanswered + Writes.Count(w => w.Id is null);

    /// <summary>Until the last answer.</summary>
    public double Seconds => Writes.Max(w => w.Ended);
}
