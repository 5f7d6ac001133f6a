using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>Says which notifications a user has seen: in their list, or with the post in its topic.</summary>
public sealed class SeenNotifications(BoardDatabase database, ReaderTopics reader, RowDates dates)
{
    /// <summary>True if the author of a post has not seen its notification of this kind yet. So it needs no further one.</summary>
    public async Task<bool> HasNewAsync(GroupedNotice kind, Guid author, Guid post, Guid topic, CancellationToken cancel)
    {
        var sql = $"""
            SELECT m.id, m.node, m.text_id FROM mention m
            WHERE m.post_id = @post AND m.account_id = @me AND m.kind = @Name AND {ValidId.Is("m.id")} AND NOT {IsSeen(default, dates)}
            """;
        var values = new
        {
            post = Ids.Bytes(post),
            me = Ids.Bytes(author),
            horizon = Ids.Bytes(dates.Horizon),
            kind.Name,
        };
        var rows = await database.ReadAsync(c => c.QueryOnce<(byte[] Id, long Origin, byte[] Text)>(sql, values), cancel);
        if (rows.Count == 0)
            return false;
        var stateOf = await reader.OfReaderAsync(author, [author, topic], cancel);
        return rows.Exists(row =>
            dates.Of(Ids.Of(row.Id)) > stateOf(author).Marks.Whole
            && !IsCovered(stateOf(author), row.Origin, Ids.Of(row.Id), Ids.Of(row.Id))
            && !IsCovered(stateOf(topic), row.Origin, Ids.Of(row.Id), Ids.Of(row.Text))
        );
    }

    /// <summary>An SQL condition: the user <c>@me</c> has seen the notification <c>m</c> in the list, or a later row of <c>read_mark</c>
    /// covers its text. It needs <c>@horizon</c>. <see cref="InTopicsAsync"/> has the other marks of its topic.</summary>
    /// <param name="ofList">The marks of the user's notifications.</param>
    internal static string IsSeen(MarkSet ofList, RowDates dates)
    {
        // See ValidId.Is for the form of the last condition.
        var covers = $"r.up_to >= {dates.Sql("m.text_id")} AND r.id > {dates.Sql("m.id")} AND COALESCE(r.up_to) <= @horizon";
        return $"""
            ({ofList.Sql("m", dates)} OR (m.kind <> '{NotificationKind.Decision}' AND EXISTS (SELECT 1 FROM read_mark r
              WHERE r.account_id = @me AND r.subject_id = m.topic_id AND {covers})
              OR m.node = {ImportedRow.Origin} AND EXISTS (SELECT 1 FROM read_mark r
              WHERE r.account_id = @me AND r.subject_id = {MovedMarks.SubjectOf("m.topic_id")} AND {covers})))
            """;
    }

    /// <summary>Says for a notification in one of these topics, and its text, whether the user has read it there.</summary>
    internal async ValueTask<Func<MentionRow, Guid, bool>> InTopicsAsync(Guid account, IEnumerable<Guid> topics, CancellationToken cancel)
    {
        var stateOf = await reader.OfReaderAsync(account, topics, cancel);
        return (row, text) => IsCovered(stateOf(row.Topic), row.Origin, row.Id, text);
    }

    /// <summary>True if a mark has passed the text while its node had the notification about it.</summary>
    private bool IsCovered(ReaderSubject subject, long origin, Guid notification, Guid text) =>
        (origin == ImportedRow.Origin ? subject.Marks.With(subject.Moved) : subject.Marks).Parts.Any(mark =>
            dates.Of(text) <= mark.UpTo && mark.Had(origin, notification, dates)
        );
}
