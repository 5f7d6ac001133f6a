using System.CommandLine;
using System.Text.Json.Nodes;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Importers.Forums;
using Connect.Importers.Transfer;
using Connect.Node;

namespace Connect.Cli.Verbs;

/// <summary><c>import</c>: imports another forum, an export of another board, or a mailbox.</summary>
internal static class ImportVerb
{
    /// <summary>The maximum number of printed remarks. <c>--json</c> has up to a thousand of each kind.</summary>
    private const int Printed = 20;

    public static Command Create()
    {
        var file = new Argument<string>("FILE")
        {
            Description = "File to import, which can be compressed; or the folder of a dump, a folder of mailboxes, or a Maildir",
        };
        var format = new Option<string?>("--format")
        {
            Description = "jsonl (an export of a board) or mbox (emails); default: detected from the file",
        };
        format.AcceptOnlyFromAmong(ArchiveFormat.Jsonl, ArchiveFormat.Mbox);
        var channel = new Option<string?>("--channel")
        {
            Description = "Channel for the emails; if it does not exist, it is created for moderators",
            HelpName = "SLUG",
        };
        var strict = new Option<bool>("--strict") { Description = "Exit with 1 if an email cannot be imported, which is the default" };
        var dryRun = RingTargetOptions.DryRunOption();
        var command = new Command(
            "import",
            "Import a forum (phpBB, Flarum, Discourse, NodeBB), an export of another board, or the archive of a mailing list. "
                + "You can repeat an import that was interrupted."
        )
        {
            file,
            format,
            channel,
            strict,
            dryRun,
        };
        var forum = ForumImport.AddTo(command);
        var options = RingTargetOptions.AddTo(command);
        var board = BoardTargetOptions.AddTo(command, options);
        Examples.Add(
            command,
            ("./connect import forum.sql.gz --files /var/www/forum --dry-run", "show who will read each channel, and what is left out"),
            ("./connect import forum.sql.gz --files /var/www/forum", "import a forum from the dump of its database"),
            ("./connect import dump/ --files /srv/nodebb", "import NodeBB from the folder that mongodump wrote"),
            ("./connect import board.jsonl", "import another board's channels, topics, posts and accounts"),
            ("./connect import list.mbox --channel list", "import a mailing list; each thread becomes a topic"),
            ("./connect import archive/ --channel list", "import a folder of months (.txt, .txt.gz, .mbox) or a Maildir"),
            ("./connect import list.mbox --channel list --dry-run", "only check the file and list what cannot be imported")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                var (path, slug, dry) = (parse.GetValue(file)!, parse.GetValue(channel), parse.GetValue(dryRun));
                await using var stream = await ArchiveFormat.OpenAsync(path, cancel);
                if (stream?.CanSeek != false && ForumDump.Recognizes(path))
                {
                    if (ForumImport.FirstGiven(parse, format, channel, strict) is { } unfit)
                        throw new UsageException($"{path} is the dump of a database, for which {unfit} cannot be used. Leave it out.");
                    var target = await board.ReadAsync(parse, cancel);
                    return await forum.RunAsync(parse, path, target.Url, target.Token, dry, options.Json(parse), cancel);
                }
                var mbox = ArchiveFormat.Of(path, stream, parse.GetValue(format)) == ArchiveFormat.Mbox;
                if (forum.FirstGiven(parse, mbox) is { } ofForums)
                    throw new UsageException($"{ofForums} can be used only with the dump of a forum, and {path} is none.");
                var mails = mbox ? new MailImport(path, slug, forum.Opens(parse)) : null;
                if (!mbox && slug is not null)
                    throw new UsageException("--channel can be used only with mbox files. An export contains its own channels.");
                var (url, token) = await board.ReadAsync(parse, cancel);
                using var client = new BoardClient(url, token);
                var asks = !mbox && (!dry || await ExportCheck.CanAskAsync(url, token, parse.InvocationConfiguration.Error, cancel));
                await using var content = mbox ? Stream.Null : ArchiveFormat.Unpacked(path, stream!);
                var source = mails is null
                    ? new JsonlSource(content, asks ? ExportCheck.On(client, cancel) : null)
                    : await mails.SourceAsync(client, url, token, dry, cancel);
                var report = new ImportReport();
                try
                {
                    await TransferDisplay.RunAsync(
                        parse.InvocationConfiguration.Error,
                        dry ? "Reading" : "Importing",
                        mbox ? "mails" : "lines",
                        () => new(source.Length == 0 ? null : (double)source.Position / source.Length, report.Read),
                        () => new ImportRun(client) { AsksInDryRun = asks }.RunAsync(source, report, !dry, cancel)
                    );
                }
                catch (DaemonUnreachableException e)
                {
                    throw new DaemonUnreachableException(
                        $"{e.Message} {report.Written:N0} objects were imported and are kept. "
                            + "Run the same command again to continue; nothing is imported twice.",
                        e
                    );
                }
                if (options.Json(parse))
                    Terminal.WriteJson(parse.InvocationConfiguration.Output, Json(report, mails, dry));
                else
                    Write(parse.InvocationConfiguration.Output, report, mails, dry);
                return report.IsIncomplete || report.Bad > 0 ? ExitCodes.Failed : ExitCodes.Done;
            }
        );
        return command;
    }

    private static void Write(TextWriter output, ImportReport report, MailImport? mails, bool dry)
    {
        var things = mails is null ? "lines" : "mails";
        output.WriteLine(
            dry
                ? $"Read {report.Read:N0} {things}. Nothing was imported (dry run)."
                : $"Read {report.Read:N0} {things}. Imported {report.Written:N0} objects; {report.Known:N0} already existed."
        );
        if (report.IsExport)
            output.WriteLine(ExportVerb.LeftOut);
        mails?.Write(output);
        if (report.Repeated > 0)
            output.WriteLine($"{report.Repeated:N0} duplicate emails were skipped.");
        if (report.Kept > 0)
            output.WriteLine($"{report.Kept:N0} attachments were saved as files.");
        if (report.Named > 0)
            output.WriteLine(
                $"{report.Named:N0} attachments were not saved, only their names (signatures, attached emails, "
                    + "and file types that the board does not allow). To get such files, allow their endings at /admin/files, "
                    + "and import the archive again."
            );
        if (report.Pending > 0)
            output.WriteLine($"{report.Pending:N0} batches had no copy on another node yet when they were saved.");
        Remarks(output, "not imported", report.Bad, report.BadOnes, mails);
        Remarks(output, mails is null ? "incomplete or inconsistent" : "imported with changes", report.Noted, report.Notes, mails);
        if (mails?.OpeningPage is { } page)
            WrappedText.Write(
                output,
                $"Only moderators can read the channel after the import. Look at it, and choose its readers at {page}"
            );
    }

    private static void Remarks(TextWriter output, string what, long count, IReadOnlyList<Remark> remarks, MailImport? mails)
    {
        if (count == 0)
            return;
        output.WriteLine($"{count:N0} {what}:");
        foreach (var remark in remarks.Take(Printed))
            output.WriteLine($"  {mails?.PlaceOf(remark) ?? $"at byte {remark.Offset}"}: {remark.Why}");
        if (count > Printed)
            output.WriteLine($"  and {count - Printed:N0} more; --json lists up to {ImportReport.MaxRemarks:N0} of them");
    }

    private static JsonObject Json(ImportReport report, MailImport? mails, bool dry) =>
        new()
        {
            ["dryRun"] = dry,
            ["read"] = report.Read,
            ["written"] = report.Written,
            ["known"] = report.Known,
            ["repeated"] = report.Repeated,
            ["skippedFiles"] = mails?.Skipped ?? [],
            ["openAt"] = mails?.OpeningPage,
            ["attachments"] = report.Kept,
            ["attachmentsNamed"] = report.Named,
            ["pending"] = report.Pending,
            ["incomplete"] = report.IsIncomplete,
            ["bad"] = report.Bad,
            ["noted"] = report.Noted,
            ["badOnes"] = Json(report.BadOnes, mails),
            ["notes"] = Json(report.Notes, mails),
        };

    private static JsonArray Json(IReadOnlyList<Remark> remarks, MailImport? mails) =>
        new([.. remarks.Select(r => (JsonNode)(mails?.Json(r) ?? new JsonObject { ["offset"] = r.Offset, ["why"] = r.Why }))]);
}
