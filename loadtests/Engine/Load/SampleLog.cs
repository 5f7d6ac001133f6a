namespace Connect.LoadTests.Load;

/// <summary>One finished request or step. Times are <see cref="Clock"/> time stamps.</summary>
/// <param name="Step">Name of the step; null for a whole request.</param>
/// <param name="Due">When it should have been sent.</param>
/// <param name="Sent">When it was sent.</param>
/// <param name="Completed">When its outcome was known. For a time-out this is when the client gave up, so time-outs are in the
/// percentiles.</param>
public readonly record struct Sample(string? Step, long Due, long Sent, long Completed, Outcome Outcome, string Detail)
{
    /// <summary>In a closed model, the number of the copy that sent it, from 0.</summary>
    public int Copy { get; init; }

    /// <summary>True for an iteration of a closed model. It is never late.</summary>
    public bool IsOfCopy { get; init; }

    /// <summary>The node that answered; null if none did.</summary>
    public string? Node { get; init; }

    /// <summary>For a step, when its iteration was due. This decides whether it belongs to the warm-up.</summary>
    public long? IterationDue { get; init; }

    /// <summary>Milliseconds from the due time to completion: what a user waits.</summary>
    public double Latency => Clock.Milliseconds(Due, Completed);

    /// <summary>Milliseconds from sending to completion. Delays before sending are not included.</summary>
    public double ServiceTime => Clock.Milliseconds(Sent, Completed);

    /// <summary>Milliseconds by which the generator was late.</summary>
    public double Lateness => Clock.Milliseconds(Due, Sent);
}

/// <summary>All samples of a run.</summary>
/// <param name="observer">Gets each new sample, on any thread.</param>
public sealed class SampleLog(Action<Sample>? observer)
{
    private readonly Lock _gate = new();
    private readonly List<Sample> _samples = [];

    public void Add(Sample sample)
    {
        lock (_gate)
            _samples.Add(sample);
        observer?.Invoke(sample);
    }

    public IReadOnlyList<Sample> All()
    {
        lock (_gate)
            return [.. _samples];
    }
}
