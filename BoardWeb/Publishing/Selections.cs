using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Moderation.Spam;
using Connect.BoardWeb.Publishing.Undoing;

namespace Connect.BoardWeb.Publishing;

/// <summary>Several things, and what a moderator does with all of them.</summary>
/// <param name="Action">One of <see cref="SelectionAction.All"/>.</param>
/// <param name="Channel">Where topics are moved to.</param>
/// <param name="AllowMoreReaders">The user has confirmed the question of <see cref="MoreReaders"/>.</param>
public sealed record Selection(string? Action, IReadOnlyList<Guid> Ids, string? Reason, Guid? Channel, bool AllowMoreReaders)
{
    /// <summary>The posts are those of a <see cref="Wave"/>, so some can be public.</summary>
    public bool IsWave { get; init; }

    public int MaxIds => IsWave ? Wave.MaxListed : Selections.MaxIds;
}

public static class SelectionAction
{
    public const string Hide = "hide",
        Show = "show",
        Lock = "lock",
        Unlock = "unlock",
        Pin = "pin",
        Unpin = "unpin",
        Move = "move",
        Delete = "delete",
        Restore = "restore",
        Approve = "approve",
        Reject = "reject";

    /// <summary>For reports, or for posts with all their open reports.</summary>
    public const string Close = "close";

    /// <summary>For topics and posts: their authors get a ban and a <see cref="Removal"/>.</summary>
    public const string RemoveAuthors = "remove-authors";

    public static readonly IReadOnlyList<string> OfTopics = [Hide, Show, Lock, Unlock, Pin, Unpin, Move];

    public static readonly IReadOnlyList<string> All = [.. OfTopics, Delete, Restore, Approve, Reject, Close, RemoveAuthors];
}

/// <summary>Acts on several topics, posts or reports in one transaction. Each change gets its own entry in the log, which <see
/// cref="DecisionUndoing"/> can undo. What is as requested already is left out.</summary>
public sealed class Selections(
    BoardDatabase database,
    TopicReader topics,
    PostReader posts,
    Reports reports,
    TopicEditing editing,
    MoreReaders readers,
    PostReview review,
    ReviewPolicy policy,
    AccountReader accounts,
    DecisionWriter writer,
    Withdrawals withdrawals,
    TimeProvider time
)
{
    /// <summary>The maximum size of a selection: the longest page of the API, so that one transaction stays small.</summary>
    public const int MaxIds = 200;

    public async Task<Outcome> ActAsync(ClaimsPrincipal user, Selection selection, CancellationToken cancel)
    {
        var viewer = Viewer.Of(user);
        if (!(selection.Action == SelectionAction.RemoveAuthors ? user.May(Right.Ban) : viewer.MaySomewhere(Right.ArrangeTopic)))
            return Refusal.Forbidden(T["Selection.OnlyModerators"]);
        if (selection is { Action: SelectionAction.Move, Channel: { } to } && !viewer.MayIn(Right.ArrangeTopic, to))
            return Refusal.Forbidden(T["ChannelModerators.OnlyOwnChannels"]);
        var reason = await policy.ReasonAsync(user, selection.Reason, ReviewPolicy.OnBoard(Audience.Members), cancel);
        selection = selection with { Reason = reason };
        var (plan, ids) = (new ModerationPlan(editing, readers, writer), selection.Ids.Distinct().ToList());
        var refusal = Refusal.OfFields(
            ("ids", ids.Count == 0 || ids.Count > selection.MaxIds ? T["Selection.Size", selection.MaxIds] : null),
            (
                "action",
                SelectionAction.All.Contains(selection.Action) ? null : T["Selection.NoAction", string.Join(", ", SelectionAction.All)]
            ),
            ("channel", selection is { Action: SelectionAction.Move, Channel: null } ? T["Selection.NoChannel"] : null),
            ("reason", PostRules.Reason(selection.Reason))
        )
            ?? await (
                selection.Action switch
                {
                    SelectionAction.RemoveAuthors => PlanRemovalsAsync(plan, user, ids, cancel),
                    SelectionAction.Close => PlanClosingAsync(plan, user, ids, cancel),
                    SelectionAction.Approve when selection.IsWave => PlanWaveApprovalAsync(plan, user, ids, selection, cancel),
                    SelectionAction.Approve or SelectionAction.Reject => PlanReviewsAsync(plan, user, ids, selection, cancel),
                    SelectionAction.Delete or SelectionAction.Restore => PlanPostsAsync(plan, user, ids, selection, cancel),
                    _ => PlanTopicsAsync(plan, user, ids, selection, cancel),
                }
            );
        return refusal ?? await plan.SaveAsync(user, selection.Reason, selection.AllowMoreReaders);
    }

    private async Task<Refusal?> PlanTopicsAsync(
        ModerationPlan plan,
        ClaimsPrincipal user,
        List<Guid> ids,
        Selection selection,
        CancellationToken cancel
    )
    {
        var found = (await topics.FindAsync(ids, user, cancel)).FindAll(topic => TopicEditing.MayChange(topic, user));
        var wanted = selection.Action switch
        {
            SelectionAction.Hide or SelectionAction.Show => new(null, Hidden: selection.Action == SelectionAction.Hide),
            SelectionAction.Lock or SelectionAction.Unlock => new(null, Locked: selection.Action == SelectionAction.Lock),
            SelectionAction.Pin or SelectionAction.Unpin => new(null, Pinned: selection.Action == SelectionAction.Pin),
            _ => new TopicChanges(null, Channel: selection.Channel),
        };
        foreach (var topic in found)
            await plan.ChangeAsync(user, topic, wanted, cancel);
        return Missing(ids, found.Select(topic => topic.Id));
    }

    /// <summary>A deletion also closes the reports of its post.</summary>
    private async Task<Refusal?> PlanPostsAsync(
        ModerationPlan plan,
        ClaimsPrincipal user,
        List<Guid> ids,
        Selection selection,
        CancellationToken cancel
    )
    {
        var (found, deletes) = (await ModeratedAsync(ids, user, cancel), selection.Action == SelectionAction.Delete);
        foreach (var post in found.Values)
            plan.TrySetDeleted(post, deletes, user, selection.Reason);
        foreach (var post in found.Values.Where(post => deletes && PostPermissions.MayWithdraw(post, user)))
            plan.Changes.AddRange(await withdrawals.PlanAsync(post.Id, post.State.Deleted!.Id));
        if (deletes)
            plan.Close(await reports.OpenAmongAsync(found.Keys, user, cancel));
        return Missing(ids, found.Keys);
    }

    private async Task<Refusal?> PlanReviewsAsync(
        ModerationPlan plan,
        ClaimsPrincipal user,
        List<Guid> ids,
        Selection selection,
        CancellationToken cancel
    )
    {
        var plans = await review.PlanAsync(ids, selection.Action == SelectionAction.Approve, user, selection.Reason, cancel);
        foreach (var (id, (refusal, rows)) in ids.Zip(plans))
        {
            if (refusal is not null)
                return refusal.Status == StatusCodes.Status404NotFound ? Refusal.Invalid("ids", T["Selection.NotHeld", id]) : refusal;
            if (rows is not null)
                plan.Rows.Add(rows);
        }
        return null;
    }

    /// <summary>A wave shows the reports of its posts, so its approval closes them. Its public posts need nothing else.</summary>
    private async Task<Refusal?> PlanWaveApprovalAsync(
        ModerationPlan plan,
        ClaimsPrincipal user,
        List<Guid> ids,
        Selection selection,
        CancellationToken cancel
    )
    {
        var found = (await ModeratedAsync(ids, user, cancel)).Values;
        // The approval of a post that its reports have held closes them itself.
        List<Guid> others = [.. found.Where(post => post.Approval?.Value != Approval.OfReports).Select(post => post.Id)];
        plan.Close(await reports.OpenAmongAsync(others, user, cancel));
        return await PlanReviewsAsync(plan, user, [.. found.Where(post => post.IsHeld).Select(post => post.Id)], selection, cancel);
    }

    private async Task<Refusal?> PlanClosingAsync(ModerationPlan plan, ClaimsPrincipal user, List<Guid> ids, CancellationToken cancel)
    {
        List<Guid> found = [.. (await ModeratedAsync(ids, user, cancel)).Keys, .. await reports.ExistingAsync(ids, user, cancel)];
        plan.Close(await reports.OpenAmongAsync(found, user, cancel));
        return Missing(ids, found);
    }

    private async Task<Refusal?> PlanRemovalsAsync(ModerationPlan plan, ClaimsPrincipal user, List<Guid> ids, CancellationToken cancel)
    {
        List<(Guid Id, Guid Author)> found =
        [
            .. (await topics.FindAsync(ids, user, cancel)).Select(topic => (topic.Id, topic.AuthorId)),
            .. (await posts.Uncounted.FindAsync(ids, user, cancel)).Values.Select(post => (post.Id, post.AuthorId)),
        ];
        // The last editor of a shared post can have added the spam, or taken it out.
        var openings = await database.ReadAsync(c => FirstPost.Of(c, ids), cancel);
        foreach (var post in (await posts.Uncounted.FindAsync([.. ids.Union(openings)], user, cancel)).Values)
            if (post.Contribution is { } edit)
                return Refusal.Invalid("ids", T["Selection.SharedPost", edit.By, post.Author]);
        var authors = await accounts.WithMergedAsync(found.Select(f => f.Author), cancel);
        var now = time.GetUtcNow();
        foreach (var author in authors)
        {
            if (await writer.WhyNotBanAsync(user, author, cancel) is { } why)
                return Refusal.Invalid("ids", why);
            plan.Changes.AddRange(DecisionWriter.RemoveAll(author, now + DecisionWriter.LongestBan, now));
        }
        return Missing(ids, found.Join(authors, f => f.Author, a => a.Id, (f, _) => f.Id));
    }

    private async Task<Dictionary<Guid, PostView>> ModeratedAsync(List<Guid> ids, Viewer viewer, CancellationToken cancel) =>
        (await posts.Uncounted.FindAsync(ids, viewer, cancel)).Where(post => viewer.May(Right.OverruleDeletion, post.Value)).ToDictionary();

    private static Refusal? Missing(List<Guid> ids, IEnumerable<Guid> found) =>
        ids.Except(found).ToList() is [var first, ..] ? Refusal.Invalid("ids", T["Selection.NotFound", first]) : null;
}
