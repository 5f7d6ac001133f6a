using System.Buffers.Binary;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>Sets <see cref="UnreadMarks"/>, and moves them on. Requests do both at once. So a read mark that waits for its batch, on any
/// node, cannot undo a later choice.</summary>
public sealed class UnreadMarkWriter(UnreadMarks marks, ReaderTopics reader, TopicDirectory directory, RowDates dates, WriteBatcher writes)
{
    /// <summary>False for an own post at the end, and in a muted topic, because these are never unread.</summary>
    public async Task<bool> CanMarkAsync(Guid account, PostView post, CancellationToken cancel) =>
        (post.AuthorId != account || directory.Known.ListedEntryOf(post.Topic)?.Latest != dates.Of(post.Id))
        && (await reader.InOrderAsync(account, [new(post.Topic, post.Channel)], cancel))[0].Level != NotificationLevel.Mute;

    /// <summary>Makes a post and all later ones unread. Earlier posts that are unread stay so.</summary>
    public async Task<Outcome> MarkAsync(Guid account, PostView post, CancellationToken cancel)
    {
        var read = (await reader.InOrderAsync(account, [new(post.Topic, post.Channel)], cancel))[0].Mark;
        // The post is on the reader's screen, so a read mark for it can be on its way. That is why this is written in any case.
        var upTo = new[] { read, Before(dates.Of(post.Id)) }.Min();
        return await writes.WriteAsync(new(next => [new NewUnreadMark(next(), account, post.Topic, upTo)]));
    }

    /// <summary>The account has read these topics or channels up to a post. The caller has made the feed current.</summary>
    /// <returns>Null if that concerns no mark.</returns>
    internal async ValueTask<WriteResult?> ReadOnAsync(Guid account, Guid[] subjects, Guid upTo, CancellationToken cancel) =>
        await marks.OfAsync(account, cancel) is { Count: > 0 } open ? await MoveAsync(account, open, subjects, upTo) : null;

    private async Task<WriteResult?> MoveAsync(Guid account, IReadOnlyDictionary<Guid, Guid> open, Guid[] subjects, Guid upTo)
    {
        var table = directory.Known;
        var moved = (
            from mark in open
            where subjects.Contains(mark.Key) || subjects.Contains(table.ChannelOf(mark.Key))
            let reached = reader.MarkAt(mark.Key, upTo)
            where reached > mark.Value
            select (Topic: mark.Key, UpTo: reached >= table.ListedEntryOf(mark.Key)?.Latest ? null : (Guid?)reached)
        ).ToList();
        return moved.Count == 0
            ? null
            : await writes.WriteAsync(new(next => [.. moved.Select(m => new NewUnreadMark(next(), account, m.Topic, m.UpTo))]));
    }

    /// <summary>The highest id that is lower.</summary>
    private static Guid Before(Guid id)
    {
        var bytes = Ids.Bytes(id);
        BinaryPrimitives.WriteUInt128BigEndian(bytes, BinaryPrimitives.ReadUInt128BigEndian(bytes) - 1);
        return Ids.Of(bytes);
    }
}
