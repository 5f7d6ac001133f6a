using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Features.Removals;

/// <summary>The rules for a <see cref="Removal"/>, once for pages and API. Each method returns the changes to save, or why not.</summary>
public sealed class RemovalRules(DecisionWriter decisions, TimeProvider time)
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
        var now = time.GetUtcNow();
        var refusal = await decisions.WhyNotBanAsync(user, account, cancel) is { } why
            ? new(StatusCodes.Status403Forbidden, why)
            : Invalid(("until", DecisionWriter.BanFault(until, now)), ("reason", PostRules.Reason(reason)));
        return (refusal is null ? DecisionWriter.RemoveAll(account, until ?? now + DecisionWriter.LongestBan, now) : [], refusal);
    }

    public (Change[] Changes, Refusal? Refusal) Restore(ClaimsPrincipal user, AccountView account, bool keepBan, string? reason)
    {
        var refusal = DecisionWriter.MayBan(user, account)
            ? Invalid(("reason", PostRules.Reason(reason)))
            : new(StatusCodes.Status403Forbidden, T["MayNotBan", account.Name]);
        if (refusal is not null || Of(account) is null)
            return ([], refusal);
        var restoring = new Change(account.Id, Removal.Property, "");
        return (keepBan || !(account.BannedUntil > time.GetUtcNow()) ? [restoring] : [restoring, DecisionWriter.Ban(account, null)], null);
    }

    private static Refusal? Invalid(params (string, string?)[] fields) =>
        Refusal.OfFields(StatusCodes.Status422UnprocessableEntity, fields);
}
