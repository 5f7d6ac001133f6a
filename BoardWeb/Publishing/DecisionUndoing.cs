using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Publishing;

/// <summary>Undoes entries of the moderation log with new ones. An entry that a later one has replaced is left out, so undoing never
/// overrules what somebody decided afterwards.</summary>
public sealed class DecisionUndoing(
    BoardDatabase database,
    DecisionReader decisions,
    TopicReader topics,
    PostReader posts,
    TopicEditing editing,
    AccountReader accounts,
    DecisionWriter writer
)
{
    /// <summary>The maximum number of entries: four for each thing of a full selection. Their ids fit into one request.</summary>
    public const int MaxDecisions = 4 * Selections.MaxIds;

    /// <summary>The ids of one transaction lie within this time. 10 s.</summary>
    private static readonly TimeSpan OneWrite = TimeSpan.FromSeconds(10);

    public static bool CanUndo(Decision decision) =>
        (decision.Property, decision.Value)
            is
                (DecisionProperty.Hidden or DecisionProperty.Locked or DecisionProperty.Pinned or DecisionProperty.Channel, _)
                or
                (DecisionProperty.Post, RevisionKind.Delete or RevisionKind.Restore)
                or
                (DecisionProperty.Review, Approval.Approved or Approval.Rejected)
                or
                (DecisionProperty.Handled, _)
                or
                (DecisionProperty.Banned or Removal.Property, not "");

    /// <summary>The entries of the log that the user has written in one transaction.</summary>
    /// <param name="first">The lowest id of the transaction.</param>
    /// <param name="last">Its highest id.</param>
    public async Task<List<Guid>> WrittenAsync(ClaimsPrincipal user, Guid first, Guid last, CancellationToken cancel)
    {
        const string Sql = "SELECT id FROM decision WHERE id BETWEEN @first AND @last AND author_id = @me ORDER BY id";
        if (first > last || last > Ids.Of(ValidId.Last) || Uuid7.TimeOf(last) - Uuid7.TimeOf(first) > OneWrite)
            return [];
        var range = new
        {
            first = Ids.Bytes(first),
            last = Ids.Bytes(last),
            me = Ids.Bytes(Identity.AccountOf(user)!.Value),
        };
        return [.. (await database.ReadAsync(c => c.Query<byte[]>(Sql, range), cancel)).Select(Ids.Of)];
    }

    /// <inheritdoc cref="WrittenAsync(ClaimsPrincipal, Guid, Guid, CancellationToken)"/>
    public async Task<List<Guid>> WrittenAsync(ClaimsPrincipal user, WriteResult write, CancellationToken cancel) =>
        write.Ids.Count == 0 ? [] : await WrittenAsync(user, write.Ids.Min(), write.Ids.Max(), cancel);

    /// <returns>One of the two. After a refusal, nothing has changed.</returns>
    public async Task<(WriteResult? Result, Refusal? Refusal)> UndoAsync(
        ClaimsPrincipal user,
        IReadOnlyCollection<Guid> entries,
        string? reason,
        CancellationToken cancel
    )
    {
        if (!Identity.MayModerate(user))
            return (null, new(StatusCodes.Status403Forbidden, T["Selection.OnlyModerators"]));
        var size = entries.Count is 0 or > MaxDecisions ? T["Selection.Size", MaxDecisions] : null;
        if (
            Refusal.OfFields(StatusCodes.Status422UnprocessableEntity, ("decisions", size), ("reason", PostRules.Reason(reason))) is { } bad
        )
            return (null, bad);
        var (found, current) = await database.ReadAsync(c => Read(c, entries), cancel);
        if (entries.Except(found).ToList() is [var missing, ..])
            return (null, new(StatusCodes.Status422UnprocessableEntity, [("decisions", T["Selection.NotFound", missing])]));
        List<Guid> subjects = [.. current.Select(c => c.Decision.Subject).Distinct()];
        var ofTopics = (await topics.FindAsync(subjects, user, cancel)).ToDictionary(topic => topic.Id);
        var ofPosts = await posts.FindAsync(subjects, user, cancel);
        var people = (await accounts.FindAsync(subjects, cancel)).ToDictionary(account => account.Id);
        var plan = new ModerationPlan();
        foreach (var (decision, before) in current)
        {
            var (subject, property) = (decision.Subject, decision.Property);
            if (people.TryGetValue(subject, out var account))
            {
                if (!DecisionWriter.MayBan(user, account))
                    return (null, new(StatusCodes.Status403Forbidden, T["MayNotBan", account.Name]));
                plan.Changes.Add(new(subject, property, property == Removal.Property ? "" : before ?? ""));
            }
            else if (property == DecisionProperty.Handled)
                plan.Changes.Add(new(subject, property, decision.Value.Length == 0 ? DecisionProperty.Yes : ""));
            else if (
                property == DecisionProperty.Review
                && before is not null
                && (ofTopics.ContainsKey(subject) || ofPosts.ContainsKey(subject))
            )
                plan.Changes.Add(new(subject, property, before));
            else if (property == DecisionProperty.Post && ofPosts.TryGetValue(subject, out var post))
                plan.SetDeleted(post, decision.Value == RevisionKind.Restore, user, reason);
            else if (ofTopics.TryGetValue(subject, out var topic) && TopicEditing.MayChange(topic, user))
                plan.Changes.AddRange(await editing.PlanAsync(topic, await OppositeAsync(decision, before, cancel), cancel));
        }
        return (await plan.SaveAsync(writer, user, reason), null);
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
                : decisions.History(connection, possible.Select(d => d.Subject), [.. possible.Select(d => d.Property).Distinct()]);
        var current = all.GroupBy(d => (d.Subject, d.Property))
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
            DecisionProperty.Channel when await topics.OpeningAsync(decision.Subject, cancel) is { } opening => new(
                null,
                Channel: DecisionProperty.ChannelOf(before, opening.Channel)
            ),
            _ => new(null),
        };
    }
}
