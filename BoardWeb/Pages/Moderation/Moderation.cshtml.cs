using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>The moderation queue: posts that are held for review and reported posts, oldest first.</summary>
[Authorize(Roles = $"{Roles.Moderator},{Roles.Administrator}")]
public sealed class ModerationModel(
    PostReview approvals,
    Reports reports,
    PostReader posts,
    TopicReader topics,
    PostDeletion deletion,
    DecisionWriter decisionWriter,
    DecisionReader decisions,
    ModerationBacklog backlog,
    BoardDatabase database,
    LastWrite lastWrite
) : SelectionPage(lastWrite)
{
    /// <summary>The maximum number of listed people that wait for approval.</summary>
    private const int MaxNewPeople = 200;

    /// <summary>The decisions with which new people became readers until a moderator approves them, oldest first.</summary>
    public IReadOnlyList<Decision> NewPeople { get; private set; } = [];

    public IReadOnlyList<HeldPost> Waiting { get; private set; } = [];

    public IReadOnlyList<(PostView Post, IReadOnlyList<Report> Reports)> Queue { get; private set; } = [];

    /// <summary>The topics of the reported posts.</summary>
    public IReadOnlyDictionary<Guid, TopicView> Topics { get; private set; } = new Dictionary<Guid, TopicView>();

    [BindProperty]
    public Guid Post { get; set; }

    public Task OnGetAsync(CancellationToken cancel) => LoadAsync(cancel);

    public Task<IActionResult> OnPostSelectionAsync(CancellationToken cancel) => ActAsync(cancel);

    protected override async Task<bool> LoadAsync(CancellationToken cancel)
    {
        var applicants = (await backlog.CurrentAsync(cancel)).Applicants.MayInclude("d.subject_id");
        NewPeople = await database.ReadAsync(c => decisions.ReadersByChoice(c, applicants, MaxNewPeople), cancel);
        Waiting = await approvals.ListAsync(User, cancel);
        var open = (await reports.OpenAsync(cancel)).GroupBy(r => r.Post).ToList();
        var found = await posts.FindAsync([.. open.Select(g => g.Key)], User, cancel);
        // A report can arrive before its post.
        Topics = (await topics.FindAsync([.. found.Values.Select(p => p.Topic).Distinct()], User, cancel)).ToDictionary(t => t.Id);
        Queue = [.. open.Where(g => found.ContainsKey(g.Key)).Select(g => (found[g.Key], (IReadOnlyList<Report>)[.. g]))];
        Actions =
        [
            .. Waiting.Count > 0 ? new[] { SelectionAction.Approve, SelectionAction.Reject } : [],
            .. Queue.Count > 0 ? new[] { SelectionAction.Close } : [],
            SelectionAction.Delete,
            SelectionAction.RemoveAuthors,
        ];
        return true;
    }

    /// <summary>Approves or rejects a post, with its topic if it is the first post.</summary>
    public async Task<IActionResult> OnPostApproveAsync(string? act, CancellationToken cancel)
    {
        if (act is not ("approve" or "reject"))
            return BadRequest();
        if (PostRules.Reason(Reason) is { } reason)
            return Refused(reason);
        var (found, result) = await approvals.DecideAsync(Post, act == "approve", User, Reason, cancel);
        return !found ? NotFound()
            : result is null ? LocalRedirect("/moderation")
            : Written("/moderation", result);
    }

    /// <summary>
    /// Closes the reports of a post, and deletes the post if requested. It is deleted first, so that the reports stay open if this fails.
    /// </summary>
    public async Task<IActionResult> OnPostAsync(string? act, CancellationToken cancel)
    {
        if (PostRules.Reason(Reason) is { } reason)
            return Refused(reason);
        if (await posts.FindAsync(Post, User, cancel) is not { } post)
            return NotFound();
        if (act == "delete" && !post.IsDeleted)
            await deletion.DeleteAsync(post, User, Reason);
        var open = await reports.OpenOfAsync(Post, cancel);
        return open.Count == 0
            ? LocalRedirect("/moderation")
            : Written(
                "/moderation",
                await decisionWriter.DecideAsync(
                    User,
                    Reason,
                    [.. open.Select(r => new Change(r.Id, DecisionProperty.Handled, DecisionProperty.Yes))]
                )
            );
    }
}
