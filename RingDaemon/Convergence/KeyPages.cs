namespace Connect.RingDaemon.Convergence;

/// <summary>Reads the keys of a table page by page.</summary>
public static class KeyPages
{
    /// <summary>Ends with the first page that is not full. While people post, an empty page might never come.</summary>
    /// <param name="after">The key before the first one; null for the whole table.</param>
    /// <param name="read">Reads the page after a key. Null if there is no answer; that is then the last item.</param>
    public static async IAsyncEnumerable<List<TableRows.KeyDigest>?> AfterAsync(
        string? after,
        Func<string?, Task<List<TableRows.KeyDigest>?>> read
    )
    {
        while (true)
        {
            var page = await read(after);
            if (page is not [])
                yield return page;
            if (page is not { Count: >= TableRows.KeyPage })
                yield break;
            after = page[^1].Key;
        }
    }
}
