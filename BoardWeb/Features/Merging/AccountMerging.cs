using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Features.Merging;

/// <summary>Merges accounts, and undoes that. A merge moves only what was written in channels: no conversation, way to sign in, role,
/// group or ban, except that of a removal. So it opens nothing to anybody. Each method can be repeated.</summary>
public sealed class AccountMerging(
    AccountReader accounts,
    MergedAccounts merged,
    MergedRemovals removals,
    WriteBatcher writes,
    AccessMails mails,
    ChangeFeed feed
)
{
    /// <summary>An administrator merges two accounts.</summary>
    /// <param name="into">The name or id of the account that remains.</param>
    public async Task<Outcome> MergeAsync(ClaimsPrincipal user, AccountView account, string? into, string? reason, CancellationToken cancel)
    {
        if (!user.May(Right.MergeAccounts))
            return Refusal.Forbidden(T["Merging.OnlyAdministrators"]);
        var name = into?.Trim() ?? "";
        var found = Guid.TryParse(name, out var id) ? await accounts.FindAsync([id], cancel) : await accounts.NamedAsync(name, cancel);
        var refusal = Refusal.OfFields(
            ("into", found is [var first, ..] && found.Count(a => a.Name == first.Name) == 1 ? null : T["Merging.Unknown"]),
            ("reason", PostRules.Reason(reason))
        );
        return refusal is null ? await SaveAsync(account, found[0], Identity.ActorOf(user, null), reason ?? "", cancel) : refusal;
    }

    /// <summary>An administrator separates an account again.</summary>
    public async Task<Outcome> UndoAsync(ClaimsPrincipal user, AccountView account, CancellationToken cancel)
    {
        if (!user.May(Right.MergeAccounts))
            return Refusal.Forbidden(T["Merging.OnlyAdministrators"]);
        if (account.State.Text(AccountProperty.Merged) is null)
            return await writes.WriteAsync(Write.Nothing);
        await feed.LatestAsync(cancel);
        // Without this merge, one that closed a circle would begin to count.
        var others = await accounts.FindAsync([.. merged.Circular.Except([account.Id])], cancel);
        var by = Identity.ActorOf(user, null);
        var result = await writes.WriteAsync(
            new(next => [.. others.Append(account).Select(a => new NewDecision(next(), a.Id, AccountProperty.Merged, "", by, ""))])
        );
        await feed.LatestAsync(cancel);
        return result;
    }

    /// <summary>The caller has checked who can do this.</summary>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    internal async Task<Outcome> SaveAsync(AccountView account, AccountView into, Guid by, string reason, CancellationToken cancel)
    {
        if (writes.Closed is { } closed)
            throw new NodeBusyException(closed);
        await feed.LatestAsync(cancel);
        if (merged.Into(account.Id)?.Id == into.Id)
        {
            // The first request can have failed before this step.
            await removals.ExtendAsync(into.Id, cancel);
            return await writes.WriteAsync(Write.Nothing);
        }
        if (WhyNot(account, into) is { } why)
            return Refusal.Conflict(why);
        var result = await writes.WriteAsync(
            new(next =>
                [
                    new NewDecision(next(), account.Id, AccountProperty.Merged, DecisionProperty.IdText(into.Id), by, reason),
                    new NewDecision(next(), into.Id, AccountProperty.Received, DecisionProperty.IdText(account.Id), by, reason),
                ]
            )
            {
                Everywhere = true,
            }
        );
        await mails.TellAsync(account.Id, AccountProperty.Merged, by);
        await mails.TellAsync(into.Id, AccountProperty.Received, by);
        await feed.LatestAsync(cancel);
        await removals.ExtendAsync(into.Id, cancel);
        return result;
    }

    /// <summary>Records that the owner of the remaining account has claimed the merged one.</summary>
    /// <param name="isProven">With its password, or with a link that no administrator has seen.</param>
    internal async Task<WriteResult> SaveClaimAsync(Guid account, Guid by, bool isProven, CancellationToken cancel)
    {
        var value = isProven ? DecisionProperty.IdText(by) : "";
        var result = await writes.WriteAsync(
            new(next => [new NewDecision(next(), account, AccountProperty.Claimed, value, by, "")]) { Everywhere = true }
        );
        await feed.LatestAsync(cancel);
        return result;
    }

    private string? WhyNot(AccountView account, AccountView into)
    {
        if (account.Id == into.Id)
            return T["Merging.Same"];
        if (account.IsClosed || into.IsClosed)
            return T["Closing.IsClosed"];
        foreach (var one in new[] { account, into })
            if (merged.Into(one.Id) is { } earlier)
                return T["AccountWasMerged", one.Name, earlier.Name];
        // So that the board always has an administrator.
        return account.HasByRole(Right.GiveRole) ? T["Merging.Administrator"] : null;
    }
}
