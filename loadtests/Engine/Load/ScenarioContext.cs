namespace Connect.LoadTests.Load;

/// <summary>The data of one iteration for its scenario.</summary>
/// <param name="Number">The number of the iteration, from 0; in a closed model counted over all copies.</param>
/// <param name="Due">When it should have begun: a <see cref="System.Diagnostics.Stopwatch"/> time stamp.</param>
/// <param name="Samples">Records the steps.</param>
public sealed record ScenarioContext(long Number, long Due, SampleLog Samples)
{
    private bool _hasBegun;

    /// <summary>In a closed model, the number of the copy, from 0. Null in an open model.</summary>
    public int? Copy { get; init; }

    /// <summary>Cancelled when the iteration shall send no further requests.</summary>
    public CancellationToken Ending { get; init; }

    /// <summary>Runs a part of the iteration and records its duration. An exception counts as <see cref="Outcome.Failed"/>.</summary>
    public async Task<Response> StepAsync(string name, Func<Task<Response>> step)
    {
        var sent = Clock.Now;
        Response response;
        try
        {
            response = await step();
        }
        catch (Exception e)
        {
            response = Response.Fail(e.GetType().Name);
        }
        AddStep(name, sent, Clock.Now, response);
        return response;
    }

    /// <summary>Records a step. The first one was due with its iteration, so its latency includes the generator's lateness.</summary>
    public void AddStep(string name, long sent, long completed, Response response)
    {
        Samples.Add(
            new(name, _hasBegun ? sent : Due, sent, completed, response.Outcome, response.Detail)
            {
                Copy = Copy ?? 0,
                Node = response.Node,
                IterationDue = Due,
            }
        );
        _hasBegun = true;
    }

    /// <summary>Waits, but not beyond <see cref="Ending"/>. The time is in the latency of no step.</summary>
    public async Task PauseAsync(TimeSpan length)
    {
        _hasBegun = true;
        await Task.Delay(length, Ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
