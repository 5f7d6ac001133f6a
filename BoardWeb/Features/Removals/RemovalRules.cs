using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Features.Removals;

/// <summary>The rules for a <see cref="Removal"/>, once for pages and API. It covers all accounts that are merged with the given one. Each
/// method returns the changes to save, or why not.</summary>
public sealed class RemovalRules(
    AccountReader accounts,
    DecisionWriter decisions,
    DecisionReader history,
    BoardDatabase database,
    TimeProvider time
)
{
    /// <summary>The removal that is in force; null if there is none.</summary>
    public static Decision? Of(AccountView account) => account.State[Removal.Property] is { Value.Length: > 0 } removal ? removal : null;

    /// <param name="until">The end of the ban; null for the longest one.</param>
    public async Task<(Change[] Changes, Refusal? Refusal)> RemoveAsync(
        ClaimsPrincipal user,
        AccountView account,
        DateTimeOffset? until,
        string? reason,
        CancellationToken cancel
    )
    {
        var (all, now) = (await accounts.WithMergedAsync([account.Id], cancel), time.GetUtcNow());
        foreach (var one in all)
            if (await decisions.WhyNotBanAsync(user, one, cancel) is { } why)
                return ([], new(StatusCodes.Status403Forbidden, why));
        var refusal = Invalid(("until", DecisionWriter.BanFault(until, now)), ("reason", PostRules.Reason(reason)));
        return (
            refusal is null ? [.. all.SelectMany(a => DecisionWriter.RemoveAll(a, until ?? now + DecisionWriter.LongestBan, now))] : [],
            refusal
        );
    }

    public async Task<(Change[] Changes, Refusal? Refusal)> RestoreAsync(
        ClaimsPrincipal user,
        AccountView account,
        bool keepBan,
        string? reason,
        CancellationToken cancel
    )
    {
        var removed = (await accounts.WithMergedAsync([account.Id], cancel)).Where(a => Of(a) is not null).ToList();
        if (removed.Prepend(account).FirstOrDefault(a => !user.May(Right.Ban, a)) is { } other)
            return ([], new(StatusCodes.Status403Forbidden, T["MayNotBan", other.Name]));
        if (Invalid(("reason", PostRules.Reason(reason))) is { } refusal)
            return ([], refusal);
        var changes = removed.ConvertAll(a => new Change(a.Id, Removal.Property, ""));
        foreach (var banned in removed.Where(a => a.BannedUntil > time.GetUtcNow()))
        {
            if (!keepBan)
                changes.Add(DecisionWriter.Ban(banned, null));
            else if (await WithEarlierBanAsync(banned, cancel) is { Ban: { } earlier })
                changes.Add(new(banned.Id, DecisionProperty.Banned, earlier.Value) { Reason = earlier.Reason });
        }
        return ([.. changes], null);
    }

    /// <summary>The end of the ban that a restore can keep; null if there is none.</summary>
    public async Task<DateTimeOffset?> KeptUntilAsync(AccountView account, CancellationToken cancel) =>
        account.BannedUntil > time.GetUtcNow() ? (await WithEarlierBanAsync(account, cancel) ?? account).BannedUntil : null;

    /// <summary>The account with the ban that its removal has replaced. Null if there was none, if it would have ended by now, or if
    /// somebody has changed the ban since.</summary>
    private async Task<AccountView?> WithEarlierBanAsync(AccountView account, CancellationToken cancel)
    {
        if (
            Of(account) is not { } removal
            || await history.HistoryAsync(account.Id, DecisionProperty.Banned, cancel) is not [.., var replaced, var current]
            || RowOrder.IsAfter(current.Id, removal.Id)
        )
            return null;
        // Unlike the history, this leaves out a reason that was erased.
        var found = await database.ReadAsync(c => history.Find(c, [replaced.Id]), cancel);
        var before = account with { State = new(found.Values) };
        return before.BannedUntil > time.GetUtcNow() ? before : null;
    }

    private static Refusal? Invalid(params (string, string?)[] fields) =>
        Refusal.OfFields(StatusCodes.Status422UnprocessableEntity, fields);
}
