using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>How a rewind treats the polls of other people: the earlier wording or closing time is saved again. The votes for that wording
/// then count again.</summary>
internal sealed class PollUndoing(PostReader posts, TimeProvider time) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var steps = new List<UndoStep>();
        var entries = scope.With(Undo.Post).Where(entry => entry.Value == RevisionKind.Edit).ToLookup(entry => entry.Subject);
        foreach (var some in entries.Select(of => of.Key).Chunk(UndoScope.ReadAtOnce))
        foreach (
            var post in (await posts.Uncounted.FindAsync(some, scope.User, cancel)).Values.Where(p =>
                !p.IsErased && Poll.LastOf(p) is not null
            )
        )
        {
            var rows = await scope.Database.ReadAsync(c => PollTable.History(c, post.Id), cancel);
            var rounds = await scope.Database.ReadAsync(c => AnswerRounds.OfPolls.Read(c, [post.Id]), cancel);
            foreach (var kind in rows.Where(row => !PollTable.IsTotals(row)).GroupBy(PollTable.IsClosing))
            {
                var values = kind.Select(row => scope.ValueOf(row.Id, row.IdIn("author_id"), StateOf(row)));
                if (Reversal.Of(post.Id, kind.Key ? "poll-closing" : "poll", values) is not { } found)
                    continue;
                var (undo, earlier) = (found with { Entries = [.. entries[post.Id]] }, kind.TakeWhile(r => r.Id != found.Rows.First));
                // A move copies only the latest rows, and a new wording would replace an imported result.
                var isCopy = post.State.Move is { } move && RowOrder.IsAfter(move.Id, undo.Rows.First);
                var isMoved = post.State.Deleted is { IsMoveAway: true } || (isCopy && undo.Earlier is null && !kind.Key);
                var whyNot = isMoved || rows.Exists(PollTable.IsTotals) ? T["Rewind.Not.Poll"] : null;
                var kept = earlier.LastOrDefault();
                var round = kind.Key ? null : AnswerRounds.StartToRestore(rounds, kept?.Id);
                // Only another closing time, or the return of earlier votes, could open a secret poll again.
                var (poll, now) = (Poll.LastOf(post)!, time.GetUtcNow());
                var mayOpen = kind.Key || (round is not null && !poll.IsClosedAt(now));
                if (poll.IsSecret && mayOpen && (poll.IsClosedAt(now) || PollTable.WasEverClosed(rows, now)))
                    whyNot ??= T["Polls.StaysClosed"];
                var step = undo.ToStep(work => PlanAsync(work, post, kind.Key, kept, round, undo.Rows.First), whyNot);
                steps.Add(step with { Note = step.Note ?? (kind.Key ? T["Rewind.PollEnd"] : T["Rewind.Poll"]) });
            }
        }
        return steps;
    }

    /// <summary>Empty for no poll, and for no closing time.</summary>
    private static string StateOf(NewRow row) =>
        row["question"] is null && $"{row["closes_at"]}" == "0" ? "" : JsonSerializer.Serialize(row.Values[3..]);

    /// <param name="round">A result of <see cref="AnswerRounds.StartToRestore"/>.</param>
    /// <param name="earlier">Null if the poll had no such row.</param>
    /// <param name="gone">The row that replaced it.</param>
    private static async Task PlanAsync(UndoWork work, PostView post, bool isClosing, NewRow? earlier, DateTimeOffset? round, Guid gone)
    {
        work.Stage = UndoStage.Posts;
        var by = work.By;
        earlier ??= isClosing
            ? PollTable.ClosingRow(Guid.Empty, post.Id, by, null)
            : PollTable.WordingRow(Guid.Empty, post.Id, by, new("", [], false, 0, Poll.LastOf(post)!.IsSecret));
        object?[] values = [post.Id, by, .. earlier.Values[2..]];
        work.Plan.Rows.Add(next =>
            [
                .. round is null ? [] : AnswerRounds.OfPolls.Rows(next, post.Id, by, round),
                new NewRow(next(), CoreTables.Poll, values),
                .. PostPermissions.Logged(next, post, by, RevisionKind.Edit, PollWriter.Changed),
            ]
        );
        if (!isClosing && !work.IsAllowed)
            await work.Plan.BringsBackAsync(post.Topic, gone, CancellationToken.None);
    }
}
