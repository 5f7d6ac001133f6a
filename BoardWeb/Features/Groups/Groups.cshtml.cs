using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>The groups that the reader can see. It also takes the choice of a title, from the page of the account.</summary>
public sealed class GroupsModel(GroupDirectory groups, TitleWriter titles) : BoardPage
{
    public IReadOnlyList<GroupItem> Items { get; private set; } = [];

    public async Task OnGetAsync(CancellationToken cancel) => Items = GroupItem.AllOf(await groups.CurrentAsync(cancel), User);

    public async Task<IActionResult> OnPostTitleAsync(Guid group, CancellationToken cancel) =>
        WrittenOrErrorPage("/account", await titles.ChooseAsync(User, group, cancel));
}
