using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Languages;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Accounts;

/// <summary>How far a person belongs to the board. Their role counts only as far as their standing allows.</summary>
public enum Standing
{
    /// <summary>Waits for approval, or must confirm an email address. Reads what guests read, and messages to them.</summary>
    Applicant,

    /// <summary>Was not approved. Reads what guests read, the reason, and their own data.</summary>
    Refused,

    /// <summary>A member to whom the limits for new members apply.</summary>
    Newcomer,

    Member,

    /// <summary>A member who cannot write: for a time, or because of the role <see cref="Roles.Reader"/>.</summary>
    ReadOnly,

    /// <summary>Reads as little as <see cref="Refused"/>. What they handed out does not work during the ban.</summary>
    Banned,

    /// <summary>Has left for good. Nobody can sign in, and what they handed out does not work.</summary>
    Closed,

    /// <summary>Its posts belong to another account. It reads what guests read and its own conversations, and cannot write.</summary>
    Merged,

    /// <summary>A member whom no required provider confirms. Reads as little as <see cref="Refused"/>, and has no session.</summary>
    Suspended,
}

/// <summary>Decides the standing of a person, and what follows from it. It must be the only type that does.</summary>
public static class Standings
{
    /// <param name="isNew">The limits for new members apply. Finding out needs a count of posts. Checks of permissions leave it out,
    /// because newcomers have those of members.</param>
    public static Standing Of(AccountView account, DateTimeOffset now, bool isNew = false)
    {
        if (account.IsClosed)
            return Standing.Closed;
        if (account.BannedUntil > now)
            return Standing.Banned;
        if (RefusalOf(account) is not null)
            return Standing.Refused;
        if (account.MergedInto is not null)
            return Standing.Merged;
        if (IsApplication(account.State[DecisionProperty.Role]))
            return Standing.Applicant;
        if (account.IsSuspended)
            return Standing.Suspended;
        if (account.Role == Roles.Reader || account.ReadOnlyUntil > now)
            return Standing.ReadOnly;
        return isNew ? Standing.Newcomer : Standing.Member;
    }

    /// <summary>The person has signed up, is not refused, and must still confirm an email address.</summary>
    public static bool AwaitsAddress(AccountView account) =>
        account.State.Text(AccountProperty.Unconfirmed) is not null
        && IsApplication(account.State[DecisionProperty.Role])
        && RefusalOf(account) is null;

    /// <summary>The person reads what is for members.</summary>
    public static bool IsMember(this Standing standing) => standing is Standing.Newcomer or Standing.Member or Standing.ReadOnly;

    /// <summary>The person reads no more than guests do, except their own data.</summary>
    public static bool IsExcluded(this Standing standing) => standing is Standing.Suspended || standing.IsExpelled();

    /// <summary>The person is excluded, and no sign-in ends that.</summary>
    public static bool IsExpelled(this Standing standing) => standing is Standing.Refused or Standing.Banned or Standing.Closed;

    /// <summary>The board offers the person's name to others. This uses only what profiles show, so it treats all readers as
    /// applicants.</summary>
    public static bool IsSuggested(AccountView account, DateTimeOffset now) => RoleOf(account, now) != Roles.Reader;

    /// <summary>The role whose permissions the account has now.</summary>
    public static string RoleOf(AccountView account, DateTimeOffset now) => Of(account, now).IsMember() ? account.Role : Roles.Reader;

    /// <summary>The role is one of staff, and has the right on the whole board.</summary>
    public static bool RoleHas(string? role, Right right) =>
        role switch
        {
            Roles.Administrator => (right.Holders & Holders.Staff) != Holders.None,
            Roles.Moderator => right.Holders.HasFlag(Holders.Moderators),
            _ => false,
        };

    /// <summary>Whether what an administrator has set up still works. A ban stops all of it. A demotion stops what has more rights than a
    /// member.</summary>
    /// <param name="program">The role of the program that they have set up; null for other access.</param>
    public static bool Backs(AccountView giver, string? program, DateTimeOffset now) =>
        !Of(giver, now).IsExpelled()
        && (
            program is Roles.Reader or Roles.Member || giver.Role == Roles.Administrator || giver.State[AccountProperty.AccessEnded] is null
        );

    /// <summary>The name in the API.</summary>
    public static string NameOf(Standing standing) => standing == Standing.ReadOnly ? "read-only" : standing.ToString().ToLowerInvariant();

    /// <summary>Why the account cannot write, as a message for its user; null if it can.</summary>
    public static string? WhyNotWrite(AccountView account, DateTimeOffset now) =>
        Of(account, now) switch
        {
            Standing.Banned when account.IsBannedForGood => WithReason(T["BannedForGood"], account.Ban),
            Standing.Banned when account.Ban is { Reason: { Length: > 0 } reason } => T[
                "BannedBecause",
                Times.Format(account.BannedUntil!.Value),
                reason
            ],
            Standing.Banned => T["Banned", Times.Format(account.BannedUntil!.Value)],
            Standing.Closed => T["Closing.IsClosed"],
            Standing.Suspended => T["Ours.Suspended"],
            Standing.Merged => T["MergedAccountReads", account.MergedInto!.Name],
            Standing.Refused => WithReason(T["NotApproved"], RefusalOf(account)),
            Standing.Applicant when AwaitsAddress(account) => T["Entry.WaitsForAddress"],
            Standing.Applicant => T["WaitsForApproval"],
            Standing.ReadOnly when account.Role == Roles.Reader => T["ReadsOnly"],
            Standing.ReadOnly => WithReason(
                T["ReadsOnlyUntil", Times.Format(account.ReadOnlyUntil!.Value)],
                account.State[DecisionProperty.ReadOnly]
            ),
            _ => null,
        };

    /// <summary>An application is stored as the role of a reader who chose it.</summary>
    internal static bool IsApplication(Decision? role) => role is { Value: Roles.Reader } && role.ById == role.Subject;

    internal static Decision? RefusalOf(AccountView account)
    {
        var role = account.State[DecisionProperty.Role];
        if (account.State[DecisionProperty.Refused] is { } refusal && !RowOrder.IsAfter(role?.Id ?? Guid.Empty, refusal.Id))
            return refusal;
        // Several nodes can make somebody an applicant again.
        if (IsApplication(role))
            return null;
        // Releases before schema step 12 refuse an applicant by confirming the role of a reader.
        return account.RoleHistory is [var first, _, ..] all && IsApplication(first) && all.All(d => d.Value == Roles.Reader) ? role : null;
    }

    private static string WithReason(string text, Decision? decision) =>
        decision is { Reason: { Length: > 0 } reason } ? T["WithReason", text, reason] : text;
}
