namespace Connect.Node.Decisions;

/// <summary>Decisions on what an account can do.</summary>
public static class AccountKinds
{
    public const string Role = "role",
        Refused = "refused",
        Unconfirmed = "unconfirmed",
        Banned = "banned",
        ReadOnly = "read-only",
        AllRemoved = "all-removed",
        Merged = "account-merged",
        Received = "account-received",
        Claimed = "account-claimed";

    /// <summary>Stands for the role of a reader who has chosen it, and who reads less than other readers. It is never stored.</summary>
    public const string Applicant = "applicant";

    internal static IEnumerable<DecisionKind> All =>
        [
            new(Role, Right.GiveRole, Roles)
            {
                Log = d =>
                    d.Author == d.Subject && Roles.IfOwn(d.Value) == Applicant
                        ? Line.About("Log.Application")
                        : Line.About("Log.Role", Line.Word("Role." + d.Value)),
                Undo = Undo.Account,
                Question = role => Line.About("Rewind.Ask.Role", Line.Word("Role." + role)),
            },
            new(Refused, Right.Admit, Values.Ending) { Log = _ => Line.About("Log.Refused"), Undo = Undo.Never },
            new(Unconfirmed, Right.KeepAccount, Values.AnyProhibits)
            {
                Log = d => d.IsEmpty ? Line.Of("Log.AddressAwaitedNoMore") : Line.Of("Log.AddressAwaited"),
                Undo = Undo.Never,
            },
            new(Banned, Right.Ban, Values.Until)
            {
                Log = d => d.IsEmpty ? Line.About("Log.Unbanned") : Line.About("Log.Banned", EndOf(d)),
                Undo = Undo.Account,
                IsUndoneInLog = value => value.Length > 0,
                Question = end => end.Length == 0 ? Line.About("Rewind.Ask.Ban") : Line.About("Rewind.Ask.ShorterBan"),
            },
            new(ReadOnly, Right.Ban, Values.Until)
            {
                Log = d => d.IsEmpty ? Line.About("Log.WritesAgain") : Line.About("Log.ReadOnly", EndOf(d)),
                Undo = Undo.Account,
                Question = _ => Line.About("Rewind.Ask.Restriction"),
            },
            new(AllRemoved, Right.Ban, UntilId)
            {
                Log = d => d.IsEmpty ? Line.About("Log.AllRestored") : Line.About("Log.AllRemoved"),
                Undo = Undo.Account,
                IsUndoneInLog = value => value.Length > 0,
                Question = _ => Line.About("Rewind.Ask.Removal"),
            },
            new(Merged, Right.MergeAccounts, MergedInto)
            {
                Log = d => d.IsEmpty ? Line.About("Log.AccountUnmerged") : Line.About("Log.AccountMerged"),
                Undo = Undo.Plain,
            },
            new(Received, Right.MergeAccounts, Values.Text) { Log = _ => Line.About("Log.AccountReceived"), Undo = Undo.Needless },
            new(Claimed, Right.MergeAccounts, Values.Opening)
            {
                Log = d => d.IsEmpty ? Line.About("Log.AccountClaimedByCode") : Line.About("Log.AccountClaimed"),
                Undo = Undo.Never,
            },
        ];

    private static Values Roles =>
        Values.OneOf("member", Applicant, "reader", "member", "moderator", "administrator") with
        {
            IfOwn = role => role == "reader" ? Applicant : role,
        };

    /// <summary>Each begins with an id in hexadecimal, so they sort by time.</summary>
    private static Values UntilId => new((before, value, _) => Values.OfGain(string.CompareOrdinal(before, value)));

    /// <summary>One account gains what the other loses.</summary>
    private static Values MergedInto => Values.Events(_ => Effect.Both);

    private static object EndOf(Decided decision) => Values.TimeIn(decision.Value) is { } end ? end : decision.Value;
}
