using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.Node.Tables;

/// <summary>The kinds in <see cref="CoreTables.Restriction"/>, and the schema step that a release needs to enforce each. Rows store
/// the words, so they must not change. They have at most 40 characters.</summary>
public static class RestrictionKind
{
    public const string Bans = AccountKinds.Bans,
        ReadOnly = AccountKinds.ReadOnlyAccounts,
        Versions = PostKinds.HiddenVersions,
        Erasures = "erased drawings, documents and accounts",
        Names = ProfileKinds.Names,
        Writers = ChannelKinds.SomeWriters,
        Tokens = "tokens for other people",
        Calendars = "erasing personal calendar addresses",
        InvitationTexts = "erasing the texts of invitations",
        Merges = AccountKinds.Merges,
        Removals = AccountKinds.Removals,
        MembersOnly = EntryKinds.ClosedBoard,
        SignUp = EntryKinds.Requirements,
        MailHost = "a mail server that was set in the browser",
        SeparateLinks = "sign-in providers with links of their own",
        StaffNotes = PostKinds.StaffNotes,
        ReportCopies = "erasing the copies in open reports (close these first)",
        FilesInBucket = "files in a bucket (first run: connect files move database)",
        LargeFiles = "files above 8 MiB (erase these first)",
        DoubledParts = "files with a piece that two nodes stored (move all files to a bucket and back)",
        UncheckedFiles = "files that a server did not check in time (try again)",
        Addresses = "a node with a name, IPv6 or NAT (first run there: connect init --address IPV4 --listen IPV4)",
        NameServers = "name servers on the nodes (first replace the delegation, and run: connect dns off)",
        Silence = "a copy that sends nothing (to let it send, run: connect settings unset silent)",
        Copies = "erased copies of texts",
        Traces = "erased sign-ins and invitation labels",
        InvitedAddresses = "erased addresses of unused invitations",
        Events = "erasing events and their answers",
        Rounds = "events and polls that began anew",
        Series = "events that repeat",
        Variants = "dates with their own time or place",
        OwnEdits = "hidden versions of shared posts",
        Clocks = "changes with a time in the future",
        ProgramAccess = CredentialKinds.ProgramAccess;

    /// <summary>An unknown kind needs the newest step. Steps 12 to 18 came with one release.</summary>
    public static int StepOf(string kind) =>
        kind switch
        {
            Bans or ReadOnly or Versions or Erasures or Names or Writers or Tokens or Merges or Removals or MembersOnly => 12,
            MailHost or SeparateLinks => 20,
            Copies or Clocks or ProgramAccess => 19,
            NameServers or Events => 22,
            ReportCopies => 20,
            Calendars or InvitationTexts => 25,
            FilesInBucket or LargeFiles or DoubledParts or UncheckedFiles or Addresses => 21,
            Traces => 22,
            InvitedAddresses or Silence or Rounds or OwnEdits => 23,
            Series => 24,
            Variants => 29,
            _ => DecisionKinds.All.FirstOrDefault(d => d.Restriction == kind && d.Step > 0)?.Step ?? BoardSchema.Steps.Count,
        };
}
