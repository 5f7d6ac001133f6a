using System.CommandLine;
using Connect.Cli.Machines;
using Connect.Cli.Output;
using Connect.Cli.Upgrades;
using Connect.Node;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>watch-programs</c>: what <c>connect-watch.service</c> runs while a program may hang. It is not for people.</summary>
internal static class WatchVerb
{
    public static Command Create()
    {
        var command = new Command("watch-programs", "Restart this machine's programs if they hang. Ends when all answer.");
        command.Hidden = true;
        command.SetAction(
            async (parse, cancel) =>
            {
                if (Installation.IsForeground)
                    throw new UsageException("connect run watches its programs itself.");
                await new ProgramWatcher(parse.InvocationConfiguration.Output, LeasedRestart.RunAsync).RunAsync(untilCalm: true, cancel);
                return ExitCodes.Done;
            }
        );
        return command;
    }
}
