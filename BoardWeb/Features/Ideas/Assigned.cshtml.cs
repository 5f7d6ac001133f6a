using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Reading.Lists;
using Microsoft.AspNetCore.Authorization;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The unfinished topics that the user takes care of.</summary>
[Authorize]
public sealed class AssignedModel(IdeaLists lists, BoardOverviewReader overview) : TopicListPage
{
    public const string Address = "/assigned";

    public async Task OnGetAsync(Guid? before, CancellationToken cancel)
    {
        Overview = await overview.ReadAsync(User, cancel);
        var page = await lists.AssignedAsync(User, before, TopicReader.PageSize, cancel);
        Topics = [.. page.Items.Select(item => item.RowWithWork(showsWait: false))];
        (Next, IsLaterPage) = (page.Next, before is not null);
    }
}
