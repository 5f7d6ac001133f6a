namespace Connect.LoadTests.Load;

/// <summary>Runs a scenario.</summary>
public static class LoadRunner
{
    /// <summary>The time that open requests get after the last due time. Requests that take longer count as failed. 60 s.</summary>
    public static readonly TimeSpan Drain = TimeSpan.FromSeconds(60);

    /// <summary>After the last due time, iterations with several steps go on for this time. Their last request then still has 30 s
    /// within <see cref="Drain"/>.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(25);

    /// <param name="scenario">The scenario to run.</param>
    /// <param name="stop">Ends sending. Open requests may complete.</param>
    public static async Task<LoadResult> RunAsync(Scenario scenario, CancellationToken stop = default)
    {
        var samples = new SampleLog(scenario.Observer);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var (began, number, token) = (Clock.Now, -1L, ending.Token);
        var end = scenario.Simulations.Aggregate(began, (start, part) => Clock.After(start, part.During));
        var open = new OpenLoad(scenario, samples, due => SendAsync(scenario, Next(due, null)));
        var closed = ClosedLoad.RunAsync(scenario, began, (due, copy) => SendAsync(scenario, Next(due, copy)), stop);
        var overflow = await open.GenerateAsync(began, stop);
        var ended = Math.Min(end, Clock.Now);
        ending.CancelAfter(Grace);
        await Task.WhenAll(open.DrainAsync(), closed);
        return LoadSummary.Of(scenario, samples.All(), began, ended, overflow);

        ScenarioContext Next(long due, int? copy) => new(Interlocked.Increment(ref number), due, samples) { Copy = copy, Ending = token };
    }

    /// <summary>Runs one iteration and records its sample.</summary>
    private static async Task SendAsync(Scenario scenario, ScenarioContext context)
    {
        var sent = Clock.Now;
        Response response;
        try
        {
            response = await scenario.Run(context);
        }
        catch (Exception e)
        {
            response = Response.Fail(e.GetType().Name);
            if (scenario.CountsSteps)
                context.AddStep(scenario.Name, sent, Clock.Now, response);
        }
        context.Samples.Add(
            new(null, context.Due, sent, Clock.Now, response.Outcome, response.Detail)
            {
                Copy = context.Copy ?? 0,
                Node = response.Node,
                IsOfCopy = context.Copy is not null,
            }
        );
    }
}
