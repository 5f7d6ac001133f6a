using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>Roles, bans, the right to write, and removals. The user's own account and access stay, so an administrator is left.</summary>
internal sealed class AccountUndoing(AccountReader accounts, DecisionWriter decisions, TimeProvider time) : IUndoRule
{
    /// <summary>A <see cref="Removal"/> with three ids. The writer adds later posts to a shorter one.</summary>
    private const int FullRemoval = 96;

    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var steps = new List<UndoStep>();
        var found = (await scope.ReverseAsync(scope.With(Undo.Account), cancel)).Select(Normalized).ToLookup(undo => undo.Subject);
        foreach (var some in found.Select(of => of.Key).Chunk(UndoScope.ReadAtOnce))
        foreach (var account in await accounts.FindAsync(some, cancel))
        {
            var whyNot = await WhyNotAsync(scope, account, cancel);
            // The role on its own, so that a demotion does not wait for the stage in which a ban is lifted.
            var isRole = found[account.Id].ToLookup(undo => undo.Property == DecisionProperty.Role);
            foreach (var role in isRole[true])
                steps.Add(await OfRoleAsync(scope, account, role, whyNot, cancel));
            Func<UndoWork, Task> plan = work => PlanAsync(work, account, isRole[false].Where(undo => undo.State == UndoState.Possible));
            steps.AddRange(isRole[false].Select(undo => undo.ToStep(plan, whyNot)));
        }
        return steps;
    }

    private static async Task<UndoStep> OfRoleAsync(
        UndoScope scope,
        AccountView account,
        Reversal undo,
        string? whyNot,
        CancellationToken cancel
    )
    {
        var history = await scope.Database.ReadAsync(
            c => scope.Decisions.History(c, [account.Id], DecisionProperty.Role, DecisionProperty.Refused),
            cancel
        );
        if (Application.After(account, history) is not null)
            undo = undo with { Current = AccountKinds.Applicant };
        if (Application.After(account, history.TakeWhile(d => d.Id != undo.Rows.First)) is not { } application)
            return undo.ToStep(work => PlanAsync(work, account, [undo]), whyNot);
        var step = (undo with { Earlier = AccountKinds.Applicant }).ToStep(RestoreAsync, whyNot);
        var note = application.Refusal is null ? T["Rewind.Applicant"] : T["Rewind.Refused"];
        return step.State == UndoState.Possible ? step with { Note = note } : step;

        Task RestoreAsync(UndoWork work)
        {
            application.Restore(work);
            return Task.CompletedTask;
        }
    }

    private static Task PlanAsync(UndoWork work, AccountView account, IEnumerable<Reversal> all)
    {
        // A removal must follow its ban.
        foreach (var undo in all.OrderBy(undo => undo.Property == Removal.Property))
        {
            var unblocks = account.IsClosed && undo.Property == DecisionProperty.Banned;
            if (undo.Question is { } question)
                work.AddsRights(unblocks ? T["Rewind.Ask.Unblock"] : question.ToText(account.Name));
            work.Plan.Changes.Add(undo.ToChange());
        }
        return Task.CompletedTask;
    }

    private async Task<string?> WhyNotAsync(UndoScope scope, AccountView account, CancellationToken cancel) =>
        !scope.User.May(Right.GiveRole, account)
        || (account.HasByRole(Right.GiveRole) && await decisions.LocksOutAsync(scope.User, account.Id, cancel))
            ? T["Rewind.Not.Yours"]
            : null;

    /// <summary>A ban that has ended is none. A removal that returns does not cover what was written since it was undone.</summary>
    private Reversal Normalized(Reversal undo)
    {
        return undo switch
        {
            { Property: DecisionProperty.Role } => undo.OrInitially(),
            { Property: Removal.Property, Earlier: { Length: > 0 } end } => undo with
            {
                Earlier = (Removal.EndedAt(end, Uuid7.TimeOf(undo.Rows.First)) ?? end).PadRight(FullRemoval, '0'),
            },
            { Property: Removal.Property } => undo,
            _ => undo with { Earlier = IfLasting(undo.Before), Current = IfLasting(undo.Current) },
        };

        string IfLasting(string value) => Values.TimeIn(value) > time.GetUtcNow() ? value : "";
    }
}
