using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>Saves which of their titles people show.</summary>
public sealed class TitleWriter(GroupDirectory groups, GroupTitles titles, WriteBatcher writes)
{
    /// <param name="group">The empty id for no title.</param>
    public async Task<Outcome> ChooseAsync(ClaimsPrincipal user, Guid group, CancellationToken cancel)
    {
        await groups.CurrentAsync(cancel);
        var me = Identity.AccountOf(user)!.Value;
        if (group != Guid.Empty && !titles.ChoicesOf(me, user).Exists(choice => choice.Id == group))
            return Refusal.Conflict(T["Groups.NotYourTitle"]);
        return await writes.WriteAsync(
            titles.ChosenBy(me) == group
                ? Write.Nothing
                : new(next => [new NewDecision(next(), me, GroupTitles.Property, DecisionProperty.IdText(group), me, "")])
        );
    }
}
