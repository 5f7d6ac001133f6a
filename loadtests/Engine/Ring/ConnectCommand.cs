using System.Diagnostics;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Ring;

/// <summary>Runs <c>./connect</c> as an operator does.</summary>
public static class ConnectCommand
{
    /// <summary>CONNECT_PROGRAM names a built command line that runs instead of the launcher, which may build first.</summary>
    private const string Script = """log=$1; shift; exec "${CONNECT_PROGRAM:-./connect}" "$@" >"$log" 2>&1 </dev/null""";

    private static readonly Dictionary<string, string> None = [];
    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Runs a command and waits until it ends.</summary>
    /// <returns>Its duration in ms.</returns>
    /// <exception cref="MeasurementException">The command failed or took too long. The message contains its output.</exception>
    public static Task<double> RunAsync(TimeSpan timeout, CancellationToken cancel, params string[] arguments) =>
        RunAsync(timeout, None, cancel, arguments);

    /// <inheritdoc cref="RunAsync(TimeSpan, CancellationToken, string[])"/>
    /// <param name="environment">Additional environment variables for the command and the processes it starts.</param>
    public static async Task<double> RunAsync(
        TimeSpan timeout,
        IReadOnlyDictionary<string, string> environment,
        CancellationToken cancel,
        params string[] arguments
    ) => (await ReadAsync(timeout, arguments, environment, cancel: cancel)).Milliseconds;

    /// <summary>Runs a command also after Ctrl-C. Its failure is only printed, so that it does not hide an earlier one.</summary>
    public static async Task CleanUpAsync(string[] arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        try
        {
            await ReadAsync(CleanUpTimeout, arguments, environment);
        }
        catch (MeasurementException e)
        {
            await Console.Error.WriteLineAsync(e.Message);
        }
    }

    /// <summary>Like <see cref="RunAsync(TimeSpan, CancellationToken, string[])"/>, and also returns what the command printed.</summary>
    /// <param name="watch">Gets the id of the process five times a second.</param>
    public static async Task<(double Milliseconds, string Output)> ReadAsync(
        TimeSpan timeout,
        string[] arguments,
        IReadOnlyDictionary<string, string>? environment = null,
        Action<int>? watch = null,
        CancellationToken cancel = default
    )
    {
        // Output goes to a file, because processes that keep running would keep a pipe open.
        var log = Path.GetTempFileName();
        var info = new ProcessStartInfo("/bin/sh", ["-c", Script, "connect", log, .. arguments]);
        info.WorkingDirectory = Provenance.Repository;
        foreach (var (name, value) in environment ?? None)
            info.Environment[name] = value;
        var began = Clock.Now;
        using var process = Process.Start(info)!;
        var pid = process.Id;
        await using var watching = watch is null ? null : new Timer(_ => watch(pid), null, 0, 200);
        try
        {
            await process.WaitForExitAsync(cancel).WaitAsync(timeout, cancel);
            var took = Clock.Milliseconds(began, Clock.Now);
            return process.ExitCode == 0 ? (took, Output()) : throw Failure($"ended with {process.ExitCode}");
        }
        catch (TimeoutException)
        {
            throw Failure($"took more than {timeout.TotalSeconds:0} s");
        }
        finally
        {
            process.Kill(); // nothing happens if it has ended
            File.Delete(log);
        }

        string Output() => File.ReadAllText(log);

        MeasurementException Failure(string what) => new($"./connect {string.Join(' ', arguments)} {what}:\n{Output()}");
    }
}
