using System.CommandLine;
using System.Text.Json;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Importers.Transfer;
using Connect.Node;

namespace Connect.Cli.Verbs;

/// <summary><c>export</c>: writes the board or a channel to a file, or what guests can read to a folder.</summary>
internal static class ExportVerb
{
    /// <summary>Operators take an export for a complete copy.</summary>
    public const string LeftOut =
        "An export has no passwords, email addresses, private conversations, bookmarks, or what people follow and have read. "
        + "Of the originals in galleries, it has only your own. "
        + "To move a whole board to a new ring, use 'connect backup' and 'connect restore'.";

    /// <summary>More than the last line of an export has.</summary>
    private const int LastLineBytes = 2048;

    public static Command Create()
    {
        var to = new Option<string?>("--out")
        {
            Description = "File to write (default: standard output). It must not exist yet. For html, a folder",
            HelpName = "FILE",
        };
        var channel = new Option<string?>("--channel") { Description = "Only this channel, as mbox", HelpName = "SLUG" };
        var format = new Option<string?>("--format")
        {
            Description =
                "jsonl (the whole board, for import into another board), mbox (one channel, for mail programs) "
                + "or html (what guests can read, as a static site)",
        };
        format.AcceptOnlyFromAmong("jsonl", "mbox", "html");
        var command = new Command("export", "Export the board: accounts, channels, topics, posts and moderation decisions. " + LeftOut)
        {
            to,
            channel,
            format,
        };
        var options = RingTargetOptions.AddTo(command, json: false);
        var board = BoardTargetOptions.AddTo(command, options);
        Examples.Add(
            command,
            ("./connect export --out board.jsonl", "export everything, one JSON object per line"),
            ("./connect export --channel general --format mbox --out general.mbox", "export one channel as a mailbox"),
            ("./connect export --format html --out site", "write a static site into the folder site"),
            ("./connect export | gzip > board.jsonl.gz", "export everything, compressed")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                var (file, slug) = (parse.GetValue(to), parse.GetValue(channel));
                var mbox = (parse.GetValue(format) ?? (slug is null ? "jsonl" : "mbox")) == "mbox";
                if (mbox && slug is null)
                    throw new UsageException("An mbox export needs --channel SLUG. To export the whole board, use --format jsonl.");
                if (!mbox && slug is not null)
                    throw new UsageException("A single channel can be exported only as mbox. Use --format mbox.");
                var html = parse.GetValue(format) == "html";
                if (html && file is null)
                    throw new UsageException("A static site needs a folder. Name it with --out.");
                if (!html && file is not null && Path.Exists(file))
                    throw new UsageException($"The file {file} already exists.");
                var (url, token) = await board.ReadAsync(parse, cancel);
                if (html)
                    return await HtmlExport.RunAsync(url, token, file!, parse.InvocationConfiguration.Error, cancel);
                var path = mbox ? $"/api/v1/channels/{Uri.EscapeDataString(slug!)}/export.mbox" : "/api/v1/export";
                using var client = new BoardClient(url, token);
                var lines = 0L;
                byte[] tail = [];
                await TransferDisplay.RunAsync(
                    parse.InvocationConfiguration.Error,
                    "Exporting",
                    "lines",
                    () => new(null, Volatile.Read(ref lines)),
                    async () =>
                    {
                        using var answer = await client.DownloadAsync(path, cancel);
                        void Count(ReadOnlyMemory<byte> bytes)
                        {
                            Volatile.Write(ref lines, lines + bytes.Span.Count((byte)'\n'));
                            tail = [.. tail.TakeLast(LastLineBytes), .. bytes.Span[Math.Max(0, bytes.Length - LastLineBytes)..]];
                        }
                        if (file is null)
                        {
                            await using var standard = Standard(parse.InvocationConfiguration.Output);
                            await client.CopyAsync(answer, standard, Count, cancel);
                            return;
                        }
                        // Rename the file when it is complete.
                        var part = file + ".part";
                        await using (var stream = new FileStream(part, FileMode.Create, FileAccess.Write))
                            await client.CopyAsync(answer, stream, Count, cancel);
                        File.Move(part, file, overwrite: false);
                    }
                );
                if (mbox)
                    return ExitCodes.Done;
                await parse.InvocationConfiguration.Error.WriteLineAsync(LeftOut, CancellationToken.None);
                foreach (var warning in ExportCheck.Lacks(LastLine(tail)))
                    await parse.InvocationConfiguration.Error.WriteLineAsync($"Warning: {warning}", CancellationToken.None);
                return ExitCodes.Done;
            }
        );
        return command;
    }

    /// <summary>Undefined if it is no JSON.</summary>
    private static JsonElement LastLine(byte[] tail)
    {
        try
        {
            return JsonElement.Parse(System.Text.Encoding.UTF8.GetString(tail).TrimEnd().Split('\n')[^1]);
        }
        catch (JsonException)
        {
            return default;
        }
    }

    private static Stream Standard(TextWriter output) =>
        ReferenceEquals(output, Console.Out) ? Console.OpenStandardOutput() : new TextStream(output);

    /// <summary>Writes UTF-8 bytes to a text writer, for tests that replace the standard output.</summary>
    private sealed class TextStream(TextWriter writer) : MemoryStream
    {
        protected override void Dispose(bool disposing)
        {
            if (disposing)
                writer.Write(System.Text.Encoding.UTF8.GetString(GetBuffer(), 0, (int)Length));
            base.Dispose(disposing);
        }
    }
}
