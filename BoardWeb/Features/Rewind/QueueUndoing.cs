using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>Reviews and closed reports return to the queue, as <see cref="DecisionUndoing"/> does it.</summary>
internal sealed class QueueUndoing(DecisionUndoing undoing, Reports reports, PostReader posts) : IUndoRule
{
    /// <summary>The number of changes in one plan.</summary>
    private const int AtOnce = 25;

    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var entries = scope.With(Undo.Queue);
        var ofMoves = await OfMovesAsync(entries.FindAll(entry => entry.Property == DecisionProperty.Handled), scope, cancel);
        var steps = await DisputedReviews.ExamineAsync(scope, entries.Where(entry => entry.Property == DecisionProperty.Review), cancel);
        steps.AddRange(ofMoves.Select(entry => UndoStep.OfRecords([entry])));
        var all = await scope.ReverseAsync(entries.Except(steps.SelectMany(step => step.Entries)), cancel);
        // The first review of a post holds it, or makes it a note for staff. Undoing that would publish it.
        var isFirst = all.ToLookup(undo => undo is { Property: DecisionProperty.Review, Earlier: null, Current: not Approval.Approved });
        foreach (var undo in isFirst[true])
            steps.Add(UndoStep.Impossible(undo.Entries, T["Rewind.Not.Created"]) with { Target = undo.Target });
        foreach (var some in isFirst[false].Chunk(AtOnce))
        {
            var final = await undoing.FinalAmongAsync(some.Select(undo => undo.Entries[^1]), cancel);
            var stays = some.ToLookup(undo => final.Contains(undo.Entries[^1].Id));
            Func<UndoWork, Task> plan = work => PlanAsync(work, stays[false].Where(undo => undo.State == UndoState.Possible));
            steps.AddRange(stays[false].Select(undo => undo.ToStep(plan)));
            steps.AddRange(stays[true].Select(undo => undo.ToStep(plan, T["ReportStaysClosed"])));
        }
        return steps;
    }

    /// <summary>A move closes the reports of a post, and gives open ones to its copy.</summary>
    private async Task<List<Decision>> OfMovesAsync(List<Decision> closings, UndoScope scope, CancellationToken cancel)
    {
        var found = new List<Decision>();
        foreach (var some in closings.Chunk(UndoScope.ReadAtOnce))
        {
            var reported = await reports.PostsOfAsync(some.Select(entry => entry.Subject), cancel);
            var views = await posts.FindAsync([.. reported.Values.Distinct()], scope.User, cancel);
            found.AddRange(
                some.Where(entry =>
                    views.GetValueOrDefault(reported.GetValueOrDefault(entry.Subject))?.State.Deletion is { IsMoveAway: true } move
                    && RowOrder.IsAfter(entry.Id, move.Id)
                    && UndoScope.AreOfOneWrite(entry.Id, move.Id)
                )
            );
        }
        return found;
    }

    private async Task PlanAsync(UndoWork work, IEnumerable<Reversal> all)
    {
        work.Stage = UndoStage.Posts;
        var current = all.Select(undo => (undo.Entries[^1], undo.Earlier));
        await undoing.PlanAsync(work.Plan, work.User, [.. current], work.Reason, CancellationToken.None);
    }
}
