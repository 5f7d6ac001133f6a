using System.CommandLine;
using System.Runtime.InteropServices;
using Connect.Cli.Machines;
using Connect.Cli.Output;
using Connect.Cli.Upgrades;
using Connect.Node;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>run</c>: one node in the foreground, from one folder.</summary>
internal static class RunVerb
{
    public const string Name = "run";

    /// <summary>The time from SIGTERM until the process ends in any case. It is longer than all programs may take to stop.</summary>
    public static TimeSpan StopTakes => Services.Deadline + TimeSpan.FromMinutes(1);

    public static Command Create()
    {
        var command = new Command(
            Name,
            "Run one node in the foreground, without root or systemd. Each option has a variable, like CONNECT_PUBLIC_URL."
        );
        ForegroundOptions.AddTo(command);
        Examples.Add(
            command,
            ("./connect run --data /srv/board", "a board of one node on port 8080"),
            ("./connect run --data /srv/board --peers a,b,c --founder a --secret-file secret", "one of three nodes")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                // The library handles SIGTERM only after this method has returned its task.
                await Task.Yield();
                var options = new ForegroundOptions(parse, Environment.GetEnvironmentVariable);
                Installation.Use(options.Data);
                var (request, peers) = await options.ReadAsync(CancellationToken.None);
                using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
                // The terminal was closed. With nohup, this signal does not arrive.
                using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
                {
                    signal.Cancel = true;
                    _ = stop.CancelAsync();
                });
                using var output = new LastingOutput(parse.InvocationConfiguration.Output);
                var run = new ForegroundRun(request, peers, TextWriter.Synchronized(output), LeasedRestart.RunAsync);
                foreach (var warning in ForegroundOptions.Misspelled(Environment.GetEnvironmentVariables().Keys.Cast<string>()))
                    run.Doing(warning);
                using var memory = new IdleMemory();
                await run.RunAsync(stop.Token);
                return ExitCodes.Done;
            }
        );
        return command;
    }
}
