using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using MimeKit;

namespace Connect.Cli.Archive;

/// <summary>
/// Converts a mailbox to topics and posts of a channel. It reads the file twice: first the headers to find the threads, then the texts.
/// Authors become accounts without a sign-in. They are identified by their email addresses, which are not shown.
/// </summary>
/// <param name="channel">The id of the channel.</param>
/// <param name="now">The current time. Later dates are not valid.</param>
/// <param name="hasTopic">Whether the channel has a topic with this id; null if the channel is new.</param>
internal sealed class MboxSource(string file, Guid channel, DateTimeOffset now, Func<Guid, bool>? hasTopic = null) : IArchiveSource
{
    /// <summary>The number of threads that are looked up to find out whether an earlier version has imported the mailbox.</summary>
    private const int LookedUp = 10;

    private static readonly ParserOptions Options = MakeOptions();

    private static readonly JsonWriterOptions Written = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly HashSet<Guid> _authors = [];
    private long _position;

    public long Length { get; } = new FileInfo(file).Length * 2;

    public long Position => Volatile.Read(ref _position);

    public IEnumerable<ArchiveItem> Read(ImportReport report, CancellationToken cancel)
    {
        var (threads, kept) = (new MailThreads(), new List<bool>());
        foreach (var (mail, headers) in Mails(report, 0, cancel))
            kept.Add(headers is not null && threads.Add(headers));
        var isFromEarlierVersion = hasTopic is not null && threads.EarlierTopics(LookedUp).Any(hasTopic);
        var threaded = threads.Thread(isFromEarlierVersion ? null : channel);
        var (at, mails) = (0, 0);
        foreach (var (mail, headers) in Mails(null, Length / 2, cancel))
        {
            if (at >= kept.Count)
                yield break; // the file has grown since the first pass
            // Count each email of the first pass, so that the following ones stay in their threads.
            var thread = kept[at++] ? threaded[mails++] : null;
            if (headers is null)
                continue;
            if (thread is null)
                report.Repeated++;
            else
                foreach (var item in Items(mail, headers, thread, report))
                    yield return item;
        }
    }

    /// <param name="report">Null if the error was reported in the first pass.</param>
    private IEnumerable<(RawMail Mail, MailHeaders? Headers)> Mails(ImportReport? report, long from, CancellationToken cancel)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 1, FileOptions.SequentialScan);
        var reader = new MboxReader(stream);
        DateTimeOffset? previous = null;
        foreach (var mail in reader.Read())
        {
            cancel.ThrowIfCancellationRequested();
            Volatile.Write(ref _position, from + reader.Position);
            MailHeaders? headers = null;
            try
            {
                headers = MailHeaders.Of(mail, previous, now);
                previous = headers.Time;
                if (headers.TimeNote is { } note)
                    report?.Note(mail.Offset, note);
                if (mail.IsCut)
                    report?.Note(mail.Offset, $"The email is larger than {MboxReader.MaxMail >> 20} MiB. The rest was not read.");
            }
            catch (Exception e) when (IsBadMail(e))
            {
                report?.Refuse(mail.Offset, e.Message);
            }
            if (report is not null)
                report.Read++;
            yield return (mail, headers);
        }
        if (reader.Before > 0)
            report?.Refuse(
                0,
                $"{reader.Before} bytes before the first email were skipped. "
                    + "(An email starts with a line like \"From ann@example.org Mon Jan  5 10:00:00 2004\".)"
            );
    }

    private IEnumerable<ArchiveItem> Items(RawMail mail, MailHeaders headers, ThreadedMail thread, ImportReport report)
    {
        var author = DerivedId.Of(DateTimeOffset.UnixEpoch, "author", headers.AuthorKey);
        if (_authors.Add(author))
            yield return Item(mail, "account", author, json => json.WriteString("name", headers.AuthorName));
        if (thread.Root)
        {
            yield return Item(mail, "topic", thread.Topic, json =>
            {
                json.WriteString("channel", channel);
                json.WriteString("author", author);
                json.WriteString("title", MailHeaders.Title(headers.Subject));
            });
        }
        var files = new MailAttachments(headers.Key, headers.Time, author, (type, id, fields) => Item(mail, type, id, fields));
        var text = Text(mail, files, report);
        report.Kept += files.Kept;
        report.Named += text.Attachments - files.Kept;
        foreach (var refusal in files.Refusals)
            report.Note(mail.Offset, refusal);
        foreach (var item in files.Items)
            yield return item;
        if (text.IsCut)
            report.Note(mail.Offset, "The text is too long for a post (32 KB). The rest was left out.");
        yield return Item(mail, "post", thread.Post, json =>
        {
            json.WriteString("topic", thread.Topic);
            json.WriteString("author", author);
            if (thread.InReplyTo is { } reply)
                json.WriteString("inReplyTo", reply);
            json.WriteString("body", text.Body);
        });
    }

    /// <summary>If the text of an email cannot be read, its post stays in the thread.</summary>
    private static MailText.Result Text(RawMail mail, MailAttachments files, ImportReport report)
    {
        try
        {
            using var stream = Streams.Of(mail.Bytes);
            using var message = MimeMessage.Load(Options, stream, persistent: true);
            return MailText.Of(message, files.Keep);
        }
        catch (Exception e) when (IsBadMail(e))
        {
            report.Refuse(mail.Offset, $"The text cannot be read: {e.Message}");
            return new("*(the text of this email cannot be read)*", 0, false);
        }
    }

    /// <summary>Parsers fail in many ways. No email may end the import of the others.</summary>
    private static bool IsBadMail(Exception e) => e is not (OperationCanceledException or OutOfMemoryException);

    private static ArchiveItem Item(RawMail mail, string type, Guid id, Action<Utf8JsonWriter> fields)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Written))
        {
            json.WriteStartObject();
            json.WriteString("type", type);
            json.WriteString("id", id);
            fields(json);
            json.WriteEndObject();
        }
        buffer.Write("\n"u8);
        return new(buffer.WrittenMemory, mail.Offset);
    }

    private static ParserOptions MakeOptions()
    {
        var options = ParserOptions.Default.Clone();
        options.MaxMimeDepth = 64;
        return options;
    }
}
