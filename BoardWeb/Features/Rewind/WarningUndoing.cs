using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>Warnings are withdrawn. One that was withdrawn does not return, because only a new warning could replace it.</summary>
internal sealed class WarningUndoing(AccountReader accounts, PersonWarnings warnings) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var (steps, logged) = (new List<UndoStep>(), scope.With(Undo.Warning).ToLookup(entry => entry.Subject));
        foreach (var some in logged.Select(of => of.Key).Chunk(UndoScope.ReadAtOnce))
        foreach (var person in await accounts.FindAsync(some, cancel))
        {
            var lasting = await warnings.OfAsync(scope.User, person, cancel);
            var whyNot = scope.User.May(Right.Ban, person) ? null : T["Rewind.Not.Yours"];
            foreach (var entries in logged[person.Id].GroupBy(d => d.Value.Length == 0 ? DecisionProperty.IdText(d.Id) : d.Value))
            {
                var first = entries.First();
                var current = lasting.Exists(warning => warning.Id == first.Id) ? DecisionProperty.Yes : "";
                var undo = new Reversal(first.Id, StaffProperty.Warned, "", current, null) { Entries = [.. entries] };
                steps.Add(
                    first.Value.Length == 0
                        ? undo.ToStep(work => PlanAsync(work, person, first.Id), whyNot)
                        : UndoStep.Impossible(undo.Entries, T["Rewind.Not.Warning"])
                );
            }
        }
        return steps;
    }

    private Task PlanAsync(UndoWork work, AccountView person, Guid warning)
    {
        work.Calls.Add(() => warnings.WithdrawAsync(work.User, person, warning, CancellationToken.None));
        return Task.CompletedTask;
    }
}
