using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Moderation.People;

/// <summary>One person of a selection, with the fields of the form.</summary>
/// <param name="Until">Null unless the action <see cref="MemberAction.NeedsDays"/>.</param>
public sealed record MemberOrder(ClaimsPrincipal User, AccountView Account, DateTimeOffset? Until, string? Reason);

/// <summary>What administrators can do with a selection of members.</summary>
/// <param name="Name">Its value in the form.</param>
/// <param name="RunAsync">Checks and changes one person, as the form for that person does. Calls run at the same time.</param>
public sealed record MemberAction(string Name, string Title, Func<MemberOrder, Task<Outcome>> RunAsync)
{
    public bool NeedsDays { get; init; }

    public bool NeedsRecentSignIn { get; init; }
}

/// <summary>Offers actions for the list of members, registered as a service.</summary>
public interface IMemberActions
{
    /// <summary>In the language of the request.</summary>
    IEnumerable<MemberAction> All { get; }
}

/// <summary>The actions of the core.</summary>
public sealed class StandingActions(AccountModeration moderation) : IMemberActions
{
    public IEnumerable<MemberAction> All =>
        [
            new("approve", T["ApprovePerson"], o => moderation.AdmitAsync(o.User, o.Account, approved: true, o.Reason)),
            new("refuse", T["RefusePerson"], o => moderation.AdmitAsync(o.User, o.Account, approved: false, o.Reason)),
            new("read-only", T["Panel.MakeReadOnly"], MakeReadOnlyAsync) { NeedsDays = true },
            new("lift-read-only", T["Members.LiftReadOnly"], MakeReadOnlyAsync),
            new("ban", T["Panel.Ban"], BanAsync) { NeedsDays = true },
            new("lift-ban", T["Members.LiftBan"], BanAsync),
            .. Roles.All.Select(Giving),
        ];

    private MemberAction Giving(string role) =>
        new($"role-{role}", T["Members.GiveRole", T["Role." + role]], o => moderation.GiveRoleAsync(o.User, o.Account, role, o.Reason))
        {
            NeedsRecentSignIn = true,
        };

    private async Task<Outcome> MakeReadOnlyAsync(MemberOrder o) =>
        Shortens(o, o.Account.ReadOnlyUntil) ?? await moderation.MakeReadOnlyAsync(o.User, o.Account, o.Until, o.Reason);

    private async Task<Outcome> BanAsync(MemberOrder o) =>
        Shortens(o, o.Account.BannedUntil) ?? await moderation.BanAsync(o.User, o.Account, o.Until, o.Reason);

    /// <summary>The list does not show when a restriction ends, so an earlier end would be an accident.</summary>
    private static Refusal? Shortens(MemberOrder order, DateTimeOffset? end) =>
        order.Until < end ? Refusal.Conflict(T["Members.LastsLonger"]) : null;
}
