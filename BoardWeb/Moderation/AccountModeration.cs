using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Moderation;

/// <summary>Changes the role and the standing of accounts. Repeating a call changes nothing.</summary>
public sealed class AccountModeration(DecisionWriter decisions, SignUpRules signUp, TimeProvider time)
{
    /// <summary>Tells an applicant that they are a member now. A higher role has a notification of its own.</summary>
    public static readonly NoticeKind Admitted = new("admitted", () => T["YourAccount"], () => T["NotifiedAdmitted"], (_, _) => "/")
    {
        CallsBack = true,
    };

    public async Task<Outcome> GiveRoleAsync(ClaimsPrincipal user, AccountView account, string? role, string? reason)
    {
        if (Invalid("role", Roles.All.Contains(role) ? null : T["RoleUnknown", string.Join(", ", Roles.All)], reason) is { } invalid)
            return invalid;
        if (!user.May(Right.GiveRole, account))
            return Refusal.Forbidden(T["RoleNotAllowed"]);
        // No refusal, because programs rely on the call being accepted. Its answer says that nothing was decided.
        if (account.IsClosed && Standings.RoleHas(role, Right.Ban))
            return await decisions.SaveAsync(user, reason, []);
        var isDemotion = account.Role == Roles.Administrator && role != account.Role;
        if (isDemotion && await decisions.LocksOutAsync(user, account.Id, CancellationToken.None))
            return Refusal.Forbidden(T["BanLocksOut"]);
        var admits = role == Roles.Member && Standings.Of(account, time.GetUtcNow()) is Standing.Applicant or Standing.Refused;
        var changes = DecisionWriter.Text(account.Id, DecisionProperty.Role, account.Role, role);
        return await decisions.SaveAsync(user, reason, changes, admits ? next => Welcome(next, account) : null);
    }

    /// <param name="until">Null lifts the ban.</param>
    public async Task<Outcome> BanAsync(ClaimsPrincipal user, AccountView account, DateTimeOffset? until, string? reason)
    {
        if (Invalid("until", DecisionWriter.BanFault(until, time.GetUtcNow()), reason) is { } invalid)
            return invalid;
        if (!user.May(Right.Ban, account))
            return Refusal.Forbidden(T["BanNotAllowed"]);
        if (until is not null && await decisions.LocksOutAsync(user, account.Id, CancellationToken.None))
            return Refusal.Forbidden(T["BanLocksOut"]);
        return await decisions.SaveAsync(user, reason, until == account.BlockedUntil ? [] : [DecisionWriter.Ban(account, until)]);
    }

    /// <summary>Takes away only the right to write.</summary>
    /// <param name="until">Null gives it back.</param>
    public async Task<Outcome> MakeReadOnlyAsync(ClaimsPrincipal user, AccountView account, DateTimeOffset? until, string? reason)
    {
        var fault = DecisionWriter.BanFault(until, time.GetUtcNow()) is null ? null : "The end must be within the next ten years.";
        var change = DecisionWriter.Ban(account, until) with { Property = DecisionProperty.ReadOnly };
        return Invalid("until", fault, reason)
            ?? (user.May(Right.Ban, account) ? null : Refusal.Forbidden(T["ReadOnlyNotAllowed"]))
            ?? await decisions.SaveAsync(user, reason, until == account.ReadOnlyUntil ? [] : [change]);
    }

    /// <summary>Approves or refuses an applicant. A refused one can be approved later.</summary>
    public async Task<Outcome> AdmitAsync(ClaimsPrincipal user, AccountView account, bool? approved, string? reason)
    {
        if (!user.May(Right.Admit))
            return Refusal.Forbidden(T["Selection.OnlyModerators"]);
        if (Invalid("approved", approved is null ? "Use true or false." : null, reason) is { } invalid)
            return invalid;
        var standing = Standings.Of(account, time.GetUtcNow());
        if (approved == true ? standing.IsMember() : standing == Standing.Refused)
            return await decisions.SaveAsync(user, reason, []);
        if (standing is not (Standing.Applicant or Standing.Refused))
            return Refusal.Conflict(T["NoApplicant", Standings.NameOf(standing)]);
        if (approved == true && signUp.NeedsAddress && account.State.Text(AccountProperty.Unconfirmed) is not null)
            return Refusal.Conflict(T["Entry.NotConfirmedYet"]);
        var (property, value) = approved == true ? (DecisionProperty.Role, Roles.Member) : (DecisionProperty.Refused, DecisionProperty.Yes);
        Change[] changes = [new(account.Id, property, value)];
        return await decisions.SaveAsync(user, reason, changes, approved == true ? next => Welcome(next, account) : null);
    }

    private static NewRow[] Welcome(Func<Guid> next, AccountView account)
    {
        var id = next();
        return [Admitted.For(id, account.Id, id)];
    }

    private static Refusal? Invalid(string field, string? fault, string? reason) =>
        Refusal.OfFields((field, fault), ("reason", PostRules.Reason(reason)));
}
