using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Features.Documents.Indexes;

/// <summary>A field of a collection that has an index.</summary>
internal sealed record IndexName(string Collection, string Field);

/// <summary>Which fields have an index. Only this is replicated; each node builds the indexes itself.</summary>
internal sealed class IndexDeclarations(DocumentStore store)
{
    /// <summary>Declarations are empty documents with the key <c>COLLECTION:FIELD</c>, so those of two sides of a partition all
    /// count.</summary>
    public const string Catalog = "board:indexes";

    /// <summary>The indexes of one collection. Each change of a document updates all of them on each node.</summary>
    public const int MaxIndexes = 32;

    /// <summary>In characters. With the name of the collection it must fit into a key.</summary>
    public const int MaxField = 128;

    public static string? FieldFault(string field) =>
        field.Length <= MaxField && DocumentRules.KeyFault(field) is null && !field.Split('.').Contains("")
            ? null
            : $"Name one field, like city or car.seats: at most {MaxField} characters, without slashes and control characters.";

    /// <param name="collection">Null for all.</param>
    public async Task<List<IndexName>> ListAsync(string? collection, CancellationToken cancel)
    {
        var (found, prefix) = (new List<IndexName>(), collection is null ? "" : KeyOf(new(collection, "")));
        for (var after = ""; after is not null; )
        {
            var page = await store.ListAsync(Catalog, new(DocumentStore.MaxPage, after, prefix), cancel);
            found.AddRange(page.Items.Select(d => d.Key.Split(':', 2)).Where(p => p.Length == 2).Select(p => new IndexName(p[0], p[1])));
            after = page.Next;
        }
        return found;
    }

    /// <returns>No result if the collection has too many indexes.</returns>
    public async Task<(WriteResult? Result, bool IsNew)> DeclareAsync(IndexName index, Guid by, CancellationToken cancel)
    {
        var declared = await ListAsync(index.Collection, cancel);
        if (declared.Count >= MaxIndexes && !declared.Contains(index))
            return (null, false);
        var (result, before) = await store.WriteAsync(new(Catalog, KeyOf(index), by, new object()), cancel);
        return (result, before is null);
    }

    /// <summary>Null if there is no such index.</summary>
    public async Task<WriteResult?> DropAsync(IndexName index, Guid by, CancellationToken cancel) =>
        (await store.WriteAsync(new(Catalog, KeyOf(index), by, null) { If = declared => declared is not null }, cancel)).Result;

    /// <summary>The row that drops an index together with its collection.</summary>
    public static NewDocument Dropping(Guid id, IndexName index, Guid by) => new(id, Catalog, KeyOf(index), by, null);

    private static string KeyOf(IndexName index) => $"{index.Collection}:{index.Field}";
}
