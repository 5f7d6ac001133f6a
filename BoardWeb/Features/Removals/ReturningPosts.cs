using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Publishing.Gate;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Removals;

/// <summary>The end of a removal brings posts back into their topics, and pictures and rides into their channels.</summary>
internal sealed class ReturningPosts(DecisionReader decisions, ClosedAccounts authors, BoardDatabase database) : IReturningWords
{
    public async IAsyncEnumerable<(Guid Topic, Guid Gone)> OfAsync(Guid subject, string kind, string value)
    {
        if (kind != Removal.Property || value.Length > 0)
            yield break;
        var history = await decisions.HistoryAsync(subject, kind, CancellationToken.None);
        if (history.Skip(history.FindLastIndex(decision => decision.Value.Length == 0) + 1).FirstOrDefault() is not { } removal)
            yield break;
        var places = new HashSet<Guid>();
        await foreach (var some in authors.FindAsync(CoreTables.Post, [subject], "TRUE", CancellationToken.None))
        foreach (var post in await database.ReadAsync(c => StoredRows.OfPosts(c, some.Select(row => row.Id))))
            if (places.Add(post.Place))
                yield return (post.Place, removal.Id);
        await foreach (var some in authors.FindAsync(CoreTables.Document, [subject], "x.collection LIKE '%:%'", CancellationToken.None))
        foreach (var collection in await CollectionsAsync(some.ConvertAll(row => Ids.Bytes(row.Id))))
            if (Guid.TryParse(collection.Split(':')[^1], out var channel) && places.Add(channel))
                yield return (channel, removal.Id);
    }

    private async Task<IEnumerable<string>> CollectionsAsync(List<byte[]> ids) =>
        ids.Count == 0
            ? []
            : await database.ReadAsync(c => c.Query<string>("SELECT DISTINCT collection FROM document WHERE id IN @ids", new { ids }));
}
