using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Moderation.Providers;

/// <summary>A person joins or leaves a group because of a provider.</summary>
/// <param name="By">The administrator who set the rule. A rewind of them also finds the people whom it has added.</param>
internal sealed record GroupChange(Group Group, Guid Account, bool Joins, Guid By, string Provider)
{
    /// <summary>For <see cref="Write.After"/>. Requests and appointments count only until the next row about their account.</summary>
    public static Guid After(IEnumerable<GroupChange> changes) =>
        changes
            .SelectMany(c => new[] { c.Group.Requests.GetValueOrDefault(c.Account), c.Group.Appointments.GetValueOrDefault(c.Account) })
            .DefaultIfEmpty()
            .Max();

    public NewRow[] Rows(Func<Guid> next) =>
        [
            new NewRow(next(), CoreTables.GroupMember, [Group.Id, Account, Joins, By]),
            new NewDecision(next(), Group.Id, GroupProperty.Members, $"{(Joins ? "1 0" : "0 1")} {Account}", By, $"via {Provider}"),
        ];
}
