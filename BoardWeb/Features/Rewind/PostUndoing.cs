using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>Edits, deletions and hidden versions. The revisions say what happened, because those of an author are not in the log.</summary>
internal sealed class PostUndoing(PostReader posts, Posting posting, MoreReaders readers) : IUndoRule
{
    /// <summary>The number of posts in one query for their texts, and of one topic in one plan.</summary>
    private const int PostsAtOnce = 25;

    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var entries = scope.With(Undo.Post).ToLookup(entry => entry.Subject);
        var paths = await PostPaths.ReadAsync(posts, [.. entries.Select(of => of.Key)], scope.User, cancel);
        var (steps, changed) = (new List<UndoStep>(), new List<(PostView Post, Reversal Undo)>());
        foreach (var some in paths.Values.GroupBy(path => path[^1].Id).Chunk(PostsAtOnce))
        {
            List<Guid> ids = [.. some.SelectMany(same => same).SelectMany(path => path, (_, post) => post.Id).Distinct()];
            var (revisions, originals, choices) = await scope.Database.ReadAsync(
                c =>
                    (
                        PostRevisions.Every(c, ids),
                        PostRevisions.Originals(c, ids),
                        scope.Decisions.History(c, ids, DecisionProperty.Version, PostKinds.Withdrawn)
                    ),
                cancel
            );
            var parents = await scope.Database.ReadAsync(c => PostParents.OfTasks(c, revisions), cancel);
            foreach (var same in some)
            {
                var (post, family) = (same.First()[^1], same.SelectMany(path => path, (_, copy) => copy.Id).ToHashSet());
                List<Decision> own = [.. family.SelectMany(id => entries[id]).OrderBy(entry => entry.Id)];
                if (post.IsErased)
                {
                    steps.Add(UndoStep.Impossible(own, T["PostErasedForever"]));
                    continue;
                }
                var history = new History(
                    own,
                    revisions.FindAll(revision => family.Contains(revision.Post)),
                    choices.FindAll(choice => family.Contains(choice.Subject) && choice.Property == DecisionProperty.Version),
                    choices.FindAll(choice => family.Contains(choice.Subject) && choice.Property == PostKinds.Withdrawn)
                );
                Reversal?[] all = [OfText(scope, post, history, originals[own[0].Subject], parents), OfDeletion(scope, post, history)];
                foreach (var undo in all.Concat(OfVersions(scope, post, history)).OfType<Reversal>())
                {
                    // The log also has the own posts of a selection.
                    if (undo is { Property: RevisionKind.Delete, State: UndoState.Possible } && scope.StaysDeleted(post))
                        steps.Add(
                            new(UndoState.Impossible, undo.Target, undo.Entries) { Note = T["Rewind.Not.Own"], Latest = undo.Rows.Last }
                        );
                    else
                        changed.Add((post, undo));
                }
            }
        }
        // One question for each topic. The text of a post returns together with the post, so nobody reads the other one in between.
        foreach (var some in changed.GroupBy(c => c.Post.Topic).SelectMany(topic => topic.GroupBy(c => c.Post.Id).Chunk(PostsAtOnce)))
        {
            var all = some.SelectMany(ofPost => ofPost).ToList();
            Func<UndoWork, Task> plan = work => PlanAsync(work, all.FindAll(c => c.Undo.State == UndoState.Possible));
            steps.AddRange(all.Select(c => c.Undo.ToStep(plan)));
        }
        return steps;
    }

    private static Reversal? OfText(UndoScope scope, PostView post, History history, string original, Dictionary<Guid, Guid> parents)
    {
        var edits = history.Revisions.FindAll(revision => revision.Kind == RevisionKind.Edit);
        var entries = history.Entries.FindAll(entry => entry is { Property: DecisionProperty.Post, Value: RevisionKind.Edit });
        if (entries.Count == 0)
            return null;
        var first = PostTicks.Original(entries[0].Subject, Guid.Empty, original);
        var ticks = new PostTicks([first, .. edits], parents);
        // The ticks of others decide nothing about words. They are made again in the text that returns.
        var kept = edits.FindAll(edit => ticks.Contains(edit.Id) && !ValueOf(edit).IsRewound);
        var counted = edits.Except(kept).Where(edit => !IsErasedContribution(edit) || ValueOf(edit).IsRewound);
        if (Reversal.Of(first.Id, RevisionKind.Edit, counted.Select(ValueOf)) is not { } undo)
            return null;
        List<Revision> before = [first, .. edits.TakeWhile(edit => edit.Id != undo.Rows.First).Where(edit => !IsErasedContribution(edit))];
        var written = before.Last(edit => !ticks.Contains(edit.Id));
        var version = before.Last(edit => ticks.SourceOf(edit) == written);
        // The author does not want anybody to read that text again.
        var hidden = new HiddenVersions(history.Choices, post.AuthorId);
        var isWithdrawn = ticks.AllOf(version).Any(same => hidden.Contains(same.Id, byAuthor: true));
        return undo with
        {
            Earlier = ticks.Repeat(kept.Where(tick => version == first || RowOrder.IsAfter(tick.Id, version.Id)), version.Body ?? ""),
            Current = edits[^1].Body ?? "",
            Entries = entries,
            LaterBy = undo.LaterBy ?? (isWithdrawn ? post.AuthorId : null),
        };

        PastValue ValueOf(Revision edit) => scope.ValueOf(edit.Id, edit.ById, edit.Body ?? "");
    }

    private static bool IsErasedContribution(Revision edit) => edit.Body is "" && CoauthorMark.IsContribution(edit.Id);

    private static Reversal? OfDeletion(UndoScope scope, PostView post, History history)
    {
        var entries = history.Entries.FindAll(entry => entry is { Property: DecisionProperty.Post, Value: not RevisionKind.Edit });
        var values = history
            .Revisions.Where(revision => revision is { Kind: RevisionKind.Delete or RevisionKind.Restore, IsMoveAway: false })
            .Select(revision => scope.ValueOf(revision.Id, revision.ById, FlagOf(revision.Kind == RevisionKind.Delete)))
            .Concat(history.Withdrawals.Select(d => new PastValue(d.Id, d.ById, d.Value, IsRewound: false)))
            .OrderBy(value => value.Row);
        return entries.Count > 0 && Reversal.Of(entries[0].Subject, RevisionKind.Delete, values) is { } undo
            ? undo with
            {
                Entries = entries,
                Current = FlagOf(post.IsDeleted),
            }
            : null;
    }

    /// <summary>Authors have a choice of their own, which is no moderation.</summary>
    private static IEnumerable<Reversal?> OfVersions(UndoScope scope, PostView post, History history)
    {
        foreach (var version in history.Choices.Where(d => d.ById != post.AuthorId && d.Value.Length > 0).GroupBy(d => d.Value[1..]))
        {
            var values = version.Select(d => scope.ValueOf(d.Id, d.ById, d.Value));
            var entries = history.Entries.FindAll(entry => version.Any(d => d.Id == entry.Id));
            if (entries.Count > 0 && Reversal.Of(entries[0].Subject, DecisionProperty.Version, values) is { } undo)
                yield return undo.OrInitially(HiddenVersions.Shows + version.Key) with
                {
                    Entries = entries,
                };
        }
    }

    private static string FlagOf(bool isSet) => isSet ? DecisionProperty.Yes : "";

    private async Task PlanAsync(UndoWork work, List<(PostView Post, Reversal Undo)> all)
    {
        work.Stage = UndoStage.Posts;
        var gone = new List<Guid>();
        foreach (var (post, undo) in all)
        {
            if (undo.Property == DecisionProperty.Version)
            {
                work.Plan.Changes.Add(undo.ToChange());
                if (undo.Grants)
                    work.AddsRights(T["Rewind.Ask.Text"]);
                continue;
            }
            if (undo.Property == RevisionKind.Edit)
                work.Plan.Rows.Add(await posting.PlanEditAsync(post, work.By, undo.Before, work.Reason, CancellationToken.None));
            else
                work.Plan.SetDeleted(post, undo.Before.Length > 0, work.User, work.Reason);
            if (undo is { Property: RevisionKind.Delete, Before.Length: > 0 })
                continue;
            gone.Add(undo.Rows.First);
            // The readers of its new place have never had that text.
            if (undo.Subject != post.Id)
                work.AddsRights(T["Rewind.Ask.Text"]);
        }
        if (gone.Count > 0 && !work.IsAllowed)
            work.Plan.Ask(await readers.OfReturningAsync(all[0].Post.Topic, gone, CancellationToken.None));
    }

    /// <summary>The rows about a post and its copies, oldest first.</summary>
    /// <param name="Entries">Those of the person.</param>
    /// <param name="Choices">All decisions on its versions.</param>
    private sealed record History(List<Decision> Entries, List<Revision> Revisions, List<Decision> Choices, List<Decision> Withdrawals);
}
