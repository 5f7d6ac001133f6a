using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation.People;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The names of standings and filters, in the language of the request.</summary>
public static class MemberWords
{
    public static string Of(Standing standing) =>
        standing switch
        {
            Standing.Applicant => T["Members.Waiting"],
            Standing.Refused => T["Members.Refused"],
            Standing.Newcomer => T["Members.Newcomer"],
            Standing.ReadOnly => T["Members.ReadOnly"],
            Standing.Banned => T["Members.Banned"],
            Standing.Closed => T["Members.Closed"],
            Standing.Merged => T["Members.Merged"],
            Standing.Suspended => T["Ours.Standing"],
            _ => T["Members.Active"],
        };

    /// <summary>The role, unless the standing limits it.</summary>
    public static string Of(ListedMember member) => member.Standing == Standing.Member ? RoleOf(member.Account) : Of(member.Standing);

    public static string Of(VisitFilter visit) =>
        visit switch
        {
            VisitFilter.Week => T["Members.VisitWeek"],
            VisitFilter.Month => T["Members.VisitMonth"],
            VisitFilter.Away => T["Members.VisitAway"],
            _ => T["Members.VisitNever"],
        };

    public static string RoleOf(AccountView account) => Roles.All.Contains(account.Role) ? T["Role." + account.Role] : account.Role;
}
