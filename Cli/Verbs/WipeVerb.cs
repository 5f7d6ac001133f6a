using System.CommandLine;
using Connect.Cli.Machines;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>wipe</c>: deletes the node of this machine.</summary>
internal static class WipeVerb
{
    public static Command Create()
    {
        var dryRun = RingTargetOptions.DryRunOption();
        var force = new Option<bool>("--force")
        {
            Description = "Wipe the node even if it has not left its ring. It may have the only copy of some posts.",
        };
        var yes = new Option<bool>("--yes", "-y") { Description = "Do not ask for confirmation" };
        var data = ForegroundOption.Create();
        var command = new Command("wipe", "Delete the settings and all posts from this machine. Backups stay.")
        {
            force,
            dryRun,
            yes,
            data,
        };
        Examples.Add(command, ("./connect wipe --dry-run", "show what would be deleted"), ("./connect wipe", "after connect leave"));
        command.SetAction(
            async (parse, cancel) =>
            {
                if (Installation.Home is { } home && !Installation.IsHome(home))
                    throw new UsageException($"Nothing was deleted: {home} is not a folder of connect run.");
                if (!Installation.IsForeground)
                    Preconditions.RequireSystem();
                if (MachineWipe.MayHaveLostRows && !parse.GetValue(force))
                    throw new SettingsException(
                        "Nothing was deleted. Rows were lost, and this node's binary logs may have their only copy. Recover them as "
                            + $"{Installation.PathOf(ProblemKind.RowsLost.Runbook)} says. To give them up, add --force."
                    );
                if (MachineWipe.MayHaveOnlyCopy && !parse.GetValue(force))
                    throw new SettingsException(
                        "Nothing was deleted. This node has not left its ring, so it may have the only copy of posts. Run connect leave "
                            + "first. To give up its data, for example to end the board, take a backup and add --force."
                    );
                var output = parse.InvocationConfiguration.Output;
                var places = string.Concat(MachineWipe.Places().Select(place => $"\n  {place}"));
                if (parse.GetValue(dryRun))
                {
                    var services = Installation.IsForeground ? "This" : "The services would be stopped, and this";
                    output.WriteLine($"Nothing was changed. {services} would be deleted:{places}");
                    return ExitCodes.Done;
                }
                var question = $"This deletes the data and its binary logs, and cannot be undone:{places}\nContinue?";
                if (!OperatorAction.Confirmed(parse, parse.GetValue(yes), question))
                    return ExitCodes.Failed;
                var kept = await MachineWipe.RunAsync(cancel);
                var what = Installation.Home is { } folder ? $"{folder} has" : "This machine is";
                output.WriteLine($"{what} no node any more. Backups, exports and copies that you made were not deleted.");
                if (kept.Count > 0)
                    output.WriteLine(
                        $"In Connect's own folders, these backups and files that open them were kept:\n  {string.Join("\n  ", kept)}"
                    );
                return ExitCodes.Done;
            }
        );
        return command;
    }
}
