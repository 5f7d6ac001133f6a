using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Features.Removals;

/// <summary>The rules for a <see cref="Removal"/>, once for pages and API. It covers all accounts that are merged with the given one. Each
/// method returns the changes to save, or why not.</summary>
public sealed class RemovalRules(AccountReader accounts, DecisionWriter decisions, TimeProvider time)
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
        var lifted = removed.Where(a => !keepBan && a.BannedUntil > time.GetUtcNow()).Select(a => DecisionWriter.Ban(a, null));
        return ([.. removed.Select(a => new Change(a.Id, Removal.Property, "")), .. lifted], null);
    }

    private static Refusal? Invalid(params (string, string?)[] fields) =>
        Refusal.OfFields(StatusCodes.Status422UnprocessableEntity, fields);
}
