using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>The topics of a tag, latest activity first.</summary>
[GuestPage]
public sealed class TagModel(
    TagDirectory tags,
    TagFollowing following,
    TagModeration moderation,
    TopicReader topics,
    TopicRows rows,
    BoardOverviewReader overview
) : TopicListPage
{
    public TagView Tag { get; private set; } = null!;

    public bool IsFollowed { get; private set; }

    /// <summary>The new name.</summary>
    [BindProperty]
    public string? To { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    public async Task<IActionResult> OnGetAsync([FromRoute] string name, Guid? before, CancellationToken cancel)
    {
        if (!await LoadAsync(name, before, cancel))
            return NotFound();
        // Not permanent, because a change can be undone.
        return Tag.Name.Text == name ? Page() : LocalRedirect(Tag.Name.Address + Request.QueryString);
    }

    public async Task<IActionResult> OnPostFollowAsync([FromRoute] string name, bool follows, CancellationToken cancel)
    {
        var visible = await tags.VisibleAsync(User, cancel);
        return await visible.FindAsync(name, cancel) is { } tag
            ? Written(tag.Name.Address, await following.SetAsync(User, visible, tag, follows, cancel))
            : NotFound();
    }

    public async Task<IActionResult> OnPostRenameAsync([FromRoute] string name, CancellationToken cancel)
    {
        var (result, refusal) = await moderation.RenameAsync(User, name, To, Reason, cancel);
        return result is null ? await RefusedAsync(name, refusal!, cancel) : Written(TagName.Of(To)!.Address, result);
    }

    public async Task<IActionResult> OnPostRemoveAsync([FromRoute] string name, CancellationToken cancel)
    {
        if (!IsConfirmed && User.May(Right.ChangeTags) && await (await tags.VisibleAsync(User, cancel)).FindAsync(name, cancel) is { } tag)
            return Ask(new(T["Tags.Remove"], T.Count("Tags.RemoveEffect", tag.Topics.Count, tag.Name.Text), T["Tags.Remove"]));
        var (result, refusal) = await moderation.RemoveAsync(User, name, Reason, cancel);
        return result is null ? await RefusedAsync(name, refusal!, cancel) : Written("/tags", result);
    }

    private async Task<IActionResult> RefusedAsync(string name, Refusal refusal, CancellationToken cancel) =>
        refusal.Status == StatusCodes.Status403Forbidden || await LoadAsync(name, null, cancel) ? Refused(refusal) : NotFound();

    private async Task<bool> LoadAsync(string name, Guid? before, CancellationToken cancel)
    {
        var visible = await tags.VisibleAsync(User, cancel);
        if (await visible.FindAsync(name, cancel) is not { } tag)
            return false;
        (var page, Next) = tags.PageOf(tag, User, before, TopicReader.PageSize);
        (Tag, IsLaterPage, Overview) = (tag, before is not null, await overview.ReadAsync(User, cancel));
        Topics = await rows.OfAsync(await topics.FindAsync(page, User, cancel), User, cancel);
        IsFollowed = (await following.FollowedAsync(User, visible, cancel)).Contains(tag.Name.Id);
        return true;
    }
}
