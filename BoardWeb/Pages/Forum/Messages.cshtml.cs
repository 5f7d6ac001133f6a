using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Reading.Messages;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Authorization;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The user's private conversations, latest activity first.</summary>
[Authorize]
[JoinsFragments]
public sealed class MessagesModel(Inbox inbox, TopicRows rows, BoardOverviewReader overview) : TopicListPage, IShapedPage
{
    public async Task OnGetAsync(Guid? before, CancellationToken cancel)
    {
        Overview = await overview.ReadAsync(User, cancel);
        IsLaterPage = before is not null;
        var found = await inbox.PageAsync(User, before, TopicReader.PageSize + 1, cancel);
        Next = found.Count > TopicReader.PageSize ? found[TopicReader.PageSize - 1].LastPost : null;
        Topics = await rows.OfAsync([.. found.Take(TopicReader.PageSize)], User, cancel);
    }

    ValueTask<PageShape?> IShapedPage.ShapeAsync() => ListParts.ShapeAsync(this, nameof(MessagesModel));
}
