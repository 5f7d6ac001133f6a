using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>Splits and merges: the posts are moved back. Replies that were written at their new place stay there.</summary>
internal sealed class MoveUndoing(
    PostReader posts,
    TopicReader topics,
    PostMoving moving,
    MoreReaders readers,
    Withdrawals withdrawals,
    LatestRows rows
) : IUndoRule
{
    private static readonly RowOrder[] WithWords = [new(CoreTables.Poll), new(CoreTables.TopicEvent), new(CoreTables.EventVariant)];

    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var entries = scope.Entries.Where(IsOfMove).ToLookup(entry => entry.Subject);
        if (entries.Count == 0)
            return [];
        var moved = await scope.Database.ReadAsync(c => PostRevisions.MovedBy(c, scope.Covers("r")), cancel);
        var paths = await PostPaths.ReadAsync(posts, moved, scope.User, cancel);
        // A post that was moved several times returns to its first place.
        var first = moved.Where(paths.ContainsKey).Select(id => paths[id]).DistinctBy(path => path[^1].Id).ToLookup(path => path[0].Topic);
        var withdrawn = new HashSet<Guid>();
        foreach (var post in first.SelectMany(same => same, (_, path) => path[^1]))
            if (post.State.Deleted is { } deletion && await withdrawals.ExistsAsync(post.Id, deletion.Id, cancel))
                withdrawn.Add(post.Id);
        var steps = new List<UndoStep>();
        foreach (var ofTopic in entries)
        {
            var target = $"{ofTopic.Key} {string.Join(' ', first[ofTopic.Key].Select(path => path[0].Id))}";
            var outcomes = first[ofTopic.Key].GroupBy(path => OutcomeOf(scope, path, withdrawn)).ToList();
            steps.AddRange(
                outcomes.Select(same => new UndoStep(same.Key.State, target, [.. ofTopic])
                {
                    LaterBy = same.Key.By,
                    Note = T["Rewind.Posts", same.Count()],
                    Plan = work => PlanAsync(work, ofTopic.Key, same),
                })
            );
            if (outcomes.Count == 0)
                steps.Add(UndoStep.OfRecords([.. ofTopic]));
        }
        return steps;
    }

    private static bool IsOfMove(Decision entry) =>
        entry.Kind?.Undo == Undo.Move || (entry.Property == DecisionProperty.Hidden && IdMarks.IsDerived(entry.Id));

    /// <summary>A post that the person has deleted is restored in an earlier stage, unless its author has deleted it.</summary>
    private static (UndoState State, Guid? By) OutcomeOf(UndoScope scope, List<PostView> path, HashSet<Guid> withdrawn)
    {
        if (path[^1].Topic == path[0].Topic)
            return (UndoState.Unchanged, null);
        var ends = path.Select(post => post.State.Deleted).OfType<Revision>();
        var later = ends.LastOrDefault(r => !scope.ValueOf(r.Id, r.ById, "").IsRewound);
        if (path[^1].IsErased)
            return (UndoState.Impossible, null);
        if (scope.StaysDeleted(path[^1]) || withdrawn.Contains(path[^1].Id))
            return (UndoState.Replaced, path[^1].AuthorId);
        return later is null ? (UndoState.Possible, null) : (UndoState.Replaced, later.ById);
    }

    /// <summary>The post has got an edit, a poll, an event or a reason for its rejection since it left its first place.</summary>
    /// <param name="now">The last post of the path, as earlier stages have left it.</param>
    private async Task<bool> HasNewWordsAsync(List<PostView> path, PostView now)
    {
        foreach (var order in WithWords)
        {
            var latest = await rows.ReadAsync<Attached>(order, new { post = now.Id }, CancellationToken.None);
            if (latest.Exists(row => RowOrder.IsAfter(row.Id, path[0].State.Deleted!.Id)))
                return true;
        }
        return path.Skip(1).Append(now).Any(post => post.State.Edit is not null)
            || (now.Approval is { IsRejected: true, Reason.Length: > 0 } review && review.Reason != path[0].Approval?.Reason);
    }

    private async Task PlanAsync(UndoWork work, Guid source, IEnumerable<List<PostView>> paths)
    {
        work.Stage = UndoStage.Moves;
        var to = await topics.FindAsync(source, work.User, CancellationToken.None);
        foreach (var there in paths.GroupBy(path => path[^1].Topic))
        {
            if (to is not null && await topics.FindAsync(there.Key, work.User, CancellationToken.None) is { } place)
            {
                work.Plan.Ask(await readers.OfTopicAsync(work.User, place, to.Channel, to.Audience, shows: false, CancellationToken.None));
                if (place is { IsHidden: true, IsMerged: false } or { IsHeld: true })
                    work.AddsRights(T["MoveHasMoreReaders"]);
            }
            foreach (var some in there.Chunk(PostMoving.MaxPosts))
                work.Calls.Add(() => ReturnAsync(work, there.Key, some, source));
        }
    }

    /// <summary>Held posts with new words take an ordinary move afterwards, so that its refusal does not keep the others public.</summary>
    private async Task<Outcome> ReturnAsync(UndoWork work, Guid from, List<PostView>[] paths, Guid to)
    {
        var (returning, held) = (new List<Guid>(), new List<Guid>());
        string? whyOneStays = null;
        foreach (var some in paths.Chunk(UndoScope.ReadAtOnce))
        {
            var ids = some.Select(path => path[^1].Id).ToArray();
            var found = await posts.FindAsync(ids, work.User, CancellationToken.None);
            foreach (var path in some)
                if (found.TryGetValue(path[^1].Id, out var now) && PostMoving.CanMove(now))
                    (now.IsHeld && await HasNewWordsAsync(path, now) ? held : returning).Add(now.Id);
                else
                    whyOneStays = now is { IsRemoved: true } ? T["PostRemoved"] : T["PostDeleted"];
        }
        Outcome outcome = WriteResult.Unchanged;
        foreach (var chosen in new[] { returning, held })
            if (chosen.Count > 0 && outcome.Refusal is null)
                outcome = await MoveAsync(work, from, chosen, to, isReturn: chosen == returning);
        return outcome.Refusal is null && whyOneStays is not null ? Refusal.Conflict(whyOneStays) : outcome;
    }

    /// <summary>It reads the topic again, because earlier stages can have changed it.</summary>
    private async Task<Outcome> MoveAsync(UndoWork work, Guid from, List<Guid> chosen, Guid to, bool isReturn)
    {
        if (await topics.FindAsync(from, work.User, CancellationToken.None) is not { } topic)
            return Refusal.NotFound(T["TopicNotFound"]);
        var target = new MoveTarget(to, AllowMoreReaders: work.IsAllowed) { IsReturn = isReturn, IsUndo = true };
        var moved = await moving.MoveAsync(work.User, topic, chosen, target, work.Reason, CancellationToken.None);
        return moved.Refusal is { } refusal ? refusal : moved.Write;
    }

    private sealed record Attached(Guid Id);
}
