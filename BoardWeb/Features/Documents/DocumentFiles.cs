using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Publishing.Files;
using Dapper;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Shows a file to the readers of a collection while a document has the address that the file's owner wrote there.</summary>
public sealed class DocumentFiles(Collections collections, BoardDatabase database, FileMentions mentions, KnownFiles files) : IFileDisplay
{
    /// <summary>The number of keys of a collection that are checked for one file: those that got its address last.</summary>
    private const int MaxKeys = 1000;

    /// <summary>Other writers can change the document. But if one takes the address out, only the owner can put it back.</summary>
    private static readonly string IsShown = $"""
        SELECT EXISTS (SELECT 1 FROM document d
          WHERE {DocumentRows.OfCollection} AND doc_key IN @keys AND id > {DocumentRows.Cleared} AND author_id = @owner AND {HasLink("d")}
            AND NOT EXISTS (SELECT 1 FROM document n
              WHERE n.collection = d.collection AND n.doc_key = d.doc_key AND {RowOrder.IsAfter("n.id", "d.id")} AND n.id <= @last
                AND NOT {HasLink("n")}))
        """;

    public async Task<bool> ShowsAsync(StoredFile file, IReadOnlyList<Guid> places, ClaimsPrincipal user, CancellationToken cancel)
    {
        foreach (var keys in mentions.DocumentsWith(file))
            if ((await collections.FindAsync(keys.Key, cancel))?.MayRead(user) == true && await ShowsAsync(file, keys, cancel))
                return true;
        return false;
    }

    /// <summary>The names of the collections that show a file.</summary>
    public async Task<List<string>> CollectionsAsync(Guid id, CancellationToken cancel)
    {
        var found = new List<string>();
        if (await files.FindAsync(id, cancel) is not { } file)
            return found;
        await mentions.UpdateAsync(cancel);
        foreach (var keys in mentions.DocumentsWith(file))
            if (await ShowsAsync(file, keys, cancel))
                found.Add(keys.Key);
        return found;
    }

    private static string HasLink(string row) => $"(COALESCE({row}.body, '') LIKE @link AND {Removal.Spares(row)})";

    private Task<bool> ShowsAsync(StoredFile file, IGrouping<string, string> keys, CancellationToken cancel)
    {
        var values = new
        {
            keys = keys.TakeLast(MaxKeys).ToList(),
            owner = Ids.Bytes(file.AuthorId),
            link = $"%/f/{file.Id}%",
        };
        return database.ReadAsync(c => c.ExecuteScalar<bool>(IsShown, DocumentRows.Parameters(keys.Key, values)), cancel);
    }
}
