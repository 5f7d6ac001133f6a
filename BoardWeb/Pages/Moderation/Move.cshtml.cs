using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>Moves posts of a topic to a new or an existing one, for moderators.</summary>
[Needs(nameof(Right.MovePosts))]
public sealed class MoveModel(TopicReader topics, ChannelReader channels, PostReader posts, PostMoving moving) : TopicPickingPage
{
    /// <summary>The number of listed posts. Later ones are on a further page.</summary>
    public const int MaxListed = 200;

    public IReadOnlyList<ChannelView> Channels { get; private set; } = [];

    /// <summary>The posts that can be moved.</summary>
    public IReadOnlyList<PostView> Shown { get; private set; } = [];

    /// <summary>Not everybody can read the posts, and the user can give them more readers.</summary>
    public bool IsPrivate { get; private set; }

    public Guid? Next { get; private set; }

    [BindProperty]
    public List<Guid> Posts { get; set; } = [];

    /// <summary>Move all posts of the topic, also those that are not listed.</summary>
    [BindProperty]
    public bool All { get; set; }

    [BindProperty]
    public string? Title { get; set; }

    [BindProperty]
    public Guid? Channel { get; set; }

    /// <summary>The user agrees to a new topic that only moderators can read.</summary>
    [BindProperty]
    public bool AllowFewerReaders { get; set; }

    /// <summary>The form asks for <see cref="AllowFewerReaders"/>, or has its answer.</summary>
    public bool HasFewerReaders => ModelState.ContainsKey(nameof(AllowFewerReaders));

    [BindProperty]
    public string? Reason { get; set; }

    /// <param name="after">Lists later posts than this one.</param>
    /// <param name="at">The first listed post, which is selected.</param>
    /// <param name="back">A topic: selects the posts that were moved here from it, to move them back.</param>
    public async Task<IActionResult> OnGetAsync(Guid id, Guid? after, Guid? at, Guid? back, CancellationToken cancel)
    {
        if (!await LoadAsync(id, after, at, cancel))
            return NotFound();
        if (at is { } first)
            Posts = [first];
        if (back is not { } source)
            return Page();
        var before = await posts.FindAsync([.. Shown.Select(p => p.State.Move?.Other).OfType<Guid>()], User, cancel);
        Posts =
        [
            .. Shown
                .Where(p => p.State.Move?.Other is { } other && before.TryGetValue(other, out var old) && old.Topic == source)
                .Select(p => p.Id),
        ];
        To = $"/t/{source}";
        return Page();
    }

    public async Task<IActionResult> OnPostAsync(Guid id, CancellationToken cancel)
    {
        if (!await LoadAsync(id, null, null, cancel))
            return NotFound();
        var to = await PickAsync(cancel);
        if (to is null && !string.IsNullOrWhiteSpace(To))
            return FormWithErrors();
        var target = new MoveTarget(to, Title, Channel, AllowMoreReaders) { AllowFewerReaders = AllowFewerReaders };
        var moved = await moving.MoveAsync(User, Topic, All ? null : Posts, target, Reason, cancel);
        return moved.Refusal is { } refusal ? Refused(refusal) : Written($"/t/{moved.Topic}", moved.Write);
    }

    private async Task<bool> LoadAsync(Guid id, Guid? after, Guid? at, CancellationToken cancel)
    {
        var viewer = Viewer.Of(User);
        if (await topics.FindAsync(id, User, cancel) is not { } topic || !viewer.May(Right.MovePosts, topic))
            return false;
        var all = await channels.AllAsync(User, cancel);
        (Topic, Channels) = (topic, all.FindAll(c => !c.IsDeleted && viewer.MayIn(Right.MovePosts, c.Id)));
        IsPrivate =
            topic is not { Audience: Audience.Everybody, IsHidden: false, IsHeld: false }
            || all.Find(c => c.Id == topic.Channel)?.Audience != Audience.Everybody;
        IsPrivate &= viewer.May(Right.AddReaders) || topic.IsHidden;
        var page = at is null ? null : await posts.PageAsync(topic.Id, PageFrom.At, at, User, cancel);
        var found = page?.Posts ?? await posts.AfterAsync(topic.Id, after, MaxListed, User, cancel);
        Shown = [.. found.Where(PostMoving.CanMove)];
        Next = (page?.HasLater ?? found.Count == MaxListed) ? found[^1].Id : null;
        return true;
    }
}
