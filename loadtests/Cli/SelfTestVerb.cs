using System.CommandLine;
using Connect.LoadTests.Harness.SelfTest;
using Connect.LoadTests.Load;

namespace Connect.LoadTests.Cli;

internal static class SelfTestVerb
{
    public static Command Create()
    {
        var verb = new Command("self-test", "Checks the load generator: a server that stops for 2 s must be visible in the percentiles.");
        verb.Aliases.Add("--self-test");
        verb.SetAction((_, cancel) => Runner.GuardAsync(() => RunAsync(cancel), cancel));
        return verb;
    }

    private static async Task<int> RunAsync(CancellationToken cancel)
    {
        var result = await SelfTestRun.RunAsync(cancel);
        Console.Write(LoadText.Of(result.Open) + LoadText.Of(result.Closed));
        Print(result.OpenSeesIt, $"the open model shows the stop (p90 {result.Open.Latency.P90:0} ms)");
        Print(result.ClosedMissesIt, $"the closed model does not show it (p99 {result.Closed.Latency.P99:0} ms)");
        return result.Passed ? 0 : 1;

        static void Print(bool passed, string what) => Console.WriteLine($"{(passed ? "pass" : "FAIL")}  {what}");
    }
}
