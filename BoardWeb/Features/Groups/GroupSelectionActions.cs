using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation.People;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>Adds a selection from the list of members to a group, or removes it.</summary>
internal sealed class GroupSelectionActions(GroupDirectory groups, TopicDirectory directory, MemberWriter writer) : IMemberActions
{
    public IEnumerable<MemberAction> All => groups.Known.All.Where(group => !group.IsDeleted).SelectMany(ActionsOf);

    private IEnumerable<MemberAction> ActionsOf(Group group)
    {
        var moderates = directory.Known.NamesModerator(group.Id);
        var title = moderates ? T["ChannelModerators.AddToGroup", group.Name] : T["Members.AddToGroup", group.Name];
        yield return new($"add-{group.Id}", title, o => ChangeAsync(o, group.Id, adds: true));
        yield return new($"remove-{group.Id}", T["Members.RemoveFromGroup", group.Name], o => ChangeAsync(o, group.Id, adds: false));
    }

    private async Task<Outcome> ChangeAsync(MemberOrder order, Guid group, bool adds)
    {
        string[] person = [$"{order.Account.Id}"];
        var wanted = new GroupMembersBody(Add: adds ? person : null, Remove: adds ? null : person, Reason: order.Reason);
        var (result, refusal) = await writer.ChangeAsync(order.User, group, wanted, CancellationToken.None);
        return new(result?.Write, refusal);
    }
}
