using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Closing;

/// <summary>Erases the posts, titles and files that closed accounts have left, with the rows that an administrator's erasure has. So pages
/// need not look up the author, and the daemons erase the same rows. It writes nothing for what is erased already.</summary>
public sealed class Remains(
    ClosedAccounts accounts,
    WriteBatcher writes,
    MergedAccounts merged,
    IEnumerable<IClosingStep> steps,
    IEnumerable<IErasingStep> erasingSteps
)
{
    /// <summary>The number of erasures in one transaction.</summary>
    private const int ErasedAtOnce = 200;

    /// <summary>The number of accounts in one search.</summary>
    private const int AccountsAtOnce = 1000;

    private const string Reason = DecisionProperty.AccountClosed;

    private static readonly string IsAvatar = $"x.name LIKE 'avatar.%' AND x.width <= {Avatars.Side}";

    /// <param name="among">Null for all closed accounts.</param>
    /// <exception cref="Node.Database.DatabaseUnavailableException">No answer in time. What was erased stays so.</exception>
    public async Task EraseAsync(IReadOnlyCollection<Guid>? among, CancellationToken cancel)
    {
        var closed = await accounts.ReadAsync(among, cancel);
        await CloseMergedAsync(closed, cancel);
        foreach (var some in closed.Chunk(AccountsAtOnce))
        {
            Guid[] all = [.. some.Select(account => account.Key)];
            Guid[] erasing = [.. some.Where(account => account.Value).Select(account => account.Key)];
            await EraseAsync(CoreTables.Post, erasing, ClosedAccounts.IsLeft, OfPost, cancel);
            await EraseAsync(CoreTables.Topic, erasing, ClosedAccounts.HasOwnTitle, OfTitle, cancel);
            await EraseAsync(CoreTables.File, erasing, ClosedAccounts.IsLeft, OfFile, cancel);
            await EraseAsync(CoreTables.File, all, $"{IsAvatar} AND {ClosedAccounts.IsLeft}", OfFile, cancel);
            foreach (var step in steps)
                await step.RunAsync(all, cancel);
        }
    }

    /// <summary>Closes the accounts that were merged into these, with the same choice for their posts, and adds them.</summary>
    private async Task CloseMergedAsync(Dictionary<Guid, bool> closed, CancellationToken cancel)
    {
        foreach (var (account, erases) in closed.ToList())
        foreach (var part in merged.PartsOf(account))
        {
            if ((await accounts.ReadAsync([part], cancel)).Count > 0)
                continue;
            await writes.WriteAsync(new(next => [.. Rows(next)]));
            closed[part] = erases;

            IEnumerable<NewRow> Rows(Func<Guid> next)
            {
                if (erases)
                    yield return new NewDecision(next(), part, DecisionProperty.PostsErased, DecisionProperty.Yes, account, "");
                yield return new NewDecision(next(), part, DecisionProperty.Erased, Erasure.Account, account, "");
            }
        }
    }

    private static NewRow[] OfPost(Func<Guid> next, Guid post, Guid author) =>
        [new NewPostRevision(next(), post, author, RevisionKind.Erase, ""), .. PostErasure.Of(next, Erasure.Post, post, author, Reason)];

    private static NewRow[] OfTitle(Func<Guid> next, Guid topic, Guid author) => PostErasure.OfTitle(next, topic, author, Reason);

    private static NewRow[] OfFile(Func<Guid> next, Guid file, Guid author) => PostErasure.OfFile(next, file, author, Reason);

    /// <param name="which">An SQL condition for the rows <c>x</c>.</param>
    /// <param name="rowsOf">Gets the source of ids, the id of a row and its author.</param>
    private async Task EraseAsync(
        Table table,
        Guid[] authors,
        string which,
        Func<Func<Guid>, Guid, Guid, NewRow[]> rowsOf,
        CancellationToken cancel
    )
    {
        await foreach (var found in accounts.FindAsync(table, authors, which, cancel))
        foreach (var some in found.Chunk(ErasedAtOnce))
        {
            foreach (var step in table == CoreTables.Post ? erasingSteps : [])
                await step.BeforeAsync([.. some.Select(row => row.Id)], Guid.Empty, cancel);
            await writes.WriteAsync(new(next => [.. some.SelectMany(row => rowsOf(next, row.Id, row.Author))]));
        }
    }
}
