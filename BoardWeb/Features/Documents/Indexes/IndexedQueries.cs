using Microsoft.Data.Sqlite;

namespace Connect.BoardWeb.Features.Documents.Indexes;

/// <summary>Answers queries with indexes. These only choose the keys for a <see cref="DocumentScan"/>, so an entry that is outdated, cut or
/// removed never shows a wrong document.</summary>
internal sealed class IndexedQueries(DocumentIndexer indexer, DocumentStore store) : IDisposable
{
    /// <summary>The most keys in one statement. From 1,000 values on, MariaDB plans <c>IN</c> as a join.</summary>
    private const int MaxCandidates = 900;

    /// <summary>Look-ups block their threads. Further ones wait, so that pages still get the processor.</summary>
    private readonly SemaphoreSlim _readers = new(Environment.ProcessorCount);

    /// <summary>Null if no condition has an index that is complete and current.</summary>
    public async Task<DocumentPage?> ListAsync(string collection, DocumentQuery query, CancellationToken cancel)
    {
        if (
            !query.AllConditions().Any(condition => !condition.IsNegated && indexer.IsBuilt(new(collection, condition.Field)))
            || await indexer.CurrentAsync(collection, cancel) is not { } file
        )
            return null;
        // Normally all candidates match, and one more than a page tells whether another page follows.
        for (var count = query.Limit + 1; ; count = MaxCandidates)
        {
            if (await FindAsync(file, collection, query, count, cancel) is not { } found)
                return null;
            var page = found.Keys.Count == 0 ? new([], null) : await store.ListAsync(collection, query, cancel, found.Keys);
            if (page.Next is not null || found.Keys.Count < count || count == MaxCandidates)
                return page with { Next = page.Next ?? found.Next };
        }
    }

    public void Dispose() => _readers.Dispose();

    private async Task<Candidates?> FindAsync(IndexFile file, string collection, DocumentQuery query, int count, CancellationToken cancel)
    {
        await _readers.WaitAsync(cancel);
        try
        {
            return file.Find(collection, query, count);
        }
        catch (SqliteException e)
        {
            indexer.Report(e);
            return null;
        }
        finally
        {
            _readers.Release();
        }
    }
}
