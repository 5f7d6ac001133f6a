using System.Reflection;
using Connect.LoadTests.Harness;

/// <summary>Makes a board use more processor time by a known share, to check the comparison of builds. The runtime calls it in each
/// program that has this assembly in <c>DOTNET_STARTUP_HOOKS</c>, and requires this name without a namespace.</summary>
internal static class StartupHook
{
    private const string Variable = "PLANTED_PERCENT";

    /// <summary>Far shorter than a turn, so that each turn gets its share.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>The environment of a ring whose board gets the additional work.</summary>
    public static Dictionary<string, string> Planting(int percent) =>
        new() { ["DOTNET_STARTUP_HOOKS"] = typeof(StartupHook).Assembly.Location, [Variable] = $"{percent}" };

    public static void Initialize()
    {
        if (
            Assembly.GetEntryAssembly()?.GetName().Name == "BoardWeb"
            && int.TryParse(Environment.GetEnvironmentVariable(Variable), out var n)
        )
            new Thread(() => Work(n / 100.0)) { IsBackground = true, Name = "planted work" }.Start();
    }

    private static void Work(double share)
    {
        while (true)
        {
            Thread.Sleep(Pause);
            var ofOthers = ProcessorClock.Of(Environment.ProcessId) - ProcessorClock.OfThisThread();
            while (ProcessorClock.OfThisThread() < share * ofOthers)
                Thread.SpinWait(1000);
        }
    }
}
