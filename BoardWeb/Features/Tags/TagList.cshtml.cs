using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>The list of tags, and for moderators the changes that they can undo.</summary>
[GuestPage]
public sealed class TagListModel(TagDirectory tags, TagFollowing following, BoardOverviewReader overview) : BoardPage
{
    /// <summary>With more tags, the page has the followed and the most used ones, and a field to find the others.</summary>
    private const int MaxShown = 300;

    /// <summary>The number of the latest changes. The API has all of them.</summary>
    private const int MaxChanges = 50;

    public BoardOverview Overview { get; private set; } = null!;

    public string? Q { get; private set; }

    /// <summary>Sorted by name.</summary>
    public IReadOnlyList<TagView> Shown { get; private set; } = [];

    public bool HasMore { get; private set; }

    public IReadOnlySet<Guid> Followed { get; private set; } = new HashSet<Guid>();

    /// <summary>The latest first.</summary>
    public IReadOnlyList<TagChange> Changes { get; private set; } = [];

    public async Task OnGetAsync(string? q, CancellationToken cancel)
    {
        var visible = await tags.VisibleAsync(User, cancel);
        (Q, Overview, Followed) = (q, await overview.ReadAsync(User, cancel), await following.FollowedAsync(User, visible, cancel));
        var all = visible.All(q).OrderByDescending(tag => Followed.Contains(tag.Name.Id)).ToList();
        HasMore = all.Count > MaxShown;
        Shown = [.. all.Take(MaxShown).OrderBy(tag => tag.Name.Key, StringComparer.Ordinal)];
        if (User.May(Right.ChangeTags))
            Changes = [.. visible.Table.Changes.TakeLast(MaxChanges).Reverse()];
    }

    public async Task<IActionResult> OnPostUndoAsync(Guid change, [FromServices] TagModeration moderation, CancellationToken cancel) =>
        Written("/tags", await moderation.UndoAsync(User, change, cancel));
}
