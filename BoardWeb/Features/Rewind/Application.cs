using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing.Undoing;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>The standing of somebody who is not admitted. It is stored as the role of a reader, but a reader is a member.</summary>
/// <param name="Refusal">Null if they wait.</param>
internal sealed record Application(Guid Account, Decision? Refusal)
{
    /// <summary>Null if these decisions make the account a member.</summary>
    /// <param name="history">On its role and its refusal, oldest first.</param>
    public static Application? After(AccountView account, IEnumerable<Decision> history)
    {
        var all = history.ToLookup(decision => decision.Property);
        var then = account with { State = new(all.Select(same => same.Last())), RoleHistory = [.. all[DecisionProperty.Role]] };
        var refusal = Standings.RefusalOf(then);
        return refusal is not null || Standings.IsApplication(then.State[DecisionProperty.Role]) ? new(account.Id, refusal) : null;
    }

    /// <summary>The administrator's decision, and rows that repeat the application and its refusal.</summary>
    public void Restore(UndoWork work)
    {
        work.Plan.Changes.Add(new(Account, DecisionProperty.Role, Roles.Reader));
        Repeat(DecisionProperty.Role, Roles.Reader, Account, "");
        if (Refusal is not null)
            Repeat(DecisionProperty.Refused, DecisionProperty.Yes, work.By, Refusal.Reason);

        void Repeat(string property, string value, Guid by, string reason) =>
            work.Plan.Rows.Add(next => [new NewDecision(IdMarks.Derived(next()), Account, property, value, by, reason)]);
    }
}
