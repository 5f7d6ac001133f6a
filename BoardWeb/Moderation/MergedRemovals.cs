using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Moderation;

/// <summary>Extends a <see cref="Removal"/> to accounts that are merged with the removed one while its ban lasts. Each gets decisions of
/// its own, so readers need not look up merges.</summary>
public sealed class MergedRemovals(AccountReader accounts, WriteBatcher writes, TimeProvider time)
{
    /// <summary>Repeating it changes nothing. Staff is never banned this way, because nobody has checked who may do that.</summary>
    /// <param name="remaining">The account into which the others are merged.</param>
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer, or the node accepts no writes.</exception>
    public async Task ExtendAsync(Guid remaining, CancellationToken cancel)
    {
        using var acting = Actor.OfJob("merged removals").Begin();
        if (await accounts.WithMergedAsync([remaining], cancel) is not [var shown, _, ..] all || IsStaff(shown))
            return;
        if (all.FirstOrDefault(a => IsRemoved(a) && (IsRemoved(shown) || !WasDecidedAfter(shown, a))) is not { } removed)
            return;
        var others = all.Where(a => !IsRemoved(a) && !IsStaff(a) && !WasDecidedAfter(a, removed)).ToList();
        Decision[] decisions = [removed.Ban!, removed.State[Removal.Property]!];
        if (others.Count > 0)
            await writes.WriteAsync(
                new(next =>
                    [.. others.SelectMany(_ => decisions, (a, d) => new NewDecision(next(), a.Id, d.Property, d.Value, d.ById, d.Reason))]
                )
                {
                    After = Latest([.. decisions, .. all.Select(a => a.State[AccountProperty.Merged])]),
                }
            );
    }

    private static bool IsStaff(AccountView account) => account.HasByRole(Right.Ban);

    /// <summary>A moderator has restored the account or changed its ban since it came together with the removed one.</summary>
    private static bool WasDecidedAfter(AccountView account, AccountView removed) =>
        account.State[Removal.Property] is { } own
        && RowOrder.IsAfter(
            Latest(own, account.State[DecisionProperty.Banned]),
            Latest(removed.State[Removal.Property], removed.State[AccountProperty.Merged], account.State[AccountProperty.Merged])
        );

    private static Guid Latest(params Decision?[] decisions) => RowOrder.Latest(decisions.OfType<Decision>(), d => d.Id)!.Id;

    /// <summary>It is still banned with the ban of its removal.</summary>
    private bool IsRemoved(AccountView account) =>
        account.IsRemovedAt(time.GetUtcNow()) && RowOrder.IsAfter(account.State[Removal.Property]!.Id, account.Ban!.Id);
}
