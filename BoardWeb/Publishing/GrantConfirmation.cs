using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation.Holds;
using Connect.BoardWeb.Publishing.Gate;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing;

/// <summary>A held grant as administrators see it.</summary>
/// <param name="Kind">What was granted: one of the words in docs/operate/revoked-rights.md.</param>
/// <param name="About">Who or what got it.</param>
/// <param name="By">The account that granted it.</param>
/// <param name="Actor">Who made the token of that account; <paramref name="By"/> if nobody else did.</param>
/// <param name="Follows">The held grant with which it was made; null if its right was revoked.</param>
/// <param name="Entry">Its entry in the log; null if it is no decision.</param>
public sealed record HeldGrantView(Guid Id, string Kind, string About, string By, string Actor, Guid? Follows, LoggedDecision? Entry)
{
    public DateTimeOffset At => Uuid7.TimeOf(Id);
}

/// <summary>Shows held grants to administrators, who confirm or discard them.</summary>
public sealed class GrantConfirmation(
    HeldGrants held,
    GrantReview review,
    GrantReversal reversal,
    ActReader acts,
    AccountReader accounts,
    GroupDirectory groups,
    ModerationLog log,
    RowReaders readers,
    Sessions sessions
)
{
    /// <summary>A page, the earliest first, and the id at which the next one begins.</summary>
    public async Task<(List<HeldGrantView> Items, Guid? Next)> PageAsync(
        ClaimsPrincipal user,
        Guid? first,
        int limit,
        CancellationToken cancel
    )
    {
        var found = await held.WaitingAsync(first ?? Guid.Empty, limit + 1, cancel);
        var ids = found.SelectMany(each => each.Grant.Basis.Append(each.Grant.Subject ?? Guid.Empty)).ToHashSet();
        var names = (await accounts.FindAsync(ids, cancel)).ToDictionary(account => account.Id, account => account.Name);
        var entries = await log.FindAsync(user, found.ConvertAll(each => each.Grant.Row.Id), cancel);
        var items = new List<HeldGrantView>();
        foreach (var (grant, cause) in found.Take(limit))
        {
            var entry = entries.Find(each => each.Decision.Id == grant.Row.Id);
            var (kind, about) = grant.Kind switch
            {
                "api_token" or "api_token_grant" => ("token", NameOf(grant.Subject)),
                "mail_address" => ("address", NameOf(grant.Subject)),
                "group_member" => ("membership", $"{NameOf(grant.Subject)} ({groups.Known.Find(grant.Row.IdIn("group_id"))?.Name})"),
                "hook" => ("webhook", (string)grant.Row["url"]!),
                "document" => ("collection-token", ((string)grant.Row["collection"]!).Split(':', 2)[^1]),
                _ when grant.Row.Table == CoreTables.Decision => ("decision", entry?.About ?? T["UnknownItem"]),
                _ => ("sign-in", NameOf(grant.Subject)),
            };
            var follows =
                await acts.FindAsync([cause], cancel) is [var source] && await acts.StateOfAsync(source.Row.Id, cancel) is not null;
            items.Add(
                new(grant.Id, kind, about, NameOf(grant.Account), NameOf(grant.Maker ?? grant.Account), follows ? cause : null, entry)
            );
        }
        return (items, found.ElementAtOrDefault(limit)?.Grant.Id);

        string NameOf(Guid? account) => names.GetValueOrDefault(account ?? Guid.Empty) ?? T["UnknownItem"];
    }

    /// <summary>Gives grants again, or ends their wait. The same answer can be repeated.</summary>
    /// <remarks>The new rows are grants of this user. So they are held again if the user's own right turns out to have ended.</remarks>
    public async Task<Outcome> AnswerAsync(
        ClaimsPrincipal user,
        IEnumerable<Guid> ids,
        bool confirms,
        bool allowMoreReaders,
        CancellationToken cancel
    )
    {
        if (!user.May(Right.ConfirmGrants))
            return Refusal.Forbidden(T["Held.NotAllowed"]);
        var (actor, state) = (Actors.Of(user), confirms ? NewHold.Confirmed : NewHold.Discarded);
        if (await acts.FindAsync(ids.Take(HeldGrants.AtOnce), cancel) is not [_, ..] grants)
            return Refusal.NotFound(T["Held.NotFound"]);
        await review.RunAsync(cancel);
        if (!await StillMayAsync(user, actor, cancel))
            return Refusal.Forbidden(T["Held.NotAllowed"]);
        var (chosen, rows) = (new List<HeldGrant>(), new List<NewRow>());
        foreach (var grant in grants)
        {
            if (await acts.StateOfAsync(grant.Row.Id, cancel) is not { } current || GrantReversal.IsFinal(grant))
                return Refusal.NotFound(T["Held.NotFound"]);
            if (current == state)
                continue;
            var again = confirms ? await reversal.GiveAgainAsync(grant, actor.Account!.Value, cancel) : [];
            if (again is null || await held.WaitingAsync(grant.Id, 1, cancel) is not [var waiting] || waiting.Grant.Id != grant.Id)
                return Refusal.Conflict(T["Held.Decided"]);
            chosen.Add(waiting);
            rows.AddRange(again);
        }
        if (await readers.OfAsync(user, rows) is { } refusal && !(refusal.IsQuestion && allowMoreReaders))
            return refusal;
        // The rights were checked when the rows were first written. Some, like a password, no administrator could write.
        using var acting = (actor with { User = null, Job = "confirmation" }).Begin();
        return new(await held.AnswerAsync(actor.Account!.Value, chosen, state, rows), null);
    }

    /// <summary>The review can just have held the user's own token, session or role.</summary>
    private async Task<bool> StillMayAsync(ClaimsPrincipal user, Actor actor, CancellationToken cancel) =>
        actor.Credential.Kind == CredentialKind.Session
            ? (await sessions.RefreshAsync(user, cancel)).May(Right.ConfirmGrants)
            : await acts.StateOfAsync(actor.Credential.Id, cancel) is null or NewHold.Confirmed
                && (await accounts.FindAsync(actor.Account!.Value, cancel))?.HasByRole(Right.ConfirmGrants) == true;
}
