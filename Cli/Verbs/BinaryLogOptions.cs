using System.CommandLine;
using System.Globalization;
using Connect.Backup;
using Connect.Backup.BinaryLogs;
using Connect.Backup.Restoring;
using Connect.Node;

namespace Connect.Cli.Verbs;

/// <summary>The options of a restore to a point in time.</summary>
internal sealed class BinaryLogOptions
{
    /// <summary>A time must name its zone, because machines and operators often have different ones.</summary>
    private static readonly string[] TimeFormats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];

    private readonly Option<string?> _folder = new("--binary-logs")
    {
        Description = "Also restore the newer rows from the binary logs in this data folder of an old node",
        HelpName = "DIR",
    };
    private readonly Option<string?> _until = new("--until")
    {
        Description = "Restore only what was written before this time, like 2026-12-25T14:30:00Z (default: all)",
        HelpName = "TIME",
    };
    private readonly Option<bool> _allowGaps = new("--allow-gaps")
    {
        Description = "Restore what is there, even if parts of the continuous backup or of the binary logs are missing",
    };
    private readonly Option<bool> _drop = new(LaterRestrictions.DropOption)
    {
        Description =
            "With --until: also undo later bans, removals, erasures, edits of moderators and changed passwords, such as those of a vandal",
    };

    /// <summary>Adds the options to a command.</summary>
    public BinaryLogOptions(Command command)
    {
        foreach (var option in (Option[])[_folder, _until, _drop, _allowGaps])
            command.Options.Add(option);
    }

    /// <returns>Null if no binary logs are named.</returns>
    /// <exception cref="UsageException">An option is wrong.</exception>
    public LogReplay? Read(ParseResult parse, bool isFile)
    {
        var (until, allowGaps) = (Until(parse), parse.GetValue(_allowGaps));
        if (parse.GetValue(_drop) && until is null)
            throw new UsageException($"{LaterRestrictions.DropOption} needs a time. Name it with --until TIME.");
        if (parse.GetValue(_folder) is { } folder)
            return new(folder)
            {
                Until = until,
                AllowGaps = allowGaps,
                DropLaterRestrictions = parse.GetValue(_drop),
            };
        if (isFile && (until is not null || allowGaps))
            throw new UsageException(
                "With one file, --until and --allow-gaps need binary logs. Name its folder instead, or add --binary-logs DIR."
            );
        return null;
    }

    public RestorePoint Point(ParseResult parse) => new(Until(parse), parse.GetValue(_allowGaps), parse.GetValue(_drop));

    private DateTimeOffset? Until(ParseResult parse) => parse.GetValue(_until) is { } text ? TimeOf(text) : null;

    private static DateTimeOffset TimeOf(string text) =>
        DateTimeOffset.TryParseExact(text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : throw new UsageException($"'{text}' is not a time with a zone. Write 2026-12-25T14:30:00Z or 2026-12-25T15:30:00+01:00.");
}
