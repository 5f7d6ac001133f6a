using System.CommandLine;
using System.Text.Json.Nodes;
using Connect.Cli.Output;
using Connect.Cli.Targets;

namespace Connect.Cli.Verbs;

/// <summary><c>keep-board</c>: decides which board goes on when a lost one has returned after its takeover.</summary>
internal static class KeepBoardVerb
{
    public static Command Create()
    {
        var ring = new Argument<string>("RING") { Description = "The ring that goes on, as status names it" };
        var dryRun = RingTargetOptions.DryRunOption();
        var yes = new Option<bool>("--yes", "-y") { Description = "Do not ask for confirmation" };
        var command = new Command("keep-board", "Choose which board goes on, if a lost one returns after a takeover.")
        {
            ring,
            dryRun,
            yes,
        };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(command, ("./connect keep-board 9f2c41d0", "on either board: this ring sends emails, and the other one only alerts"));
        command.SetAction(
            async (parse, cancel) =>
            {
                var (kept, dry) = (RestoreVerb.RingOf(parse.GetValue(ring)!.Trim()), parse.GetValue(dryRun));
                var question = $"Go on with the ring {kept}? It does not get the posts of the other board.";
                if (!dry && !OperatorAction.Confirmed(parse, parse.GetValue(yes), question))
                    return ExitCodes.Failed;
                var daemon = await options.Connect(parse).AnyDaemonAsync(cancel);
                var answer = await daemon.PostAsync("/v1/backups/keep-board", new JsonObject { ["ring"] = kept, ["dryRun"] = dry }, cancel);
                return OperatorAction.Write(parse, options, answer);
            }
        );
        return command;
    }
}
