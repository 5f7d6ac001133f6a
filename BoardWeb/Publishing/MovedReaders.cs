using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing;

/// <summary>
/// Takes the readers of moved posts along: followers follow the new place, and what they have read stays read. No index finds the readers
/// of a topic, because each page view would have to write it. So this goes through all accounts.
/// </summary>
public sealed class MovedReaders(BoardDatabase database, WriteBatcher writes, ReadMarks waiting, UnreadMarks unreadAgain)
{
    /// <summary>The number of accounts in one query. They need up to twice as many rows in one transaction.</summary>
    private const int AtOnce = 1000;

    private static readonly string Marks = $"""
        SELECT r.account_id, r.subject_id, MAX(r.up_to) FROM read_mark r FORCE INDEX (by_account)
        WHERE r.account_id IN @accounts AND r.subject_id IN @subjects AND {ValidId.Is("r.up_to")} GROUP BY r.account_id, r.subject_id
        """;

    private static readonly string Levels = $"""
        SELECT a.account_id, a.topic_id, a.id, a.level FROM attention a FORCE INDEX (by_topic)
        WHERE a.account_id IN @accounts AND a.topic_id IN @topics AND {ValidId.Is("a.id")}
        """;

    /// <param name="existing">The target, if it existed before the move.</param>
    /// <param name="moved">Each post with its new id, oldest first.</param>
    public async Task CopyAsync(
        TopicView from,
        TopicView? existing,
        Guid target,
        List<(PostView Post, Guid Place)> moved,
        CancellationToken cancel
    )
    {
        await waiting.SaveWaitingAsync();
        var move = new Move(from, existing, target, moved);
        for (var last = Guid.Empty; await database.ReadAsync(c => AccountsAfter(c, last), cancel) is [.., var end] some; last = Ids.Of(end))
        {
            var limits = await LimitsAsync(some, from.Id, cancel);
            var (marks, levels) = await database.ReadAsync(c => (MarksOf(c, some, move, limits), LevelsOf(c, some, move)), cancel);
            if (marks.Count + levels.Count == 0)
                continue;
            var subject = existing is null ? target : MovedMarks.SubjectOf(target);
            // The note outdates all caches, which know no moved mark by its topic.
            await writes.WriteAsync(
                new(next =>
                    [
                        .. marks.Select(m => new NewReadMark(next(), m.Account, subject, m.UpTo)),
                        .. levels,
                        new NewImportNote(next(), target),
                    ]
                )
            );
        }
    }

    private static List<byte[]> AccountsAfter(DbConnection connection, Guid last) =>
        connection
            .Query<byte[]>($"SELECT id FROM account WHERE id > @last ORDER BY id LIMIT {AtOnce}", new { last = Ids.Bytes(last) })
            .AsList();

    /// <summary>For those who have marked the topic as unread, the id after which its posts are.</summary>
    private async Task<Dictionary<Guid, Guid>> LimitsAsync(List<byte[]> accounts, Guid topic, CancellationToken cancel)
    {
        var limits = new Dictionary<Guid, Guid>();
        foreach (var account in accounts.Select(Ids.Of))
            if ((await unreadAgain.OfAsync(account, cancel)).TryGetValue(topic, out var upTo))
                limits[account] = upTo;
        return limits;
    }

    /// <summary>For each reader, the new id of the last moved post before the first unread one.</summary>
    private static List<(Guid Account, Guid UpTo)> MarksOf(
        DbConnection connection,
        List<byte[]> accounts,
        Move move,
        Dictionary<Guid, Guid> limits
    )
    {
        var ofMoved = MovedMarks.SubjectOf(move.From.Id);
        Guid[] subjects = [move.From.Id, move.From.Channel, ofMoved];
        var rows = connection.Query<(byte[] Account, byte[] Subject, byte[] UpTo)>(
            Marks,
            new { accounts, subjects = subjects.Select(Ids.Bytes) }
        );
        return
        [
            .. from marks in rows.GroupBy(r => Ids.Of(r.Account), r => (IsOfMoved: Ids.Of(r.Subject) == ofMoved, UpTo: Ids.Of(r.UpTo)))
            let limit = limits.GetValueOrDefault(marks.Key, Guid.AllBitsSet)
            let read = move
                .Posts.TakeWhile(p =>
                    p.Post.AuthorId == marks.Key
                    || (p.Post.Id <= limit && marks.Any(m => p.Post.Id <= m.UpTo && (!m.IsOfMoved || p.Post.Origin == ImportedRow.Origin)))
                )
                .LastOrDefault()
            where read.Post is not null
            select (marks.Key, read.Place),
        ];
    }

    /// <summary>A new topic gets all choices. An existing one gets the followers who have made no choice about it. The rows keep their
    /// time, from which posts count as new.</summary>
    private static List<NewRow> LevelsOf(DbConnection connection, List<byte[]> accounts, Move move)
    {
        var rows = connection
            .Query<(byte[] Account, byte[] Topic, byte[] Id, string Level)>(
                Levels,
                new { accounts, topics = new[] { move.From.Id, move.Target }.Select(Ids.Bytes) }
            )
            .GroupBy(r => Ids.Of(r.Account), r => (Topic: Ids.Of(r.Topic), Id: Ids.Of(r.Id), r.Level));
        return
        [
            .. from choices in rows
            where choices.All(c => c.Topic == move.From.Id)
            let level = NotificationLevel.Of(choices.Select(c => (c.Id, c.Level)))
            where move.Existing is null || level == NotificationLevel.Follow
            select new ImportedRow(Uuid7.WithTimeOf(choices.Max(c => c.Id)), CoreTables.Attention, [choices.Key, move.Target, level]),
        ];
    }

    private sealed record Move(TopicView From, TopicView? Existing, Guid Target, List<(PostView Post, Guid Place)> Posts);
}
