using System.CommandLine;
using System.CommandLine.Parsing;
using Connect.Cli.Output;
using Connect.Importers.Forums;
using Connect.Importers.Moving;
using Connect.Importers.Transfer;
using Connect.Node;

namespace Connect.Cli.Verbs;

/// <summary><c>import</c> for the dump of another forum (docs/use/moving-in.md).</summary>
internal sealed class ForumImport
{
    /// <summary>Progress includes private messages and what is left out, which the report counts separately.</summary>
    private const string Counted = "posts and messages";

    private readonly Option<string?> _files = new("--files")
    {
        Description = "Forums: the folder with the attachments and avatars",
        HelpName = "DIR",
    };
    private readonly Option<string?> _oldUrl = new("--old-url")
    {
        Description = "Forums: the address of the old forum, for links in posts (default: from the dump)",
        HelpName = "URL",
    };
    private readonly Option<string?> _prefix = new("--prefix")
    {
        Description = "Forums: the prefix of the tables, if the dump contains several forums",
        HelpName = "TEXT",
    };
    private readonly Option<bool> _open = new("--open")
    {
        Description = "Open the channels at once: a forum's as its dump says, and a new one for emails to everybody",
    };
    private readonly Option<bool> _closed = new("--closed")
    {
        Description = "Forums: let only moderators read new channels until you open them, also after the first import",
    };
    private readonly Option<bool> _reopen = new("--reopen")
    {
        Description = "Forums: open the channels that an earlier import closed because single accounts lacked a right",
    };
    private readonly Option<bool> _noStaff = new("--no-staff") { Description = "Forums: import administrators and moderators as members" };
    private readonly Option<bool> _keepStaff = new("--keep-staff")
    {
        Description = "Forums: give the staff their roles, although they can then read the board's private channels",
    };
    private readonly Option<bool> _newest = new("--newest")
    {
        Description = "Forums: apply the dump even if it seems older than the last one, or incomplete",
    };
    private readonly Option<bool> _complete = new("--assume-complete")
    {
        Description = "Forums: import an SQL dump that lacks its usual last line, and so looks cut off",
    };

    private Option[] Options => [_files, _oldUrl, _prefix, _open, _closed, _reopen, _noStaff, _keepStaff, _newest, _complete];

    public static ForumImport AddTo(Command command)
    {
        var import = new ForumImport();
        foreach (var option in import.Options)
            command.Options.Add(option);
        return import;
    }

    /// <summary>The name of the first of these options that the operator has given; null if there is none.</summary>
    public static string? FirstGiven(ParseResult parse, params Option[] options) =>
        options.FirstOrDefault(option => parse.GetResult(option) is OptionResult { Implicit: false })?.Name;

    /// <summary>The same for the options of forums that an export or a mailbox does not have.</summary>
    public string? FirstGiven(ParseResult parse, bool isMailbox) =>
        FirstGiven(parse, Array.FindAll(Options, option => !isMailbox || option != _open));

    public bool Opens(ParseResult parse) => parse.GetValue(_open);

    public async Task<int> RunAsync(
        ParseResult parse,
        string path,
        string url,
        string token,
        bool dryRun,
        bool json,
        CancellationToken cancel
    )
    {
        var (output, error, oldUrl) = (parse.InvocationConfiguration.Output, parse.InvocationConfiguration.Error, OldUrl(parse));
        if (parse.GetValue(_noStaff) && parse.GetValue(_keepStaff))
            throw new UsageException("--no-staff and --keep-staff contradict each other. Leave one out.");
        if (parse.GetValue(_closed) && FirstGiven(parse, _open, _reopen) is { } opening)
            throw new UsageException($"--closed and {opening} contradict each other. Leave one out.");
        using var board = new BoardClient(url, token);
        var terms = await board.FileStoreAsync(cancel); // first, so that a wrong token shows before a large dump is read
        using var dump = await OpenAsync(parse, path, cancel);
        var options = new MoveOptions
        {
            OpenFile = dump.Files.Open,
            FileTerms = terms,
            IsDryRun = dryRun,
            Opening = (Opens(parse), parse.GetValue(_closed)) switch
            {
                (true, _) => Opening.Now,
                (_, true) => Opening.AfterEachReview,
                _ => Opening.AfterReview,
            },
            Reopens = parse.GetValue(_reopen),
            WithoutStaff = parse.GetValue(_noStaff),
            KeepsStaff = parse.GetValue(_keepStaff),
            IsNewest = parse.GetValue(_newest),
            OldUrl = oldUrl,
        };
        var move = new ForumMove(board, dump.Forum, options);
        await TransferDisplay.RunAsync(error, "Preparing", Counted, () => new(null, move.Posts.Found), () => move.PrepareAsync(cancel));
        // A long import shows them also at its start, when it can still be interrupted.
        foreach (var warning in dryRun ? [] : move.Tally.Warnings)
            WrappedText.Write(error, OldText.Printable(warning));
        try
        {
            await TransferDisplay.RunAsync(
                error,
                dryRun ? "Checking" : "Importing",
                Counted,
                () => new(move.Posts.Found == 0 ? null : (double)move.Posts.Done / move.Posts.Found, move.Posts.Done),
                () => move.RunAsync(cancel)
            );
        }
        catch (Exception e) when (!dryRun && e is DaemonUnreachableException or OperationCanceledException)
        {
            await error.WriteLineAsync(
                $"{move.Report.Written:N0} objects were imported and are kept. "
                    + "Run the same command again to continue; nothing is imported twice.",
                CancellationToken.None
            );
            throw;
        }
        var report = new MoveReport(dump.Forum, options, move) { Board = url };
        if (json)
            Terminal.WriteJson(output, report.Json());
        else
            report.Write(output);
        return move.Report.Bad > 0 ? ExitCodes.Failed : ExitCodes.Done;
    }

    /// <summary>The amount that the progress of reading counts up to. Of a folder, only some files are read.</summary>
    internal static (long Size, string Unit) SizeOf(string path) =>
        (File.Exists(path) ? new FileInfo(path).Length : 0) switch
        {
            0 => (100, "% of the dump"),
            < 10_000_000 and var bytes => (Math.Max(1, bytes / 1000), "kB"),
            var bytes => (bytes / 1_000_000, "MB"),
        };

    private Uri? OldUrl(ParseResult parse)
    {
        if (parse.GetValue(_oldUrl)?.Trim() is not { } text)
            return null;
        var whole = text.Contains("://", StringComparison.Ordinal) ? text : $"https://{text}";
        return Uri.TryCreate(whole, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https"
            ? new(uri, uri.AbsolutePath.EndsWith(".php", StringComparison.Ordinal) ? "." : "")
            : throw new UsageException($"--old-url must be an address like https://example.org/forum, not '{text}'.");
    }

    private async Task<ForumDump> OpenAsync(ParseResult parse, string path, CancellationToken cancel)
    {
        var (part, (size, unit)) = (0.0, SizeOf(path));
        ForumDump? dump = null;
        await TransferDisplay.RunAsync(
            parse.InvocationConfiguration.Error,
            "Reading",
            unit,
            () => new(Volatile.Read(ref part), dump is null ? (long)(Volatile.Read(ref part) * size) : size),
            () =>
                Task.Run(
                    () =>
                        dump = ForumDump.Open(
                            path,
                            parse.GetValue(_files),
                            parse.GetValue(_prefix),
                            parse.GetValue(_complete),
                            p => Volatile.Write(ref part, p),
                            cancel
                        ),
                    cancel
                )
        );
        return dump!;
    }
}
