using System.CommandLine;
using Connect.Cli.Machines;
using Connect.Cli.Output;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>upkeep</c>: one run of <see cref="NodeUpkeep"/> on a machine.</summary>
internal static class UpkeepVerb
{
    public static Command Create()
    {
        var command = new Command("upkeep", "Renew this machine's certificates if due, and do what restart asks. systemd runs it.");
        Examples.Add(command, ("./connect upkeep", "what connect-upkeep.service does every hour, and when the daemon asks"));
        command.SetAction((parse, cancel) => ProgressDisplay.RunAsync(parse.InvocationConfiguration.Error, async progress =>
                {
                    if (!Installation.IsForeground)
                        Preconditions.RequireSystem();
                    var upkeep = new NodeUpkeep(progress);
                    await upkeep.AnswerRequestsAsync(cancel);
                    await upkeep.RenewCertificatesAsync(cancel);
                    return ExitCodes.Done;
                }));
        return command;
    }
}
