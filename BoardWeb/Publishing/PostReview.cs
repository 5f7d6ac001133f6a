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
        return (await PlanAsync([id], approve, by, reason, cancel, overrules))[0] switch
        {
            ({ } refusal, _) => refusal,
            (_, null) => await writes.WriteAsync(Write.Nothing),
            (_, { } rows) => new Outcome(await writes.WriteAsync(new(rows)), null)
            {
                Decided = [(DecisionProperty.Review, approve ? Approval.Approved : Approval.Rejected)],
            },
        };
    }

    /// <summary>As <see cref="DecideAsync"/> for several ids, which share their queries. The caller checks the user, and saves the
    /// rows.</summary>
    /// <returns>One plan for each id. Its refusal is 404 if no post with this id was held on this node. Rows is null if nothing
    /// changes.</returns>
    internal async Task<List<(Refusal? Refusal, Func<Func<Guid>, IReadOnlyList<NewRow>>? Rows)>> PlanAsync(
        List<Guid> ids,
        bool approve,
        ClaimsPrincipal by,
        string? reason,
        CancellationToken cancel,
        bool overrules = false
    )
    {
        var found = await PostsAsync(ids, by, cancel);
        var reviews = await database.ReadAsync(c => ReviewsOf(c, found.Values), cancel);
        List<(Refusal?, Func<Func<Guid>, IReadOnlyList<NewRow>>?)> plans = [];
        foreach (var id in ids)
            if (found.TryGetValue(id, out var post) && by.May(Right.Review, post))
                plans.Add(await PlanOneAsync(id, post, reviews, approve, by, reason, overrules, cancel));
            else
                plans.Add((Refusal.NotFound(T["NoHeldPost"]), null));
        return plans;
    }

    /// <summary>The posts that these ids stand for: the first one of a topic, and a moved one in its new place.</summary>
    private async Task<Dictionary<Guid, PostView>> PostsAsync(List<Guid> ids, ClaimsPrincipal by, CancellationToken cancel)
    {
        var openings = await database.ReadAsync(c => FirstPost.Of(c, ids), cancel);
        var read = await posts.Uncounted.FindCurrentAsync([.. ids.Union(openings)], by, cancel);
        var places = await topics.FindAsync([.. read.Values.Select(post => post.Topic).Distinct()], by, cancel);
        var unmerged = places.Where(topic => !topic.IsMergedByEarlierRelease).Select(topic => topic.Id).ToHashSet();
        var found = read.Values.Where(post => openings.Contains(post.Id)).ToDictionary(post => post.Topic);
        foreach (var id in ids.Except(found.Keys).ToList())
            if (read.TryGetValue(id, out var post) && !post.IsDeleted && unmerged.Contains(post.Topic))
                found[id] = post;
            else if (await FollowAsync(id, by, cancel) is { } followed)
                found[id] = followed;
        return found;
    }

    /// <summary>The slow way for one id, which also finds moved posts and the originals of duplicates.</summary>
    private async Task<PostView?> FollowAsync(Guid id, ClaimsPrincipal by, CancellationToken cancel)
    {
        var post = await database.ReadAsync(c => FirstPost.Of(c, id), cancel) ?? await moving.FollowAsync(by, id, cancel);
        return await posts.Uncounted.FindAsync(post, by, cancel);
    }

    private Reviews ReviewsOf(DbConnection connection, IReadOnlyCollection<PostView> held)
    {
        List<Guid> places = [.. held.Select(post => post.Topic).Distinct()];
        List<Guid> subjects = [.. places.Union(held.Select(post => post.Id))];
        var history = subjects.Count == 0 ? [] : decisions.History(connection, subjects, DecisionProperty.Review);
        return new(history.ToLookup(decision => decision.Subject), FirstPost.Of(connection, places));
    }

    /// <param name="id">That of the request.</param>
    private async Task<(Refusal? Refusal, Func<Func<Guid>, IReadOnlyList<NewRow>>? Rows)> PlanOneAsync(
        Guid id,
        PostView post,
        Reviews reviews,
        bool approve,
        ClaimsPrincipal by,
        string? reason,
        bool overrules,
        CancellationToken cancel
    )
    {
        var author = Identity.AccountOf(by)!.Value;
        if (post.Approval is { IsDisputed: true } && id != post.Topic)
        {
            // Its author and the moderators of its channel could read a rejected post.
            if (!approve)
                return (Refusal.Invalid("", T["HeldNotRejectable"]), null);
            var family = (await database.ReadAsync(c => PostFamilies.Of(c, [post.Id]), cancel))[post.Id];
            return (null, next => family.EndOfDispute(next, author, reason ?? ""));
        }
        var (subject, before) = reviews.Find(id, post);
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
        var wasReported = reviews.History[subject].Any(d => d.Value == Approval.OfReports);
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

    /// <param name="History">The reviews of some posts and of their topics by subject, oldest first.</param>
    /// <param name="Openings">The first posts of these topics.</param>
    private sealed record Reviews(ILookup<Guid, Decision> History, HashSet<Guid> Openings)
    {
        /// <summary>The id to decide on, and the latest decision.</summary>
        /// <param name="id">That of the request.</param>
        public (Guid Subject, Decision? Before) Find(Guid id, PostView post)
        {
            var ofTopic = History[post.Topic].LastOrDefault();
            if (id == post.Topic || (ofTopic is not null && post.State.Move is null && Openings.Contains(post.Id)))
                return (post.Topic, ofTopic);
            var own = History[post.Id].LastOrDefault();
            return (post.Id, post.State.ReviewInPlaceOf(own?.Value) ?? own);
        }
    }
}
