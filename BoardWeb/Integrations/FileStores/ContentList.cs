using System.Runtime.CompilerServices;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Integrations.FileStores;

/// <summary>A content that a row names.</summary>
/// <param name="File">Null if no file has it itself.</param>
public readonly record struct ListedContent(Guid Id, long Size, Guid? File);

/// <summary>Lists the contents of the board, page by page. One can come twice.</summary>
internal static class ContentList
{
    private const int Page = 1000;

    public static async IAsyncEnumerable<List<ListedContent>> AllAsync(
        BoardDatabase database,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        await foreach (var page in OfFilesAsync(database, cancel))
            yield return page;
        const string Galleries = "SELECT DISTINCT collection FROM document WHERE collection LIKE 'gallery:%'";
        foreach (var gallery in await database.ReadAsync(c => c.Query<string>(Galleries).AsList(), cancel))
        {
            const string Pictures = "SELECT id, body FROM document WHERE collection = @gallery AND";
            await foreach (var rows in PagesAsync<(byte[] Id, string? Body)>(database, Pictures, gallery, row => row.Id, cancel))
                yield return [.. rows.SelectMany(row => OfPicture(row.Body))];
        }
        // An object must leave the bucket also if nothing names it.
        const string Places = "SELECT id, content_id, size FROM content_place WHERE object_key <> '' AND";
        await foreach (var rows in PagesAsync<(byte[] Id, byte[] Content, long Size)>(database, Places, "", row => row.Id, cancel))
            yield return rows.ConvertAll(row => new ListedContent(Ids.Of(row.Content), row.Size, null));
    }

    private static async IAsyncEnumerable<List<ListedContent>> OfFilesAsync(
        BoardDatabase database,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var pages = PagesAsync<(byte[] Id, byte[] Whole, long Size, byte[]? Shown, long ShownSize)>(
            database,
            "SELECT id, content_id, size, shown_id, shown_size FROM file WHERE",
            "",
            row => row.Id,
            cancel
        );
        await foreach (var rows in pages)
        {
            var contents = rows.ConvertAll(row => new ListedContent(Ids.Of(row.Whole), row.Size, Ids.Of(row.Id)));
            foreach (var row in rows)
                if (Ids.OrNull(row.Shown) is { } shown)
                    contents.Add(new(shown, row.ShownSize, Ids.Of(row.Id)));
            yield return contents;
        }
    }

    private static IEnumerable<ListedContent> OfPicture(string? body) =>
        PictureVersions.In(body)?.Contents().Select(content => new ListedContent(content.Id, content.Size, null)) ?? [];

    /// <param name="query">A constant that ends before a condition.</param>
    private static async IAsyncEnumerable<List<T>> PagesAsync<T>(
        BoardDatabase database,
        string query,
        string gallery,
        Func<T, byte[]> idOf,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var sql = $"{query} id > @after AND {ValidId.Is("id")} ORDER BY id LIMIT {Page}";
        var after = Ids.Bytes(Guid.Empty);
        while (await database.ReadAsync(c => c.Query<T>(sql, new { after, gallery }).AsList(), cancel) is [.., var last] rows)
        {
            yield return rows;
            after = idOf(last);
        }
    }
}
