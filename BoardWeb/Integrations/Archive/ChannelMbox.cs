using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Security.Claims;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Files;
using Dapper;
using MimeKit;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>
/// Exports a channel as a mailbox (mboxrd). Each post is an email with its latest text, with In-Reply-To and References for threads. Hidden
/// topics, deleted posts and held posts are left out, and topics that the user cannot see. It reads pages by key and is not a snapshot.
/// </summary>
public sealed class ChannelMbox(BoardDatabase database, DecisionReader decisions, ReadAccess access)
{
    private const int TopicsAtOnce = 200,
        PostsAtOnce = 100;

    /// <summary>The maximum length of a line in bytes (RFC 5322).</summary>
    private const int MaxLine = 998;

    /// <summary>Any member can export, and encoding long posts is work. So an export pauses for this many times as long as it
    /// works.</summary>
    private const int PauseFactor = 3;

    /// <summary>Timers are not exact enough for shorter pauses. 20 ms.</summary>
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(20);

    private static readonly FormatOptions Format = MakeFormat();

    /// <summary>The Message-ID of a post. No email can be delivered to this domain (RFC 6761).</summary>
    public static string MessageId(Guid post) => $"{post}@connect.invalid";

    /// <param name="output">The output stream.</param>
    /// <param name="channel">The channel.</param>
    /// <param name="user">The reader.</param>
    /// <param name="root">The URL of the board, for links to files.</param>
    /// <param name="begin">Called after the first query succeeded and before the first output.</param>
    /// <param name="cancel">Cancels the export.</param>
    /// <exception cref="DatabaseUnavailableException">The server did not answer after several attempts.</exception>
    public async Task WriteAsync(Stream output, ChannelView channel, ClaimsPrincipal user, Uri root, Action begin, CancellationToken cancel)
    {
        var pause = TimeSpan.Zero;
        for (Guid? after = Guid.Empty; after is { } last; )
        {
            var (topics, next) = await ExportRetry.ReadAsync(() => database.ReadAsync(c => Topics(c, channel.Id, last), cancel), cancel);
            var visible = await ExportRetry.ReadAsync(() => access.VisibleAsync([.. topics.Select(t => t.Id)], user, cancel), cancel);
            if (last == Guid.Empty)
                begin();
            foreach (var (id, title) in topics.Where(t => visible.Contains(t.Id)))
                pause = await WriteAsync(output, id, title, root, pause, cancel);
            after = next;
        }
    }

    /// <returns>The pause that is still due. The next topic continues with it, so that many short topics also cause pauses.</returns>
    private async Task<TimeSpan> WriteAsync(Stream output, Guid topic, string title, Uri root, TimeSpan pause, CancellationToken cancel)
    {
        Guid? first = null;
        for (Guid? after = Guid.Empty; after is { } last; )
        {
            var (posts, next) = await ExportRetry.ReadAsync(() => database.ReadAsync(c => Posts(c, topic, last), cancel), cancel);
            foreach (var post in posts)
            {
                first ??= post.Id;
                if (post.Body is not { } body)
                    continue;
                var began = Stopwatch.GetTimestamp();
                var mail = Mail(post, FileAddress.AbsoluteMarkdown(body, root), title, first.Value);
                pause += PauseFactor * Stopwatch.GetElapsedTime(began);
                await output.WriteAsync(mail, cancel);
                if (pause < MinPause)
                    continue;
                await Task.Delay(pause, cancel);
                pause = TimeSpan.Zero;
            }
            after = next;
        }
        return pause;
    }

    /// <summary>The topics that are in the channel now, by id. Moved topics are found by their decisions.</summary>
    private (List<(Guid Id, string Title)> Topics, Guid? Next) Topics(DbConnection connection, Guid channel, Guid after)
    {
        var found = connection
            .Query<(byte[] Id, string Title, byte[] Channel, long Spared)>(
                $"""
                SELECT t.id, t.title, t.channel_id, {Removal.Spares("t")} FROM topic t JOIN (
                  (SELECT id FROM topic WHERE channel_id = @channel AND id > @after ORDER BY id LIMIT {TopicsAtOnce})
                  UNION (SELECT subject_id FROM decision WHERE property = '{DecisionProperty.Channel}' AND value = @text
                    AND subject_id > @after
                    ORDER BY subject_id LIMIT {TopicsAtOnce})) here ON here.id = t.id
                WHERE {ValidId.Is("t.id")} AND NOT {Folding.HasEarlier("topic", "t", "request_key")} ORDER BY t.id LIMIT {TopicsAtOnce}
                """,
                new
                {
                    channel = Ids.Bytes(channel),
                    text = DecisionProperty.IdText(channel),
                    after = Ids.Bytes(after),
                }
            )
            .Select(t => (Id: Ids.Of(t.Id), t.Title, Channel: Ids.Of(t.Channel), IsSpared: t.Spared != 0))
            .ToList();
        var states = decisions.Of(connection, [.. found.Select(t => t.Id)]);
        var seen = found.Where(t =>
            states.GetValueOrDefault(t.Id, SubjectState.Empty) is var state
            && t.IsSpared
            && !state.Is(DecisionProperty.Hidden)
            && state.Text(DecisionProperty.Review) is null
            && DecisionProperty.ChannelOf(state.Text(DecisionProperty.Channel), t.Channel) == channel
        );
        // Duplicates are left out, so a page can be short before the end.
        return (
            [.. seen.Select(t => (t.Id, states.GetValueOrDefault(t.Id)?.Text(DecisionProperty.Title) ?? t.Title))],
            found.Count > 0 ? found[^1].Id : null
        );
    }

    /// <param name="Body">Null if the post was deleted.</param>
    private sealed record MailedPost(Guid Id, Guid AuthorId, string Author, Guid? InReplyTo, string? Body);

    private static (List<MailedPost> Posts, Guid? Next) Posts(DbConnection connection, Guid topic, Guid after)
    {
        var rows = connection
            .Query(
                $"""
                SELECT p.id, p.author_id, p.in_reply_to, LEFT(p.body, {PostRules.MaxBodyBytes}) AS body,
                  {NameQueries.Shown("a")} AS name
                FROM post p LEFT JOIN account a ON a.id = p.author_id
                WHERE p.topic_id = @topic AND p.id > @after AND {ValidId.Is("p.id")} AND NOT {Folding.HasEarlier(
                    "post",
                    "p",
                    "request_key"
                )} AND {PublicContent.Post("p.id")} ORDER BY p.id LIMIT {PostsAtOnce}
                """,
                new { topic = Ids.Bytes(topic), after = Ids.Bytes(after) }
            )
            .ToList();
        var states = PostRevisions.Of(connection, [.. rows.Select(r => Ids.Of((byte[])r.id))]);
        var posts = rows.Select(r =>
            {
                var (id, author) = (Ids.Of((byte[])r.id), Ids.Of((byte[])r.author_id));
                var state = states.GetValueOrDefault(id, PostState.AsWritten);
                return new MailedPost(
                    id,
                    author,
                    AccountName.DisplayName((string?)r.name, author),
                    Ids.OrNull((byte[]?)r.in_reply_to),
                    state.Deleted is null ? state.Edit?.Body ?? (string)r.body : null
                );
            })
            .ToList();
        return (posts, rows.Count == PostsAtOnce ? posts[^1].Id : null);
    }

    private static ReadOnlyMemory<byte> Mail(MailedPost post, string body, string title, Guid first)
    {
        var (at, isFirst) = (Uuid7.TimeOf(post.Id), post.Id == first);
        var address = $"{post.AuthorId:N}@connect.invalid";
        using var text = new TextPart("plain") { Text = body.ReplaceLineEndings("\n") + "\n" };
        using var mail = new MimeMessage
        {
            Subject = UserText.OneLine(isFirst ? title : $"Re: {title}"),
            Date = at,
            MessageId = MessageId(post.Id),
            Body = text,
        };
        mail.From.Add(new MailboxAddress(UserText.OneLine(post.Author), address));
        if (!isFirst)
        {
            mail.References.Add(MessageId(first));
            if (post.InReplyTo is { } reply && reply != first)
                mail.References.Add(MessageId(reply));
            mail.InReplyTo = MessageId(post.InReplyTo ?? first);
        }
        mail.Prepare(EncodingConstraint.EightBit, MaxLine);
        using var written = new MemoryStream();
        mail.WriteTo(Format, written);
        return Quoted(
            $"From {address} {at.UtcDateTime.ToString("ddd MMM d HH:mm:ss yyyy", CultureInfo.InvariantCulture)}\n",
            written.GetBuffer().AsSpan(0, (int)written.Length)
        );
    }

    /// <summary>Adds a ">" to lines that start with "From ", also if they are quoted already (mboxrd).</summary>
    private static ReadOnlyMemory<byte> Quoted(string marker, ReadOnlySpan<byte> mail)
    {
        using var mbox = new MemoryStream();
        mbox.Write(Encoding.ASCII.GetBytes(marker));
        while (!mail.IsEmpty)
        {
            var end = mail.IndexOf((byte)'\n');
            var line = end < 0 ? mail : mail[..(end + 1)];
            if (line.TrimStart((byte)'>').StartsWith("From "u8))
                mbox.WriteByte((byte)'>');
            mbox.Write(line);
            mail = mail[line.Length..];
        }
        mbox.WriteByte((byte)'\n');
        return mbox.ToArray();
    }

    private static FormatOptions MakeFormat()
    {
        var format = FormatOptions.Default.Clone();
        format.NewLineFormat = NewLineFormat.Unix;
        return format;
    }
}
