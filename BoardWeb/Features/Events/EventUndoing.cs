using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Events;

/// <summary>How a rewind treats the events of other people: the earlier plan and dates are saved again, and their answers count.</summary>
internal sealed class EventUndoing(PostReader posts) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var steps = new List<UndoStep>();
        var entries = scope.With(Undo.Post).Where(entry => entry.Value == RevisionKind.Edit).ToLookup(entry => entry.Subject);
        foreach (var some in entries.Select(of => of.Key).Chunk(UndoScope.ReadAtOnce))
        foreach (var post in (await posts.FindAsync(some, scope.User, cancel)).Values)
        {
            if (post.IsErased || post.DetailOf<PostEvent>() is not { } present)
                continue;
            var rows = await scope.Database.ReadAsync(c => EventTable.History(c, post.Id), cancel);
            var rounds = await scope.Database.ReadAsync(c => AnswerRounds.OfEvents.Read(c, [post.Id]), cancel);
            DateTimeOffset? restored = null;
            var isPlanUndone = false;
            if (Reversal.Of(post.Id, "event", rows.Select(row => scope.ValueOf(row.Id, row.By, TextOf(row, rounds)))) is { } found)
            {
                var undo = found with { Entries = [.. entries[post.Id]] };
                var kept = rows.TakeWhile(row => row.Id != undo.Rows.First).LastOrDefault();
                var (earlier, back) = (kept?.Plan ?? present.Plan.AsRemoved(), AnswerRounds.StartToRestore(rounds, kept?.Id));
                var step = StepOf(post, undo, work => PlanAsync(work, post, earlier, back, undo.Rows.First));
                steps.Add(step);
                isPlanUndone = step.State == UndoState.Possible;
                restored = isPlanUndone ? back : null;
            }
            // The cancelled dates of a removed event return with it.
            var changes = await scope.Database.ReadAsync(c => SeriesTables.Changes(c, [post.Id], restored), cancel);
            steps.AddRange(changes.GroupBy(row => row.Day).Select(day => StepOf(scope, post, day, entries[post.Id])).OfType<UndoStep>());
            var variants = await scope.Database.ReadAsync(c => VariantTable.History(c, [post.Id], restored), cancel);
            foreach (var same in variants.GroupBy(row => row.Variant.Key))
                if (StepOf(scope, post, [.. same], entries[post.Id], isPlanUndone) is { } undone)
                    steps.Add(undone);
        }
        return steps;
    }

    /// <summary>The same plan is another event if it began anew, without its answers and cancelled dates.</summary>
    private static string TextOf(StoredEvent row, List<AnswerRound> rounds)
    {
        var start = AnswerRounds.StartOf(rounds.Where(round => RowOrder.IsAfter(row.Id, round.Id)));
        return row.Plan.IsShown ? $"{EventTable.TextOf(row.Plan)} {start:O}" : "";
    }

    /// <summary>A move copies only the latest row, so what was before it is unknown.</summary>
    private static UndoStep StepOf(PostView post, Reversal undo, Func<UndoWork, Task> plan)
    {
        var isMoved =
            post.State.Deleted is { IsMoveAway: true }
            || (undo.Earlier is null && post.State.Move is { } move && RowOrder.IsAfter(move.Id, undo.Rows.First));
        var step = undo.ToStep(plan, isMoved ? T["Events.NotRewound"] : null);
        return step with { Note = step.Note ?? T["Events.Rewound"] };
    }

    /// <summary>For the changes of one date; null if the rewind covers none of them.</summary>
    private static UndoStep? StepOf(UndoScope scope, PostView post, IGrouping<DateOnly, DateChange> changes, IEnumerable<Decision> entries)
    {
        var values = changes.Select(row => scope.ValueOf(row.Id, row.By, row.IsCancelled ? EventPlan.Cancelled : ""));
        if (Reversal.Of(post.Id, $"event {Repetition.TextOf(changes.Key)}", values) is not { } found)
            return null;
        var undo = found with { Entries = [.. entries] };
        return StepOf(post, undo, Plan);

        Task Plan(UndoWork work)
        {
            work.Stage = UndoStage.Posts;
            work.Plan.Rows.Add(next => EventWriter.Rows(next, post, work.By, changes.Key, undo.Before == EventPlan.Cancelled));
            return Task.CompletedTask;
        }
    }

    /// <summary>For the rows of one variant; null if the rewind covers none of them.</summary>
    private static UndoStep? StepOf(UndoScope scope, PostView post, List<StoredVariant> rows, IEnumerable<Decision> entries, bool withPlan)
    {
        var key = rows[0].Variant.Key;
        var values = rows.Select(row => scope.ValueOf(row.Id, row.By, TextOf(row.Variant)));
        var name = $"event {(key.IsPast ? VariantTable.Before : VariantTable.OneDate)} {Repetition.TextOf(key.Day)}";
        // If the changed plan stays, the past dates must go on differing from it.
        if (Reversal.Of(post.Id, name, values) is not { } found || (key.IsPast && !withPlan && found.Before.Length == 0))
            return null;
        var earlier = rows.TakeWhile(row => row.Id != found.Rows.First).LastOrDefault()?.Variant ?? VariantTable.EndOf(key);
        return StepOf(post, found with { Entries = [.. entries] }, RestoreAsync);

        async Task RestoreAsync(UndoWork work)
        {
            work.Stage = UndoStage.Posts;
            work.Plan.Rows.Add(next => EventWriter.Rows(next, post, work.By, [earlier]));
            if (earlier.Place is not null && !work.IsAllowed)
                await work.Plan.BringsBackAsync(post.Topic, found.Rows.First, CancellationToken.None);
        }
    }

    private static string TextOf(DateVariant variant) =>
        (variant.Times is { } times ? EventTable.TextOf(times) : "") + (variant.Place is { } place ? $" at {place}" : "");

    /// <param name="round">A result of <see cref="AnswerRounds.StartToRestore"/>.</param>
    /// <param name="gone">The row that replaced the earlier plan.</param>
    private static async Task PlanAsync(UndoWork work, PostView post, EventPlan earlier, DateTimeOffset? round, Guid gone)
    {
        work.Stage = UndoStage.Posts;
        work.Plan.Rows.Add(next =>
            [
                .. round is null ? [] : AnswerRounds.OfEvents.Rows(next, post.Id, work.By, round),
                .. EventWriter.Rows(next, post, work.By, earlier),
            ]
        );
        if (earlier.IsShown && !work.IsAllowed)
            await work.Plan.BringsBackAsync(post.Topic, gone, CancellationToken.None);
    }
}
