using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Finds the posts that name a file without a row in <c>file_use</c>: those of earlier releases and of imports. It runs only
/// before a download is refused, and reads the texts that are new. The results are hints that the caller checks. Thread-safe.</summary>
public sealed class FileMentions(BoardDatabase database, ChangeFeed feed) : IProjection
{
    private const int RowsAtOnce = 1000;

    /// <summary>The maximum number of hints, about 150 bytes each. The oldest are kept, because new uses are recorded.</summary>
    private const int MaxHints = 500_000;

    private readonly Lock _gate = new();
    private readonly Cache<bool, Search> _current = new(1, feed.Versions, (_, _) =>
        feed.Versions.Of(CoreTables.Post, CoreTables.PostRevision)
    );
    private volatile Search? _last;

    /// <summary>Texts with higher ids may not have been read. The empty id stands for all, also the old ones of imports.</summary>
    private Guid _unread;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        foreach (var text in changes.Where(c => c.Table == CoreTables.Post || c.Table == CoreTables.PostRevision))
            MarkUnread(Uuid7.LowestAt(Uuid7.TimeOf(text.Id)));
        return changes.Any(c => c.Table == CoreTables.ImportNote) ? ResetAsync(cancel) : Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel)
    {
        MarkUnread(Guid.Empty);
        return Task.CompletedTask;
    }

    /// <summary>The posts in which the last search found a version that the file's owner wrote with its address.</summary>
    public IEnumerable<Guid> PostsWith(StoredFile file) =>
        _last?.Hints[file.Id].Where(h => h.Author == file.AuthorId).Select(h => h.Post).Distinct().Order().ToList() ?? [];

    /// <summary>All versions with the file's address that the last search found; null unless it has read all texts.</summary>
    public IEnumerable<(Guid Id, Guid Author)>? TextsWith(StoredFile file) =>
        _last is { Count: < MaxHints } last ? last.Hints[file.Id].Select(h => (h.Text, h.Author)) : null;

    /// <summary>Searches the new texts, and waits for that as long as a page may.</summary>
    /// <exception cref="NodeBusyException">The first search is still running.</exception>
    public async Task UpdateAsync(CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        try
        {
            await _current.GetAsync(true, SearchAsync, cancel).AsTask().WaitAsync(BoardDatabase.PageDeadline, cancel);
        }
        catch (TimeoutException)
        {
            if (_last is null)
                throw new NodeBusyException(T["DatabaseSlow"]);
        }
    }

    private void MarkUnread(Guid after)
    {
        lock (_gate)
            _unread = after < _unread ? after : _unread;
    }

    private async Task<Search> SearchAsync()
    {
        Guid unread;
        lock (_gate)
            (unread, _unread) = (_unread, Guid.AllBitsSet);
        try
        {
            return _last = await SearchAsync(unread, unread == Guid.Empty ? null : _last);
        }
        catch
        {
            MarkUnread(unread);
            throw;
        }
    }

    private async Task<Search> SearchAsync(Guid unread, Search? earlier)
    {
        var hints = earlier?.All ?? [];
        foreach (var (table, post) in new[] { ("post", "id"), ("post_revision", "post_id") })
            for (byte[]? after = Ids.Bytes(unread); after is not null && hints.Count < MaxHints; )
            {
                (var texts, after) = await database.ReadAsync(c => Texts(c, table, post, after));
                foreach (var text in texts.TakeWhile(_ => hints.Count < MaxHints))
                    hints.UnionWith(
                        FileAddress
                            .In(text.Body, int.MaxValue)
                            .Select(file => new Hint(file, Ids.Of(text.Author), Ids.Of(text.Post), Ids.Of(text.Id)))
                    );
            }
        return hints.Count == earlier?.Count ? earlier : new(hints.ToLookup(h => h.File), hints.Count, hints);
    }

    private static (List<(byte[] Id, byte[] Post, byte[] Author, string Body)> Texts, byte[]? Last) Texts(
        DbConnection connection,
        string table,
        string post,
        byte[] after
    )
    {
        var last = connection.QueryFirstOrDefault<byte[]?>(
            $"SELECT id FROM {table} WHERE id > @after ORDER BY id LIMIT 1 OFFSET {RowsAtOnce - 1}",
            new { after }
        );
        var texts = connection.Query<(byte[], byte[], byte[], string)>(
            $"""
            SELECT id, {post}, author_id, LEFT(body, {PostRules.MaxBodyBytes}) FROM {table}
            WHERE id > @after {(last is null ? "" : "AND id <= @last")} AND body LIKE '%/f/%'
            """,
            new { after, last }
        );
        return ([.. texts], last);
    }

    private sealed record Hint(Guid File, Guid Author, Guid Post, Guid Text);

    /// <param name="All">Only for the next search, which adds to it.</param>
    private sealed record Search(ILookup<Guid, Hint> Hints, int Count, HashSet<Hint> All);
}
