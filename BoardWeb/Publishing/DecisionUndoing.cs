using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Publishing;

/// <summary>Undoes entries of the moderation log with new ones. An entry that a later one has replaced is left out, so undoing never
/// overrules what somebody decided afterwards.</summary>
public sealed class DecisionUndoing(
    BoardDatabase database,
    DecisionReader decisions,
    TopicReader topics,
    PostReader posts,
    TopicEditing editing,
    MoreReaders readers,
    AccountReader accounts,
    DecisionWriter writer
)
{
    /// <summary>The maximum number of entries: four for each thing of a full selection. Their ids fit into one request.</summary>
    public const int MaxDecisions = 4 * Selections.MaxIds;

    /// <summary>The ids of one transaction lie within this time. 10 s.</summary>
    private static readonly TimeSpan OneWrite = TimeSpan.FromSeconds(10);

    public static bool CanUndo(Decision decision) => decision.Kind?.IsUndoneInLog(ReviewHistory.ChoiceIn(decision)) == true;

    /// <summary>The entries of the log that the user has written in one transaction.</summary>
    /// <param name="first">The lowest id of the transaction.</param>
    /// <param name="last">Its highest id.</param>
    public async Task<List<Guid>> WrittenAsync(ClaimsPrincipal user, Guid first, Guid last, CancellationToken cancel) =>
        first > last || last > ValidId.Last || Uuid7.TimeOf(last) - Uuid7.TimeOf(first) > OneWrite
            ? []
            : await decisions.WrittenByAsync(Identity.AccountOf(user)!.Value, first, last, cancel);

    /// <inheritdoc cref="WrittenAsync(ClaimsPrincipal, Guid, Guid, CancellationToken)"/>
    public async Task<List<Guid>> WrittenAsync(ClaimsPrincipal user, WriteResult write, CancellationToken cancel) =>
        write.Ids.Count == 0 ? [] : await WrittenAsync(user, write.Ids.Min(), write.Ids.Max(), cancel);

    public async Task<Outcome> UndoAsync(
        ClaimsPrincipal user,
        IReadOnlyCollection<Guid> entries,
        string? reason,
        bool allowMoreReaders,
        CancellationToken cancel
    )
    {
        if (!user.May(Right.Undo))
            return Refusal.Forbidden(T["Selection.OnlyModerators"]);
        var size = entries.Count is 0 or > MaxDecisions ? T["Selection.Size", MaxDecisions] : null;
        if (Refusal.OfFields(("decisions", size), ("reason", PostRules.Reason(reason))) is { } bad)
            return bad;
        var (found, current) = await database.ReadAsync(c => Read(c, entries), cancel);
        if (entries.Except(found).ToList() is [var missing, ..])
            return Refusal.Invalid("decisions", T["Selection.NotFound", missing]);
        if ((await FinalAmongAsync(current.Select(c => c.Decision), cancel)).Count > 0)
            return Refusal.Conflict(T["ReportStaysClosed"]);
        using var undoing = ActorScope.Undo();
        var plan = new ModerationPlan(editing, readers, writer);
        return await PlanAsync(plan, user, current, reason, cancel) ?? await plan.SaveAsync(user, reason, allowMoreReaders);
    }

    /// <inheritdoc cref="ReportedConversations.FinalAmong"/>
    internal Task<HashSet<Guid>> FinalAmongAsync(IEnumerable<Decision> entries, CancellationToken cancel) =>
        database.ReadAsync(c => ReportedConversations.FinalAmong(c, entries), cancel);

    /// <summary>Adds the opposites of decisions to a plan; a refusal if the user cannot undo one of them.</summary>
    /// <param name="current">Decisions that nothing has replaced, with the value before each; null if there was none.</param>
    internal async Task<Refusal?> PlanAsync(
        ModerationPlan plan,
        ClaimsPrincipal user,
        List<(Decision Decision, string? Before)> current,
        string? reason,
        CancellationToken cancel
    )
    {
        List<Guid> subjects = [.. current.Select(c => c.Decision.Subject).Distinct()];
        var ofTopics = (await topics.FindAsync(subjects, user, cancel)).ToDictionary(topic => topic.Id);
        var ofPosts = await posts.Uncounted.FindAsync(subjects, user, cancel);
        var people = (await accounts.FindAsync(subjects, cancel)).ToDictionary(account => account.Id);
        foreach (var (decision, before) in current)
        {
            var (subject, property) = (decision.Subject, decision.Property);
            if (people.TryGetValue(subject, out var account))
            {
                if (!user.May(Right.Ban, account))
                    return Refusal.Forbidden(T["MayNotBan", account.Name]);
                plan.Changes.Add(new(subject, property, property == Removal.Property ? "" : before ?? ""));
            }
            else if (decision.Kind?.Undo == Undo.Plain)
                plan.Changes.Add(
                    new Reversal(subject, property, before, decision.Value, null) { Entries = [decision] }
                        .OrInitially()
                        .ToChange()
                );
            else if (property == DecisionProperty.Handled)
                plan.Changes.Add(new(subject, property, decision.Value.Length == 0 ? DecisionProperty.Yes : ""));
            else if (property == DecisionProperty.Review && before is not null && TopicOf(subject) is { } place)
            {
                plan.Changes.Add(new(subject, property, before));
                var whole = decision.Value == Approval.Rejected && place == subject ? ofTopics[subject] : null;
                if (before == Approval.Approved || decision.Value == Approval.Rejected)
                    plan.Ask(await readers.OfReturningAsync(place, [decision.Id], cancel, whole));
            }
            else if (property == DecisionProperty.Post && ofPosts.TryGetValue(subject, out var post))
            {
                // A later deletion by its author replaces the entry, although it is not in the log.
                if (!post.IsDeletedByAuthor || !RowOrder.IsAfter(post.State.Deleted!.Id, decision.Id))
                    plan.TrySetDeleted(post, decision.Value == RevisionKind.Restore, user, reason);
            }
            else if (await FindAsync(subject) is { } topic && topic.Id == subject && TopicEditing.MayChange(topic, user))
                await plan.ChangeAsync(user, topic, await OppositeAsync(decision, before, cancel), cancel);
        }
        return null;

        // A topic whose posts are all held is in no list.
        async Task<TopicView?> FindAsync(Guid id) => ofTopics.GetValueOrDefault(id) ?? await topics.FindAsync(id, user, cancel);

        Guid? TopicOf(Guid subject) => ofTopics.ContainsKey(subject) ? subject : ofPosts.GetValueOrDefault(subject)?.Topic;
    }

    /// <returns>The entries that exist. And those that can be undone, with the value before each; null if there was none.</returns>
    private (List<Guid> Found, List<(Decision Decision, string? Before)> Current) Read(
        DbConnection connection,
        IReadOnlyCollection<Guid> entries
    )
    {
        var found = decisions.Find(connection, entries);
        var possible = found.Values.Where(CanUndo).ToList();
        var all =
            possible.Count == 0
                ? []
                : decisions.History(
                    connection,
                    possible.Select(d => d.Subject),
                    [.. possible.Select(d => d.Property).Distinct(), PostKinds.Withdrawn]
                );
        var current = all.GroupBy(d => (d.Subject, d.Property == PostKinds.Withdrawn ? DecisionProperty.Post : d.Property))
            .Select(history => (Decision: history.Last(), Before: history.SkipLast(1).LastOrDefault()?.Value))
            .Where(latest => found.ContainsKey(latest.Decision.Id) && CanUndo(latest.Decision));
        return ([.. found.Keys], [.. current]);
    }

    private async Task<TopicChanges> OppositeAsync(Decision decision, string? before, CancellationToken cancel)
    {
        var was = decision.Value != DecisionProperty.Yes;
        return decision.Property switch
        {
            DecisionProperty.Hidden => new(null, Hidden: was),
            DecisionProperty.Locked => new(null, Locked: was),
            DecisionProperty.Pinned => new(null, Pinned: was),
            DecisionProperty.Channel => new(
                null,
                Channel: DecisionProperty.ChannelOf(
                    before,
                    (await topics.OriginalsAsync([decision.Subject], cancel))[decision.Subject].Channel
                )
            ),
            _ => new(null),
        };
    }
}
