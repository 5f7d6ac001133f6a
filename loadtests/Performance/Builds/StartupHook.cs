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

    /// <summary>After each pause, it adds the share of what the other threads have used since the previous one.</summary>
    private static void Work(double share)
    {
        var (others, own) = (OfOthers(), ProcessorClock.OfThisThread());
        while (true)
        {
            Thread.Sleep(Pause);
            var now = OfOthers();
            var due = own + (share * (now - others));
            while ((own = ProcessorClock.OfThisThread()) < due)
                Thread.SpinWait(1000);
            // A pause costs time too. If that was more than the share, the next share is smaller.
            (others, own) = (now, Math.Max(due, own - Pause.TotalMilliseconds));
        }

        static double OfOthers() => ProcessorClock.Of(Environment.ProcessId)!.Value - ProcessorClock.OfThisThread();
    }
}
