using System.CommandLine;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Cli;

/// <summary>Runs a measurement: checks the options, starts and stops the site, stores the result and chooses the exit code.</summary>
internal static class Runner
{
    private const int WrongUsage = 2,
        NoValidResult = 3;

    public static Command CommandOf(Measurement measurement)
    {
        var verb = new Command(measurement.Name, measurement.Description);
        foreach (var option in measurement.Options.Concat(measurement.Site.Options).Append(measurement.Folder))
            verb.Options.Add(option);
        verb.SetAction((parse, cancel) => GuardAsync(() => RunAsync(measurement, new(measurement, parse), cancel), cancel));
        return verb;
    }

    /// <summary>Prints why an action has failed. A failure must not have the exit code of a missed target.</summary>
    public static async Task<int> GuardAsync(Func<Task<int>> action, CancellationToken cancel)
    {
        try
        {
            return await action();
        }
        catch (Exception e)
        {
            // Ctrl-C also reaches child processes, which then fail in their own ways.
            await Console.Error.WriteLineAsync(
                cancel.IsCancellationRequested ? "Interrupted. The result of this run was not written."
                    : e is MeasurementException or FileNotFoundException ? e.Message
                    : e.ToString(),
                CancellationToken.None
            );
            return NoValidResult;
        }
    }

    private static async Task<int> RunAsync(Measurement measurement, Run run, CancellationToken cancel)
    {
        if (measurement.WrongUsage?.Invoke(run) is { } fault)
        {
            await Console.Error.WriteLineAsync(fault, CancellationToken.None);
            return WrongUsage;
        }
        await measurement.Site.AroundAsync(run, MeasureAsync, cancel);
        return run.ExitCode;

        async Task MeasureAsync(RingUnderTest? ring)
        {
            run.SiteRing = ring;
            if (await measurement.MeasureAsync(run, cancel) is { } found)
                run.Store(found);
        }
    }
}
