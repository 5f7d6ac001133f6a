using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>A group with its members, requests and channels. Owners clear a list faster than they may post.</summary>
[RateLimit("group", burst: PageSize, everySeconds: 2)]
public sealed class GroupPageModel(
    GroupDirectory groups,
    MemberReader reader,
    MemberWriter writer,
    JoinWriter joins,
    OwnerWriter ownership,
    GroupWriter settings,
    ChannelReader channels
) : BoardPage
{
    public const int PageSize = 60;

    public GroupItem Item { get; private set; } = null!;

    public Joining Admission { get; private set; }

    /// <summary>The reader can send the group a private message.</summary>
    public bool MayWrite { get; private set; }

    /// <summary>Empty unless the reader can answer them.</summary>
    public IReadOnlyList<JoinRequestItem> Requests { get; private set; } = [];

    /// <summary>Empty unless the reader is an administrator.</summary>
    public string OwnerNames { get; private set; } = "";

    /// <summary>What the reader types to mention the group; null if they cannot.</summary>
    public string? Mention { get; private set; }

    /// <summary>The channels that name the group, as far as the reader can see them.</summary>
    public IReadOnlyList<ChannelView> Channels { get; private set; } = [];

    public IReadOnlyList<GroupMemberItem> Members { get; private set; } = [];

    /// <summary>The cursor of this page; null for the first one.</summary>
    [FromQuery]
    public Guid? Before { get; set; }

    public Guid? Next { get; private set; }

    /// <summary>As in <see cref="PeopleList.Split"/>.</summary>
    [BindProperty]
    public string? People { get; set; }

    /// <inheritdoc cref="People"/>
    [BindProperty]
    public string? Owners { get; set; }

    [BindProperty]
    public string? Description { get; set; }

    /// <summary>People who cannot write still get the mentions of a group, so they can leave it.</summary>
    protected override bool AllowsReadOnlyUsers => true;

    public bool HasFault(string name) => ModelState[name]?.Errors.Count > 0;

    public async Task<IActionResult> OnGetAsync(Guid id, CancellationToken cancel) => await LoadAsync(id, cancel) ? Page() : NotFound();

    public Task<IActionResult> OnPostAddAsync(Guid id, CancellationToken cancel) =>
        ChangeAsync(id, new(Add: PeopleList.Split(People)), cancel);

    public Task<IActionResult> OnPostRemoveAsync(Guid id, CancellationToken cancel) =>
        ChangeAsync(id, new(Remove: PeopleList.Split(People)), cancel);

    public async Task<IActionResult> OnPostLeaveAsync(Guid id, CancellationToken cancel)
    {
        return await writer.LeaveAsync(User, id, cancel) is { } left ? Written("/groups", left.Write) : NotFound();
    }

    public Task<IActionResult> OnPostJoinAsync(Guid id, CancellationToken cancel) =>
        WriteAsync(id, "", () => joins.JoinAsync(User, id, cancel), cancel);

    /// <summary>Declines a request, or withdraws the own one.</summary>
    public async Task<IActionResult> OnPostDeclineAsync(Guid id, Guid account, CancellationToken cancel) =>
        account != Me && User.WhyBarred(Right.RunGroup) is { } why
            ? Refused(why)
            : WrittenOrErrorPage(Group.AddressOf(id), await joins.EndRequestAsync(User, id, account, cancel));

    public Task<IActionResult> OnPostDescribeAsync(Guid id, CancellationToken cancel) =>
        WriteAsync(id, nameof(Description), () => settings.SaveAsync(User, id, new(Description: Description ?? ""), cancel), cancel);

    public Task<IActionResult> OnPostAddOwnerAsync(Guid id, CancellationToken cancel) =>
        WriteAsync(id, nameof(Owners), () => ownership.ChangeAsync(User, id, new(Add: PeopleList.Split(Owners)), cancel), cancel);

    public Task<IActionResult> OnPostRemoveOwnerAsync(Guid id, CancellationToken cancel) =>
        WriteAsync(id, nameof(Owners), () => ownership.ChangeAsync(User, id, new(Remove: PeopleList.Split(Owners)), cancel), cancel);

    private Task<IActionResult> ChangeAsync(Guid id, GroupMembersBody wanted, CancellationToken cancel)
    {
        return WriteAsync(id, nameof(People), SaveAsync, cancel);

        async Task<Outcome> SaveAsync()
        {
            var (result, refusal) = await writer.ChangeAsync(User, id, wanted, cancel);
            return new(result?.Write, refusal);
        }
    }

    /// <param name="name">The field that shows an error; empty for the page.</param>
    private async Task<IActionResult> WriteAsync(Guid id, string name, Func<Task<Outcome>> action, CancellationToken cancel)
    {
        if (User.WhyBarred(Right.RunGroup) is { } why)
            return Refused(why);
        var (result, refusal) = await action();
        if (result is not null)
            return Written(Group.AddressOf(id), result);
        return await LoadAsync(id, cancel) ? Refused(refusal! with { Errors = [(name, refusal.Reason)] }) : NotFound();
    }

    private async Task<bool> LoadAsync(Guid id, CancellationToken cancel)
    {
        var (table, viewer) = (await groups.CurrentAsync(cancel), Viewer.Of(User));
        if (table.Find(id) is not { } group || !table.MaySee(viewer, group))
            return false;
        Item = GroupItem.Of(group, table, viewer);
        Admission = group.Admission;
        MayWrite = viewer.IsMember && User.WhyBarred(Right.Post) is null && table.MayWriteTo(viewer, group);
        if (Item.Owner || User.May(Right.RunGroup))
            Requests = [.. (await reader.RequestsAsync([group], cancel))[id].Take(MemberReader.MaxRequests)];
        if (User.May(Right.ChangeGroup))
            OwnerNames = MemberReader.NamesOf((await reader.OwnersAsync([group], cancel))[id]);
        if (viewer.IsMember && table.MayMention(viewer, group))
            Mention = GroupMentions.TextOf(group.Name);
        Channels = (await channels.AllAsync(User, cancel)).FindAll(c => !c.IsDeleted && c.Rules.Names(id));
        if (Item.Members is not null)
            (Members, Next) = await reader.PageAsync(group, viewer, Before, PageSize, cancel);
        return true;
    }
}
