using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Publishing.Gate;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Removals;

/// <summary>The end of a removal brings posts back into all topics in which their author has written.</summary>
internal sealed class ReturningPosts(DecisionReader decisions, ClosedAccounts authors, BoardDatabase database) : IReturningWords
{
    public async IAsyncEnumerable<(Guid Topic, Guid Gone)> OfAsync(Guid subject, string kind, string value)
    {
        if (kind != Removal.Property || value.Length > 0)
            yield break;
        var history = await decisions.HistoryAsync(subject, kind, CancellationToken.None);
        if (history.Skip(history.FindLastIndex(decision => decision.Value.Length == 0) + 1).FirstOrDefault() is not { } removal)
            yield break;
        var topics = new HashSet<Guid>();
        await foreach (var some in authors.FindAsync(CoreTables.Post, [subject], "TRUE", CancellationToken.None))
        foreach (var post in await database.ReadAsync(c => StoredRows.OfPosts(c, some.Select(row => row.Id))))
            if (topics.Add(post.Place))
                yield return (post.Place, removal.Id);
    }
}
