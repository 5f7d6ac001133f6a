using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Finds the posts that name a file without a row in <c>file_use</c>: those of earlier releases and of imports. It also
/// finds such documents. It runs only before a download is refused, and reads the texts that are new. The results are hints that the caller
/// checks. Thread-safe.</summary>
public sealed class FileMentions(BoardDatabase database, ChangeFeed feed) : IProjection
{
    private const int RowsAtOnce = 1000;

    /// <summary>The maximum number of hints, about 150 bytes each. The oldest are kept, because new uses are recorded.</summary>
    private const int MaxHints = 500_000;

    private static readonly Table[] Searched = [CoreTables.Post, CoreTables.PostRevision, CoreTables.Document];

    private readonly Lock _gate = new();
    private readonly Cache<bool, Search> _current = new(1, feed.Versions, (_, _) => feed.Versions.Of(Searched));
    private volatile Search? _last;

    /// <summary>Texts with higher ids may not have been read. The empty id stands for all, also the old ones of imports.</summary>
    private Guid _unread;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        foreach (var text in changes.Where(c => Searched.Contains(c.Table)))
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

    /// <summary>By collection, the keys of the documents in which the file's owner has ever written its address.</summary>
    public IEnumerable<IGrouping<string, string>> DocumentsWith(StoredFile file) =>
        _last?.Documents[file.Id].Where(h => h.Author == file.AuthorId).GroupBy(h => h.Collection, h => h.Key) ?? [];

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

    /// <summary>As <see cref="UpdateAsync"/>, but waits until all texts are read. Each of its queries has a deadline.</summary>
    public async Task CompleteAsync(CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        await _current.GetAsync(true, SearchAsync, cancel);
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
        foreach (var table in Searched)
            for (byte[]? after = Ids.Bytes(unread); after is not null && hints.Count < MaxHints; )
            {
                (var texts, after) = await database.ReadAsync(c => Texts(c, table, after));
                foreach (var text in texts.TakeWhile(_ => hints.Count < MaxHints))
                    hints.UnionWith(FileAddress.In(text.Body, int.MaxValue).Select(file => text.Hint with { File = file }));
            }
        return hints.Count == earlier?.Count ? earlier : new(Of(isDocument: false), Of(isDocument: true), hints.Count, hints);

        ILookup<Guid, Hint> Of(bool isDocument) => hints.Where(h => (h.Collection.Length > 0) == isDocument).ToLookup(h => h.File);
    }

    private static (List<(Hint Hint, string Body)> Texts, byte[]? Last) Texts(DbConnection connection, Table table, byte[] after)
    {
        var last = connection.QueryFirstOrDefault<byte[]?>(
            $"SELECT id FROM {table} WHERE id > @after ORDER BY id LIMIT 1 OFFSET {RowsAtOnce - 1}",
            new { after }
        );
        // All revisions of a document share one hint.
        var place =
            table == CoreTables.Document
                ? "author_id, author_id, collection, doc_key"
                : $"{(table == CoreTables.Post ? "id" : "post_id")}, id, '', ''";
        var texts = connection.Query<(byte[] Author, byte[] Post, byte[] Id, string Collection, string Key, string Body)>(
            $"""
            SELECT author_id, {place}, LEFT(body, {PostRules.MaxBodyBytes}) FROM {table}
            WHERE id > @after {(last is null ? "" : "AND id <= @last")} AND body LIKE '%/f/%'
            """,
            new { after, last }
        );
        return (
            [.. texts.Select(t => (new Hint(default, Ids.Of(t.Author), Ids.Of(t.Post), Ids.Of(t.Id), t.Collection, t.Key), t.Body))],
            last
        );
    }

    private sealed record Hint(Guid File, Guid Author, Guid Post, Guid Text, string Collection, string Key);

    /// <param name="All">Only for the next search, which adds to it.</param>
    private sealed record Search(ILookup<Guid, Hint> Hints, ILookup<Guid, Hint> Documents, int Count, HashSet<Hint> All);
}
