using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;
using Connect.Node.Files;
using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>A post with its history. Its menu has the actions that the user can take.</summary>
[TakesFiles]
[GuestPage(IsKept = false)]
public sealed class PostModel(
    PostReader posts,
    PostHistory history,
    TopicReader topics,
    ChannelReader channels,
    TopicLocks locks,
    MovedPlaces places,
    VisibleFiles files,
    ReadAccess access,
    ICoauthors coauthors
) : WritingPage
{
    /// <summary>An older edit whose changes the reader has opened.</summary>
    [FromQuery]
    public Guid? Change { get; set; }

    public PostView Post { get; private set; } = null!;

    public string TopicTitle { get; private set; } = "";

    public IReadOnlyList<HistoryStep> History { get; private set; } = [];

    /// <summary>The files in the post.</summary>
    public IReadOnlyList<StoredFile> Files { get; private set; } = [];

    [BindProperty]
    public string? Reason { get; set; }

    /// <summary>The version of the post in the form.</summary>
    [BindProperty]
    public Guid? Version { get; set; }

    /// <summary>The version with which the user began, once the form has shown them a conflict.</summary>
    [BindProperty]
    public Guid? ConflictSince { get; set; }

    public Composer Composer => ComposerFor(FormPlace.OfEdit(Post.Id), "edit-body", T["EditText"], 8);

    /// <summary>The edit that was sent, joined with those of others; null unless its author must check it.</summary>
    public MergedText? Conflict { get; private set; }

    /// <summary>The form for editing has another text than the post, so it is open without a link to it.</summary>
    public bool IsEditing { get; private set; }

    /// <summary>Why the author, or somebody who has sent an edit, cannot change the post; null for other readers.</summary>
    public string? Locked { get; private set; }

    /// <summary>The user is one of the <see cref="ICoauthors"/> of the post.</summary>
    public bool IsCoauthor { get; private set; }

    public bool MayEdit => IsCoauthor || (Locked is null && PostPermissions.WhyNotEdit(Post, User) is null);

    public bool MayDelete => PostPermissions.MayDelete(Post, User);

    public bool MayRestore { get; private set; }

    protected override string? EditedBody => Post.Source;

    /// <param name="old">Not null to see a moved post where it was, with its history. Otherwise it leads to the new place.</param>
    /// <param name="from">An earlier version whose text the form gets.</param>
    public async Task<IActionResult> OnGetAsync(Guid id, string? old, Guid? from, CancellationToken cancel)
    {
        if (old is null && await places.FindMovedAsync(id, cancel) is { } moved)
            return await posts.Uncounted.FindAsync(moved, User, cancel) is { } there ? LocalRedirect(there.Address) : NotFound();
        if (!await LoadAsync(id, cancel))
            return NotFound();
        Body = Post.Source;
        if (History.FirstOrDefault(step => step.Revision.Id == from)?.Revision.Body is { } earlier)
        {
            Body = earlier;
            IsTyped = true;
        }
        else if (MayEdit && await FindKeptAsync(FormPlace.OfEdit(id), cancel) is { } draft)
        {
            Body = TypedNumbers.Keep(draft.Body, Post.Source, Post.ShowsFormulas);
            Version = Guid.TryParse(draft.About, out var version) ? version : null;
            Reason = draft.Field(nameof(Reason));
        }
        IsEditing = Body != Post.Source || !string.IsNullOrEmpty(Reason);
        return Page();
    }

    /// <param name="discard">The edit is cancelled, and its draft is removed.</param>
    public async Task<IActionResult> OnPostEditAsync(
        Guid id,
        string? preview,
        bool discard,
        [FromForm(Name = FormFiles.Field)] List<IFormFile>? uploaded,
        [FromServices] Posting posting,
        CancellationToken cancel
    )
    {
        if (!await LoadAsync(id, cancel))
            return NotFound();
        if (discard)
            return await PostedAsync(FormPlace.OfEdit(id), Post.Address, WriteResult.Unchanged, cancel);
        IsEditing = true;
        // A topic can have been locked, or a post can have lost its coauthors, while they typed.
        Locked ??= MayEdit ? null : PostPermissions.WhyNotEdit(Post, User);
        if (Locked is not null)
            return FormWithErrors(StatusCodes.Status403Forbidden); // it shows what they typed
        await PrepareBodyAsync(uploaded, preview, cancel);
        if (Preview is not null || !ModelState.IsValid)
            return ModelState.IsValid ? Page() : FormWithErrors();
        var result = await posting.ChangeAsync(User, id, Reason, current => MergeAsync(current, cancel), cancel);
        if (result.Refusal is null && result.Posted.Write.Ids.Count > 0 && ConflictSince is { } began && Version is { } shown)
            await coauthors.TellOverruledAsync(Post, Me!.Value, began, shown, Body ?? "", cancel);
        return result.Refusal is { } refusal
            ? Refused(refusal)
            : await PostedAsync(FormPlace.OfEdit(id), Post.Address, result.Posted.Write, cancel);
    }

    public async Task<IActionResult> OnPostDeleteAsync(Guid id, [FromServices] PostDeletion deletion, CancellationToken cancel)
    {
        if (!await LoadAsync(id, cancel))
            return NotFound();
        var outcome = await deletion.DeleteAsync(User, Post, Reason);
        return Written(await QueueUnlessShownAsync(Post, Post.Address, cancel), outcome);
    }

    public async Task<IActionResult> OnPostRestoreAsync(Guid id, [FromServices] PostDeletion deletion, CancellationToken cancel) =>
        await LoadAsync(id, cancel) ? Written(Post.Address, await deletion.RestoreAsync(User, Post, AllowMoreReaders, cancel)) : NotFound();

    /// <param name="hide">An earlier version to hide.</param>
    /// <param name="show">An earlier version that the user does not want to hide any more.</param>
    public async Task<IActionResult> OnPostVersionAsync(
        Guid id,
        Guid? hide,
        Guid? show,
        [FromServices] VersionHiding hiding,
        CancellationToken cancel
    )
    {
        if (!await LoadAsync(id, cancel))
            return NotFound();
        if ((hide ?? show) is not { } version)
            return BadRequest();
        return WrittenOrErrorPage($"/p/{id}?old=1#change-{version}", await hiding.HideAsync(User, Post, version, hide is not null, cancel));
    }

    /// <summary>The text to save. After a conflict it is null, and the form goes on from the current version with all other
    /// changes.</summary>
    private async Task<string?> MergeAsync(PostView current, CancellationToken cancel)
    {
        if (Version is not { } version || version == current.Version || PostRules.Body(Body).Fault is not null)
            return Body ?? "";
        var merged = await history.MergeAsync(current, User, version, Body!, cancel);
        if (merged.IsClean)
            return merged.Text;
        ConflictSince ??= version;
        (Conflict, Body, Version) = (merged, merged.Text, current.Version);
        return null;
    }

    private async Task<bool> LoadAsync(Guid id, CancellationToken cancel)
    {
        if (await posts.FindAsync(id, User, cancel) is not { } post)
            return false;
        Post = post;
        if (await topics.FindAsync(post.Topic, User, cancel) is not { } topic)
            return false;
        TopicTitle = topic.Title;
        var channel = await channels.FindToWriteAsync(topic.Channel, User, cancel);
        if (TopicRules.ClosedReason(topic, channel, User) is not null)
            Post = post with { Details = [.. post.Details, new ClosedPost(TopicRules.IsArchivedFor(channel, User))] };
        IsCoauthor = await coauthors.IncludeAsync(User, post, cancel);
        Locked = Me == post.AuthorId ? await locks.WhyLockedAsync(topic.Id, User, cancel) : null;
        MayRestore = Locked is null && PostPermissions.MayRestore(post, User) && !await access.WasDeletedUnseenAsync(post, User, cancel);
        Files =
        [
            .. (await files.FindAsync(FileAddress.In(post.Body, MarkdownText.MaxPictures), User, cancel)).Where(f =>
                FilePermissions.MaySeeDetails(f, User)
            ),
        ];
        if (PostPermissions.MaySeeHistory(post, User) && post.State.Latest != Guid.Empty)
            History = await history.OfAsync(post, User, Change, cancel);
        return true;
    }

    public static IHtmlContent Words(Revision revision) =>
        revision.Kind switch
        {
            RevisionKind.Edit when revision.Id == revision.Post => T.Html("WrittenBy", revision.By),
            RevisionKind.Edit => T.Html("EditedBy", revision.By),
            RevisionKind.Delete when revision.Other is not null => T.Html("MovedByPerson", revision.By),
            RevisionKind.Delete => T.Html("DeletedByPerson", revision.By),
            RevisionKind.Move => T.Html("MovedHereBy", revision.By, revision.Other),
            _ => T.Html("RestoredBy", revision.By),
        };
}
