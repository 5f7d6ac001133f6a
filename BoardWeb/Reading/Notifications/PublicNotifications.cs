using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>The notifications for a token that an administrator has made for a person: the mentions and replies in posts that it can read
/// anyway. They do not depend on what the person has read, muted or blocked, so none is new.</summary>
public sealed class PublicNotifications(BoardDatabase database, ReadAccess access, TopicReader topics, PostReader posts, RowDates dates)
{
    private const string Kinds = $"('{NotificationKind.Reply}', '{NotificationKind.Mention}')";

    /// <param name="after">The id of the last notification on the previous page; null for the first page.</param>
    public async Task<NotificationPage> PageAsync(Viewer viewer, Guid? after, int limit, CancellationToken cancel)
    {
        var isShown = (await access.SqlAsync(viewer, cancel)).Shows(PostSql.Public, "m.post_id");
        var parts = dates
            .Parts("m.id")
            .Select(part =>
                $"""
                    (SELECT m.id, m.post_id, m.kind FROM mention m FORCE INDEX (by_account)
                    WHERE m.account_id = @me AND {part.Date} < 0x{dates.Of(after ?? Guid.AllBitsSet):N} {part.Which}
                      AND {ValidId.Is("m.id")} AND m.kind IN {Kinds}
                      AND m.author_id <> @me AND (m.node <> {ImportedRow.Origin} OR {PostRevisions.IsCopy("m.post_id")})
                      AND NOT EXISTS (SELECT 1 FROM mention e FORCE INDEX (by_post)
                        WHERE e.post_id = m.post_id AND e.account_id = @me AND e.kind IN {Kinds} AND e.id < m.id)
                      AND {isShown}
                    ORDER BY {part.Date} DESC LIMIT {limit + 1})
                    """
            );
        var sql = string.Join(" UNION ALL ", parts);
        var values = new Dictionary<string, object?> { ["me"] = Ids.Bytes(viewer.Account!.Value), ["horizon"] = Ids.Bytes(dates.Horizon) };
        var found = await database.ReadAsync(c => c.QueryOnce<(byte[] Id, byte[] Post, string Kind)>(sql, values), cancel);
        found = [.. found.OrderByDescending(row => dates.Of(Ids.Of(row.Id)))];
        var rows = found.Take(limit).Select(row => (Id: Ids.Of(row.Id), Post: Ids.Of(row.Post), row.Kind)).ToList();
        var written = (await posts.Uncounted.FindAsync(rows.ConvertAll(row => row.Post), viewer, cancel)).Values;
        var places = await topics.FindAsync([.. written.Select(post => post.Topic).Distinct()], viewer, cancel);
        var items =
            from row in rows
            join post in written on row.Post equals post.Id
            join topic in places on post.Topic equals topic.Id
            select new Notification(row.Id, row.Kind, topic.Id, topic.Title, post.Id, post.Author, 1, IsNew: false)
            {
                At = Uuid7.TimeOf(dates.Of(row.Id)),
            };
        return new([.. items], found.Count > limit ? rows[^1].Id : null, Latest: null);
    }
}
