using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Documents.Indexes;

/// <summary>Keeps an open <see cref="IndexFile"/> equal to the documents. Keys are indexed in their current state, so the order in which
/// rows arrive does not matter, and a build can run between the updates. One call at a time.</summary>
internal sealed class IndexUpdate(IndexSource source, IndexFile file, ChangeCursor cursor)
{
    public string Stamp => source.Stamp;

    public IndexFile File => file;

    public static async Task<IndexUpdate> OpenAsync(string path, IndexSource source, ChangeFeed feed, CancellationToken cancel)
    {
        var now = feed.CursorAt(Watermarks.None, CoreTables.Document);
        await now.SeekAsync(onlyBack: false, cancel);
        var file = new IndexFile(path, source.Stamp, now.Settled);
        return new(source, file, feed.CursorAt(file.Position.AtMost(now.Settled), CoreTables.Document));
    }

    /// <summary>Drops the indexes that are not declared, and starts the missing ones.</summary>
    public void Keep(IReadOnlySet<IndexName> declared) =>
        file.Change(file.Tables.Where(index => !declared.Contains(index.Name)), declared.Except(file.Tables.Select(index => index.Name)));

    /// <summary>Indexes the keys of all new rows.</summary>
    public async Task FollowAsync(CancellationToken cancel)
    {
        await cursor.ReadAsync(changes => ApplyAsync(changes, cancel), quick: false, cancel);
        file.Mark(cursor.Settled);
    }

    /// <summary>Continues a build with some documents. Returns false if all indexes are complete.</summary>
    public async Task<bool> BuildAsync(CancellationToken cancel)
    {
        if (file.Tables.FirstOrDefault(each => each.BuiltTo is not null) is not { } index)
            return false;
        file.Build(index, await source.AfterAsync(index.Name.Collection, index.BuiltTo!, cancel));
        return true;
    }

    private async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        file.Mark(cursor.Settled);
        var indexes = file.Tables.ToLookup(index => index.Name.Collection);
        var changed = changes.GroupBy(row => row.TextIn("collection"), row => row.TextIn("doc_key"));
        foreach (var keys in changed.Where(collection => indexes.Contains(collection.Key)))
        {
            // Documents that were written after a clear can have arrived before it, so the indexes are built again.
            if (keys.Contains(""))
                file.Change(indexes[keys.Key], indexes[keys.Key].Select(index => index.Name));
            else
                foreach (var some in keys.Distinct().Chunk(IndexSource.AtOnce))
                    file.Update(indexes[keys.Key], await source.OfAsync(keys.Key, some, cancel));
        }
    }
}
