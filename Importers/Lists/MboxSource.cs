using System.Buffers;
using System.Buffers.Binary;
using System.Text.Encodings.Web;
using System.Text.Json;
using Connect.Importers.Transfer;
using Connect.Node.Mail;
using Connect.Node.Moving;
using MimeKit;

namespace Connect.Importers.Lists;

/// <summary>
/// Converts a mail archive to topics and posts of a channel. It reads the archive twice: first to find the threads, the people and what
/// the list has added, then for the posts. Authors become accounts without a sign-in. Their email addresses are not shown.
/// </summary>
/// <param name="channel">The id of the channel.</param>
/// <param name="now">The current time. Later dates are not valid.</param>
/// <param name="imported">The posts that earlier imports have written to the channel, by id.</param>
internal sealed class MboxSource(
    MailFiles files,
    Guid channel,
    DateTimeOffset now,
    IReadOnlyDictionary<Guid, ImportedPost>? imported = null
) : IArchiveSource
{
    private static readonly ParserOptions Options = MakeOptions();

    private static readonly JsonWriterOptions Written = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly HashSet<Guid> _accounts = [];
    private long _position;

    public long Length { get; } = files.Length * 2;

    public long Position => Volatile.Read(ref _position);

    public FileTerms FileTerms { get; init; } = FileTerms.Usual;

    /// <summary>The number of emails that the channel had already.</summary>
    public int Existing { get; private set; }

    public IEnumerable<ArchiveItem> Read(ImportReport report, CancellationToken cancel)
    {
        var (threads, list) = (new MailThreads(), new MailingList());
        var authors = new MailAuthors(list);
        foreach (var (mail, headers) in Mails(MailRules.Current, 0, report, cancel))
        {
            if (headers is null)
                continue;
            if (!threads.Add(headers, mail.Offset))
            {
                report.Repeated++;
                continue;
            }
            authors.Add(headers.Sender);
            list.Add(headers, Parsed(mail, MailBodies.Plain, null) ?? "");
        }
        var posts = EarlierImport.PostsOf(threads, channel, imported ?? new Dictionary<Guid, ImportedPost>(), rules =>
            Mails(rules, null, null, cancel)
        );
        Existing = posts.Count(post => post is not null);
        var threaded = threads.Thread(channel, posts);
        // An email that has arrived since the first pass is left for the next import.
        foreach (var (mail, headers) in Mails(MailRules.Current, Length / 2, null, cancel))
            if (headers is not null && threads.IndexOf(mail.Offset) is >= 0 and var i)
                foreach (var item in Items(mail, headers, threaded[i], authors.Of(headers.Sender), list, report))
                    yield return item;
    }

    /// <param name="from">The position at the start. With null, no progress is shown, and each file is read as if it were alone.</param>
    /// <param name="report">Null if errors were reported in the first pass.</param>
    private IEnumerable<(RawMail Mail, MailHeaders? Headers)> Mails(
        MailRules rules,
        long? from,
        ImportReport? report,
        CancellationToken cancel
    )
    {
        var (previous, file) = ((DateTimeOffset?)null, 0L);
        foreach (var mail in files.Read(rules, report, done => Volatile.Write(ref _position, from + done ?? Position)))
        {
            cancel.ThrowIfCancellationRequested();
            if (from is null && MailFiles.FileOf(mail.Offset) != file)
                (previous, file) = (null, MailFiles.FileOf(mail.Offset));
            MailHeaders? headers = null;
            try
            {
                headers = MailHeaders.Of(mail, previous, now, rules);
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
    }

    private IEnumerable<ArchiveItem> Items(
        RawMail mail,
        MailHeaders headers,
        ThreadedMail thread,
        (string Key, string Name) person,
        MailingList list,
        ImportReport report
    )
    {
        var author = DerivedId.Of(DateTimeOffset.UnixEpoch, "author", person.Key);
        // The board keeps a post as it is. So another author would get an account without posts, and files that no post shows.
        var hasOtherAuthor = thread.Imported is { } earlier && earlier.Author != author;
        if (!hasOtherAuthor && _accounts.Add(author))
            yield return Item(mail, "account", author, json => json.WriteString("name", person.Name));
        if (thread.Root)
        {
            yield return Item(mail, "topic", thread.Topic, json =>
            {
                json.WriteString("channel", channel);
                json.WriteString("author", author);
                json.WriteString("title", MailHeaders.Title(list.WithoutTags(headers.Subject)));
            });
        }
        var attachments = new MailAttachments(headers.Key, headers.Time, author, FileTerms, (type, id, fields) =>
            Item(mail, type, id, fields)
        );
        // Files come before their post. So one that names none has them all, and its pictures need not be encoded again.
        var takesFiles = thread.IsAsNew && !hasOtherAuthor && thread.Imported is not { NamedFiles: 0 };
        Func<MimePart, string?> keep = takesFiles ? attachments.Keep : _ => null;
        // If the text cannot be read, the post stays in its thread.
        var text = Parsed(mail, message => MailBodies.Of(message, keep, list.Footers), report)
            ?? new(["*(the text of this email cannot be read)*"], 0, false);
        report.Kept += attachments.Kept;
        report.Named += takesFiles ? text.Attachments - attachments.Kept : 0;
        foreach (var refusal in attachments.Refusals)
            report.Note(mail.Offset, refusal);
        foreach (var item in attachments.Items)
            yield return item;
        if (text.IsCut)
            report.Note(mail.Offset, $"The text has more than {MailText.MaxSource:N0} characters. The rest was left out.");
        // The first part is sent last, so an email that has it is complete. An earlier release cut it instead, and it stays so.
        for (var part = 1; part < text.Bodies.Count; part++)
            if (Following(thread.Post, part) is var id && (thread.Imported is null || imported!.ContainsKey(id)))
                yield return Post(id, null, text.Bodies[part]);
        yield return Post(thread.Post, thread.InReplyTo, text.Bodies[0]);
        // With more files, the text gets a later id. So the order of the runs does not matter.
        if (attachments.Kept > 0 && thread.Imported?.NamedFiles > text.Attachments - attachments.Kept && text.Bodies is [var whole])
            yield return Item(mail, "revision", ConvertedText.IdAfter(thread.Post, whole, attachments.Kept), json =>
            {
                json.WriteString("post", thread.Post);
                json.WriteString("author", author);
                json.WriteString("kind", "edit");
                json.WriteString("body", whole);
                json.WriteString("reason", "");
            });

        ArchiveItem Post(Guid post, Guid? inReplyTo, string body) => Item(mail, "post", post, json =>
            {
                json.WriteString("topic", thread.Topic);
                json.WriteString("author", author);
                if (inReplyTo is { } reply)
                    json.WriteString("inReplyTo", reply);
                json.WriteString("body", body);
            });
    }

    /// <summary>An id that is sorted directly after another one, also before other emails of the same second.</summary>
    private static Guid Following(Guid post, int steps)
    {
        var bytes = post.ToByteArray(bigEndian: true);
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(8), BinaryPrimitives.ReadUInt64BigEndian(bytes.AsSpan(8)) + (ulong)steps);
        return new(bytes, bigEndian: true);
    }

    /// <returns>Null if the email cannot be read.</returns>
    private static T? Parsed<T>(RawMail mail, Func<MimeMessage, T> read, ImportReport? report)
        where T : class
    {
        try
        {
            using var stream = Streams.Of(mail.Bytes);
            using var message = MimeMessage.Load(Options, stream, MimeContentStorage.Source);
            return read(message);
        }
        catch (Exception e) when (IsBadMail(e))
        {
            report?.Refuse(mail.Offset, $"The text cannot be read: {e.Message}");
            return null;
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
        var options = MailParser.Options.Clone();
        options.MaxMimeDepth = 64;
        return options;
    }
}
