using System.Data.Common;
using Connect.Node.Database;
using Dapper;

namespace Connect.Node.Tables;

/// <summary>The kinds in <see cref="CoreTables.Restriction"/>, and the schema step that a release needs to enforce each. Rows store
/// the words, so they must not change. They have at most 40 characters.</summary>
public static class RestrictionKind
{
    public const string Bans = "bans",
        ReadOnly = "read-only accounts",
        Versions = "hidden versions of posts",
        Erasures = "erased drawings, documents and accounts",
        Names = "changed names",
        Writers = "channels in which only some can write",
        Tokens = "tokens for other people",
        Calendars = "erasing personal calendar addresses",
        InvitationTexts = "erasing the texts of invitations",
        Merges = "merged accounts",
        Removals = "removals of all posts",
        MembersOnly = "a board for members only",
        SignUp = "sign-up requirements and blocked names",
        MailHost = "a mail server that was set in the browser",
        SeparateLinks = "sign-in providers with links of their own",
        StaffNotes = "notes for staff",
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
        ProgramAccess = "limits of programs and tokens";

    /// <summary>Far more than there are, so that none is left out.</summary>
    private const int MaxKinds = 100;

    /// <summary>The kinds that a release must enforce on this server. <see cref="ReportCopies"/> has no row: earlier releases never read
    /// the copies and only fail to erase them, so it ends with the last copy.</summary>
    public static List<string> UsedOn(DbConnection connection)
    {
        var kinds = connection.Query<string>($"SELECT DISTINCT kind FROM {CoreTables.Restriction} ORDER BY kind LIMIT {MaxKinds}").AsList();
        const string HasTable = "SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = 'report_copy'";
        if (connection.Query<int>(HasTable).Any() && connection.Query<int>("SELECT 1 FROM report_copy WHERE reason <> '' LIMIT 1").Any())
            kinds.Add(ReportCopies);
        return kinds;
    }

    /// <summary>The kinds for files that earlier releases cannot send. They have no rows, and take long to find on a large board.</summary>
    public static List<string> OfFilesOn(DbConnection connection)
    {
        List<string> kinds = [];
        if (!ContentPlaces.Exist(connection))
            return kinds;
        if (ContentPlaces.AreNeeded(connection))
            kinds.Add(FilesInBucket);
        if (ContentPlaces.HaveLargeFiles(connection))
            kinds.Add(LargeFiles);
        if (ContentPlaces.HaveDoubledParts(connection))
            kinds.Add(DoubledParts);
        return kinds;
    }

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
            _ => BoardSchema.Steps.Count,
        };

    /// <summary>The end of a sentence about a release, after "does" or "may"; null if it enforces all these kinds.</summary>
    /// <param name="step">Its last schema step.</param>
    public static string? Loss(IEnumerable<string> used, int step) =>
        used.Where(kind => StepOf(kind) > step).Distinct().ToList() is { Count: > 0 } kinds
            ? $"not enforce these restrictions, which the board has used: {string.Join(", ", kinds.Select(ForOperators))}"
            : null;

    /// <summary>Some kinds have more causes than their stored words name.</summary>
    private static string ForOperators(string kind) =>
        kind switch
        {
            Versions => "who may read earlier versions of posts (after a moderator's edit, a change of readers or a hidden version)",
            Erasures => "erasures (of a drawing, a document, a ride or an account)",
            StaffNotes => "notes for staff or disputed posts",
            Traces => "erased traces of closed accounts (such as sign-ins, invitation labels and edits of shared posts)",
            Variants => "dates with their own time or place (also the past dates of a series that was changed or cancelled)",
            _ => kind,
        };
}
