using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Leaves out the rows about posts and groups that an export must not contain (docs/use/archive.md). An account's name on a row
/// does not prove that it wrote the words: moves copy them, and edits repeat them.</summary>
public sealed class ExportGate(BoardDatabase database, PostReader posts, DecisionReader decisions, GroupDirectory groups)
{
    /// <param name="rows">Rows of one table.</param>
    /// <param name="owner">The reader of an export of own data; null for that of the board.</param>
    /// <returns>Their texts lack the names of closed accounts, which no board could recognize after an import.</returns>
    public async Task<List<NewRow>> FilterAsync(List<NewRow> rows, Viewer? owner, CancellationToken cancel)
    {
        rows = await AllowedAsync(rows, owner, cancel);
        if (rows is not [{ Table: var table }, ..] || (table != CoreTables.Post && table != CoreTables.PostRevision))
            return rows;
        var texts = rows.Select(row => (row.Id, row.IdIn(PostColumnOf(table)!), row["body"] as string ?? ""));
        var (changed, at) = (await database.ReadAsync(c => ClosedNames.RemoveFrom(c, texts), cancel), table.IndexOf("body"));
        return rows.ConvertAll(row =>
            changed.TryGetValue(row.Id, out var body)
                ? new NewRow(row.Id, table, [.. row.Values[..at], body, .. row.Values[(at + 1)..]])
                : row
        );
    }

    private async Task<List<NewRow>> AllowedAsync(List<NewRow> rows, Viewer? owner, CancellationToken cancel)
    {
        if (owner is { } member)
        {
            var known = await groups.CurrentAsync(cancel);
            rows = rows.FindAll(row => GroupOf(row) is not { } id || known.Find(id) is not { } group || known.MaySee(member, group));
        }
        if (rows is not [{ Table: var table }, ..] || PostColumnOf(table) is not { } column)
            return rows;
        List<Guid> ids = [.. rows.Select(row => row.IdIn(column)).Distinct()];
        // The query of an export knows only the erasures of a post itself, not those of its copies.
        var states = await database.ReadAsync(c => PostRevisions.Of(c, ids), cancel);
        rows = rows.FindAll(row => states.GetValueOrDefault(row.IdIn(column))?.Erasure is not { } e || e.Post == row.IdIn(column));
        if (owner is not { } reader || table.Place == Place.Owner)
            return rows;
        var decided = await database.ReadAsync(c => decisions.Of(c, ids), cancel);
        var (stored, shown) = (await posts.Uncounted.UncheckedAsync(ids, cancel), await posts.Uncounted.FindAsync(ids, reader, cancel));
        var edits =
            table == CoreTables.PostRevision ? await database.ReadAsync(c => PostEdits.Of(c, [.. ids], readsParents: true), cancel) : null;
        return rows.FindAll(row =>
        {
            var id = row.IdIn(column);
            if (IdMarks.IsDerived(row.Id))
                return false;
            if (edits?.IsTick(row.Id) == true && !IsReadableTick(row, edits, stored.GetValueOrDefault(id), shown.GetValueOrDefault(id)))
                return false;
            if (shown.TryGetValue(id, out var post))
                return reader.IsModerator || IsReadable(row, post);
            var review = decided.GetValueOrDefault(id)?[DecisionProperty.Review];
            return !(review is not null && new Approval(review.Id, review.Value, "").IsForModerators)
                && IsOwn(row, stored.GetValueOrDefault(id));
        });
    }

    /// <summary>The id that names a group if the row tells of a membership. Null for other rows.</summary>
    private static Guid? GroupOf(NewRow row) =>
        row.Table switch
        {
            var table when table == CoreTables.GroupMember => row.IdIn("group_id"),
            var table when table == CoreTables.Mention => row.IdIn("topic_id"),
            var table when table == CoreTables.Decision && row["property"] is GroupProperty.Members => row.IdIn("subject_id"),
            _ => null,
        };

    private static string? PostColumnOf(Table table) =>
        table switch
        {
            _ when table == CoreTables.Post => "id",
            _ when table == CoreTables.Decision => "subject_id",
            _ when table == CoreTables.Mention => "post_id",
            { Place.Kind: PlaceKind.Post } => table.Place.Column,
            _ => table.Move.Post,
        };

    /// <summary>A tick repeats words. They are the owner's, or the post must still show them.</summary>
    private static bool IsReadableTick(NewRow tick, PostEdits edits, PostView? stored, PostView? shown) =>
        (edits.WriterOf(tick.IdIn("post_id"), tick.Id) ?? (stored is { State.IsOwnText: true } ? stored.StoredAuthor : null))
            == tick.IdIn("author_id")
        || (shown is not null && TaskLines.AreAllThatDiffers(shown.Body, (string)tick["body"]!));

    /// <summary>For a row about a post that its owner gets. They do not get all its versions, nor the text of a deleted one.</summary>
    private static bool IsReadable(NewRow row, PostView post) =>
        row.Table == CoreTables.Post
            ? post.State.IsOwnText || post is { IsDeleted: false, State.Edit: null }
            : !post.IsDeleted || row.Table == CoreTables.Mention || IsOwn(row, post);

    /// <summary>For a row about a post that its owner cannot read: it has only words that they wrote there.</summary>
    /// <param name="post">Null if the row is about something else.</param>
    private static bool IsOwn(NewRow row, PostView? post)
    {
        if (row.Table == CoreTables.Post)
            return post?.State.Move is null;
        if (row.Table == CoreTables.Mention)
            return row["named"] is "";
        var repeatsText = row.Table.IsPartOfPost || (row.Table == CoreTables.PostRevision && row["kind"] is RevisionKind.Edit);
        return !repeatsText || (post is not null && (row.IdIn("author_id") == post.StoredAuthor || row.IdIn("author_id") == post.AuthorId));
    }
}
