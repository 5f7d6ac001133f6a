using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Publishing;

/// <summary>A post that is held for review.</summary>
/// <param name="Subject">The id to decide on: the post, or the topic if it is the first post.</param>
/// <param name="Value">The reason, as in <see cref="Approval"/>.</param>
/// <param name="Title">The title of the topic; empty if it has not arrived on this node.</param>
public sealed record HeldPost(Guid Subject, string Value, PostView Post, string Title)
{
    public bool OpensTopic => Subject == Post.Topic;

    /// <summary>The listed word in the post; null if it is held for another reason.</summary>
    public string? Word => Approval.WordOf(Value);

    /// <summary>Why it is held; empty for moderators of channels, who must not learn the word list or people's standing.</summary>
    public string Why =>
        (Word, Value) switch
        {
            ({ } word, _) => T["HeldForWord", word],
            (_, Approval.Waiting) => "",
            (_, Approval.Disputed) => "", // the post says it
            (_, Approval.OfRepeatedText) => T["Spam.ForRepeatedText"],
            (_, Approval.OfRepeatedLink) => T["Spam.ForRepeatedLink"],
            (_, Approval.OfReports) => T["Spam.ForReports"],
            (_, Approval.OfNetwork) => T["Spam.ForNetwork"],
            (_, Approval.OfChecker) => T["Spam.ForChecker"],
            (_, Approval.OfNoCheck) => T["Spam.ForNoCheck"],
            _ => T["HeldForNewMember"],
        };
}

/// <summary>The posts that are held for review, and the decisions on them.</summary>
public sealed class PostReview(
    BoardDatabase database,
    ModerationBacklog backlog,
    DecisionReader decisions,
    PostReader posts,
    TopicReader topics,
    RecipientFinder recipientFinder,
    PostMoving moving,
    Reports reports,
    ReviewPolicy policy,
    TopicRestrictions restrictions,
    WriteBatcher writes,
    TimeProvider time
)
{
    /// <summary>For so long after the place of a rejected post was approved, another approval counts as a second click. 1 minute.</summary>
    private static readonly TimeSpan SecondClick = TimeSpan.FromMinutes(1);

    /// <summary>The held posts, oldest first, at most <see cref="ModerationCount.MaxCounted"/>.</summary>
    /// <param name="except">Posts that are left out.</param>
    public async Task<List<HeldPost>> ListAsync(ClaimsPrincipal moderator, CancellationToken cancel, IReadOnlyList<Guid>? except = null)
    {
        var viewer = Viewer.Of(moderator);
        var queue = await backlog.CurrentAsync(viewer, cancel) with { Skipped = except ?? [] };
        var waiting = await database.ReadAsync(
            c =>
                queue
                    .ReadHeld(c)
                    .Select(w =>
                        (
                            Subject: Ids.Of(w.Subject),
                            Value: viewer.May(Right.ReadWholeQueue) ? w.Value : Approval.Waiting,
                            Post: Ids.Of(w.Post)
                        )
                    )
                    .ToList(),
            cancel
        );
        var written = await posts.FindAsync([.. waiting.Select(w => w.Post)], moderator, cancel);
        var titles = (await topics.FindAsync([.. written.Values.Select(p => p.Topic).Distinct()], moderator, cancel)).ToDictionary(
            t => t.Id,
            t => t.Title
        );
        return
        [
            .. waiting
                .Where(w => written.ContainsKey(w.Post))
                .Select(w => new HeldPost(w.Subject, w.Value, written[w.Post], titles.GetValueOrDefault(written[w.Post].Topic, ""))),
        ];
    }

    /// <summary>
    /// Approves or rejects a post, or changes an earlier decision. Mentions are saved only with the approval, so that they are new for the
    /// mentioned people. For a new topic, its first post gets an approval row too, because live updates look for rows about posts.
    /// </summary>
    /// <param name="id">The id of the post, or of the topic if it is the first post.</param>
    /// <param name="overrules">The user knows that the post is rejected.</param>
    public async Task<Outcome> DecideAsync(
        Guid id,
        bool approve,
        ClaimsPrincipal by,
        string? reason,
        CancellationToken cancel,
        bool overrules = false
    )
    {
        if (Refusal.OfFields(("reason", PostRules.Reason(reason))) is { } invalid)
            return invalid;
        if (!by.MaySomewhere(Right.Review))
            return Refusal.Forbidden(T["Selection.OnlyModerators"]);
        reason = await policy.ReasonAsync(by, reason, ReviewPolicy.OnBoard(Audience.Members), cancel);
        return await PlanAsync(id, approve, by, reason, cancel, overrules) switch
        {
            ({ } refusal, _) => refusal,
            (_, null) => await writes.WriteAsync(Write.Nothing),
            (_, { } rows) => new Outcome(await writes.WriteAsync(new(rows)), null)
            {
                Decided = [(DecisionProperty.Review, approve ? Approval.Approved : Approval.Rejected)],
            },
        };
    }

    /// <summary>As <see cref="DecideAsync"/>, but the caller checks the user, and saves the rows.</summary>
    /// <returns>The refusal is 404 if no post with this id was held on this node. Rows is null if nothing changes.</returns>
    internal async Task<(Refusal? Refusal, Func<Func<Guid>, IReadOnlyList<NewRow>>? Rows)> PlanAsync(
        Guid id,
        bool approve,
        ClaimsPrincipal by,
        string? reason,
        CancellationToken cancel,
        bool overrules = false
    )
    {
        var opening = await database.ReadAsync(c => FirstPost.Of(c, id), cancel) ?? await moving.FollowAsync(by, id, cancel);
        if (await posts.Uncounted.FindAsync(opening, by, cancel) is not { } post || !by.May(Right.Review, post))
            return (Refusal.NotFound(T["NoHeldPost"]), null);
        var author = Identity.AccountOf(by)!.Value;
        if (post.Approval is { IsDisputed: true } && id != post.Topic)
        {
            // Its author and the moderators of its channel could read a rejected post.
            if (!approve)
                return (Refusal.Invalid("", T["HeldNotRejectable"]), null);
            var family = (await database.ReadAsync(c => PostFamilies.Of(c, [post.Id]), cancel))[post.Id];
            return (null, next => family.EndOfDispute(next, author, reason ?? ""));
        }
        var (subject, before) = await database.ReadAsync(c => Find(c, id, post), cancel);
        if (before is null or { Value: Approval.Disputed } || new Approval(before.Id, before.Value, "").IsForModerators)
            return (Refusal.NotFound(T["NoHeldPost"]), null);
        var value = approve ? Approval.Approved : Approval.Rejected;
        var isSecondClick =
            before.Value == Approval.Rejected
            && before.ById == author
            && ReviewHistory.EndsDispute(before)
            && time.GetUtcNow() - before.At < SecondClick;
        if (before.Value == value || (isSecondClick && !overrules))
            return (null, null);
        var limit = await restrictions.OfAsync(subject, DecisionProperty.Review, value, cancel);
        var to = approve ? await recipientFinder.OfPostAsync(post.Topic, post.AuthorId, post.Body, post.RepliesTo?.Post, cancel) : null;
        // It was public before, so its approval tells nobody again.
        var wasReported = (await decisions.HistoryAsync(subject, DecisionProperty.Review, cancel)).Exists(d =>
            d.Value == Approval.OfReports
        );
        var closing = wasReported ? await reports.PlanClosingAsync(post.Id, by) : null;
        return (null, next =>
        {
            var decision = New(subject);
            List<NewRow> rows =
            [
                decision,
                .. limit.Rows(next, decision),
                .. NewMention.Of(next, decision, post.AuthorId, post.Id, post.Topic),
                .. closing?.Invoke(next) ?? [],
            ];
            if (approve && subject != post.Id && !wasReported)
                rows.Add(New(post.Id));
            if (to is not null && !wasReported)
                rows.AddRange(to.Rows(next, post.State.Edit?.Id ?? post.Id, post.Id, post.Topic));
            return rows;

            NewDecision New(Guid of) => new(limit.IdOf(next()), of, DecisionProperty.Review, value, author, reason ?? "");
        });
    }

    /// <summary>The id to decide on, and the latest decision.</summary>
    /// <param name="id">That of the request.</param>
    private (Guid Subject, Decision? Before) Find(DbConnection connection, Guid id, PostView post)
    {
        var ofTopic = decisions.Of(connection, post.Topic)[DecisionProperty.Review];
        if (id == post.Topic || (ofTopic is not null && post.State.Move is null && FirstPost.Of(connection, post.Topic) == post.Id))
            return (post.Topic, ofTopic);
        var own = decisions.Of(connection, post.Id)[DecisionProperty.Review];
        return (post.Id, post.State.ReviewInPlaceOf(own?.Value) ?? own);
    }
}
