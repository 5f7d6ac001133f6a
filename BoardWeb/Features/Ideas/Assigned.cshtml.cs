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

    public IdeaPage Ideas { get; private set; } = null!;

    public async Task OnGetAsync(Guid? after, CancellationToken cancel)
    {
        Overview = await overview.ReadAsync(User, cancel);
        Ideas = await lists.AssignedAsync(User, after, TopicReader.PageSize, cancel);
    }
}
