using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Files;
using Dapper;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Finds the posts that name a file without a row in <c>file_use</c>: those of earlier releases and of imports. It reads all
/// texts, so it runs only before a download is refused, and rarely. The results are hints that the caller checks. Thread-safe.</summary>
public sealed class FileMentions(BoardDatabase database, TimeProvider time)
{
    private const int RowsAtOnce = 1000;

    /// <summary>The maximum number of hints, about 150 bytes each. The oldest are kept, because new uses are recorded.</summary>
    private const int MaxHints = 500_000;

    /// <summary>The pause after a search, as a multiple of its duration. So searches take at most 1 % of the time.</summary>
    private const int PauseFactor = 100;

    private readonly Lock _gate = new();
    private Task _searching = Task.CompletedTask;
    private volatile Search? _last;

    /// <summary>The posts in which the last search found a version that the file's owner wrote with its address.</summary>
    public IEnumerable<Guid> PostsWith(StoredFile file) =>
        _last?.Hints[file.Id].Where(h => h.Author == file.AuthorId).Select(h => h.Post).Distinct() ?? [];

    /// <summary>All versions with the file's address that the last search found; null unless it has read all texts.</summary>
    public IEnumerable<(Guid Id, Guid Author)>? TextsWith(StoredFile file) =>
        _last is { IsComplete: true } last ? last.Hints[file.Id].Select(h => (h.Text, h.Author)) : null;

    /// <summary>Searches again if that is due, and waits for it as long as a page may.</summary>
    /// <exception cref="NodeBusyException">The first search is still running.</exception>
    public async Task UpdateAsync(CancellationToken cancel)
    {
        lock (_gate)
            if (_searching.IsCompleted && IsDue)
                _searching = SearchAsync();
        try
        {
            await _searching.WaitAsync(BoardDatabase.PageDeadline, cancel);
        }
        catch (TimeoutException)
        {
            if (_last is null)
                throw new NodeBusyException(T["DatabaseSlow"]);
        }
    }

    private bool IsDue =>
        _last is not { } last || last.Rows != database.Rows.Number || time.GetElapsedTime(last.Began) > last.Duration * PauseFactor;

    private async Task SearchAsync()
    {
        var (began, rows, hints) = (time.GetTimestamp(), database.Rows.Number, new HashSet<Hint>());
        foreach (var (table, post) in new[] { ("post", "id"), ("post_revision", "post_id") })
            for (byte[]? after = []; after is not null && hints.Count < MaxHints; )
            {
                (var texts, after) = await database.ReadAsync(c => Texts(c, table, post, after));
                foreach (var text in texts.TakeWhile(_ => hints.Count < MaxHints))
                    hints.UnionWith(
                        FileAddress
                            .In(text.Body, int.MaxValue)
                            .Select(file => new Hint(file, Ids.Of(text.Author), Ids.Of(text.Post), Ids.Of(text.Id)))
                    );
            }
        _last = new(hints.ToLookup(h => h.File), hints.Count < MaxHints, rows, began, time.GetElapsedTime(began));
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

    /// <param name="Rows">The version of the node's rows, which a repair changes.</param>
    private sealed record Search(ILookup<Guid, Hint> Hints, bool IsComplete, long Rows, long Began, TimeSpan Duration);
}
