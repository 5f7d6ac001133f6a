using System.Diagnostics;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Harness;

internal static class SystemProgram
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>Runs a program and waits until it ends.</summary>
    /// <exception cref="MeasurementException">The program failed.</exception>
    public static async Task RunAsync(string program, CancellationToken cancel, params string[] arguments)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
            using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            limited.CancelAfter(Timeout);
            var said = await process.StandardError.ReadToEndAsync(limited.Token);
            await process.WaitForExitAsync(limited.Token);
            if (process.ExitCode != 0)
                throw new MeasurementException($"{program} {string.Join(' ', arguments)} ended with {process.ExitCode}: {said.Trim()}");
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new MeasurementException($"{program} cannot be run: {e.Message}. scripts/setup --all installs what is missing.", e);
        }
    }
}
