using System.CommandLine;
using Connect.Backup.Chains;
using Connect.Backup.Restoring;
using Connect.Backup.Support;
using Connect.Node;

namespace Connect.Cli.Verbs;

/// <summary>The options of <c>restore</c> that say what the restored board is to its original.</summary>
internal sealed class RestoreKindOptions
{
    private readonly Option<bool> _takeOver = new("--take-over")
    {
        Description = "For a board that is lost: apply its settings, such as email and backups. Without this, the board sends nothing",
    };
    private readonly Option<bool> _copy = new("--copy")
    {
        Description = "For a second board: it sends no webhooks, push messages or emails",
    };
    private readonly Option<bool> _yes = new("--yes")
    {
        Description = "With --take-over: confirm that the old board is gone, and do not ask",
    };
    private readonly Option<bool> _ignoreNewer = new("--ignore-newer")
    {
        Description = "Restore the ring in --ring, also if a newer board was restored from it. It lacks what was written there",
    };

    /// <summary>Adds the options to a command.</summary>
    public RestoreKindOptions(Command command)
    {
        foreach (var option in (Option[])[_takeOver, _copy, _yes, _ignoreNewer])
            command.Options.Add(option);
    }

    /// <summary>For tests, which know that their ring is gone.</summary>
    public static Option<double> WatchOption() =>
        new("--watch-seconds") { Hidden = true, DefaultValueFactory = _ => RingActivity.Sure.TotalSeconds };

    public bool IgnoresNewer(ParseResult parse) => parse.GetValue(_ignoreNewer);

    /// <exception cref="UsageException">The options contradict each other.</exception>
    public RestoreKind Kind(ParseResult parse) =>
        (parse.GetValue(_takeOver), parse.GetValue(_copy)) switch
        {
            (true, true) => throw new UsageException("--take-over and --copy cannot be used together. Use one of them."),
            (true, false) => RestoreKind.TakeOver,
            (false, true) => RestoreKind.Copy,
            _ => RestoreKind.Plain,
        };

    /// <summary>A ring that cannot reach its target looks lost too, so only the operator knows.</summary>
    /// <exception cref="UsageException">Nobody can be asked.</exception>
    /// <exception cref="BackupException">The answer is no.</exception>
    public void RequireOldBoardGone(ParseResult parse)
    {
        const string Why = "If it still runs, the two boards take different posts, and may both send emails and read the mailbox.";
        if (parse.GetValue(_yes))
            return;
        if (!OperatorAction.IsAtTerminal)
            throw new UsageException($"--take-over is for a board that is gone for good. {Why} To confirm that it is gone, add --yes.");
        if (!OperatorAction.Confirmed(parse, yes: false, $"{Why}\nIs the old board gone for good?"))
            throw new BackupException("Nothing was restored. For a second board beside the old one, use --copy.");
    }
}
