using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing.Gate;

/// <summary>A right that a write needs.</summary>
/// <param name="Subject">What it is needed for; the empty id for the whole board.</param>
/// <param name="Value">The value of the decision, or the kind of the revision.</param>
internal readonly record struct NeededRight(Right Right, Guid Subject = default, string? Value = null);

/// <summary>Finds the rights that the rows of one write need, from the declarations of their tables and kinds. It has no I/O.</summary>
/// <param name="isTopic">Topics share some kinds of decisions with channels and files.</param>
internal sealed class RowRights(Actor actor, IReadOnlyList<NewRow> rows, Func<Guid, bool> isTopic)
{
    /// <summary>They only say what is new for whom. Mentions, moves and the links in emails write some for other accounts.</summary>
    private static readonly Table[] OfNotifications =
    [
        CoreTables.Mention,
        CoreTables.NoticeDate,
        CoreTables.ReadMark,
        CoreTables.ReadCoverage,
        CoreTables.UnreadMark,
        CoreTables.Attention,
        CoreTables.MailChoice,
        CoreTables.MailSubscription,
        CoreTables.DigestChoice,
    ];

    private readonly bool _isMove = rows.Any(row => PropertyOf(row) == DecisionProperty.PostsMoved);

    public IEnumerable<NeededRight> All => rows.Select(Of).OfType<NeededRight>();

    public bool UsesInvitation => Has(InvitationTable.Used, "");

    /// <summary>The tables of the new rows, by id.</summary>
    private ILookup<Guid, Table> Created => field ??= rows.ToLookup(row => row.Id, row => row.Table);

    /// <summary>Null if the row is no decision.</summary>
    public static string? PropertyOf(NewRow row) => row.Table == CoreTables.Decision ? (string?)row["property"] : null;

    /// <summary>The account is the actor's, or they create it.</summary>
    public bool IsOwn(Guid account) =>
        account == actor.Account || account == actor.Claimed || Created[account].Contains(CoreTables.Account);

    /// <summary>The first state of a channel, a topic or a post is a part of creating it.</summary>
    public bool IsNew(Guid subject) =>
        Created[subject].Any(table => table == CoreTables.Channel || table == CoreTables.Topic || table == CoreTables.Post);

    private bool Has(string property, string value) => rows.Any(row => PropertyOf(row) == property && value.Equals(row["value"]));

    private NeededRight? Of(NewRow row)
    {
        var table = row.Table;
        if (HasForeignAuthor(row))
            return new(Right.Import);
        if (table == CoreTables.Decision)
            return OfDecision(row.IdIn("subject_id"), PropertyOf(row)!, (string)row["value"]!, (string)row["reason"]!);
        // A move copies the rows of other authors. Its decision has the right for all of them.
        if (OfNotifications.Contains(table) || (_isMove && (row.IsImported || table == CoreTables.PostRevision)))
            return null;
        if (table == CoreTables.PostRevision)
            return OfRevision(row.IdIn("post_id"), (string)row["kind"]!);
        if (row.IsImported)
            return new(Right.Import);
        // People come and go by themselves. ActingGate decides who gets in.
        if ((table == CoreTables.GroupMember || table == CoreTables.Participant) && IsOwn(row.IdIn("account_id")))
            return row["present"] is true && !UsesInvitation ? new(Right.Contribute) : null;
        // The tokens of collections have no account. The data service has its own audiences.
        if (table == CoreTables.Document && actor.Account is null)
            return null;
        if (table.Needs is { } needs)
        {
            var subject = needs.Subject is null ? Guid.Empty : row.IdIn(needs.Subject);
            return IsNew(subject) ? null : new(needs.Right, subject);
        }
        if (table.Owner == "author_id")
            return new(Right.Contribute);
        var isRecord = table.Place == Place.Internal && table.Grants == Table.Never;
        return table.Owner is null || isRecord ? null : new(Right.KeepAccount, row.IdIn(table.Owner));
    }

    /// <summary>Rights depend on who wrote, deleted, locked or hid something. Only moves and imports keep other authors.</summary>
    private bool HasForeignAuthor(NewRow row)
    {
        var counts =
            row.Table == CoreTables.Post
            || row.Table == CoreTables.Topic
            || row.Table == CoreTables.PostRevision
            || PropertyOf(row) is DecisionProperty.Locked or DecisionProperty.Hidden or DecisionProperty.Title or DecisionProperty.Version;
        return counts && !_isMove && row.IdIn("author_id") is var author && author != actor.Account && author != actor.Real;
    }

    private static NeededRight? OfRevision(Guid post, string kind) =>
        kind switch
        {
            RevisionKind.Edit => new(Right.EditText, post),
            RevisionKind.Delete or RevisionKind.Restore => new(Right.DeletePost, post, kind),
            RevisionKind.Rules => new(Right.ChangeSettings),
            RevisionKind.Move => new(Right.MovePosts),
            RevisionKind.Carry or RevisionKind.Release => null, // they say what the author of a decision has seen
            _ => new(Right.Erase),
        };

    private NeededRight? OfDecision(Guid subject, string property, string value, string reason)
    {
        if (IsPartOfMove(property, value) || IsAboutOwnPlaceInGroup(property, value))
            return null;
        var right = (property, value) switch
        {
            (DecisionProperty.Review, Approval.ForStaff) => Right.WriteStaffNote,
            (DecisionProperty.Post, RevisionKind.Edit) => Right.EditText,
            _ when IsNew(subject) && !NamedPeople.IsProperty(property, NamedPeople.OfModerators) => null,
            (DecisionProperty.Title, _) when !isTopic(subject) => Right.ChangeChannel,
            (DecisionProperty.Hidden, _) when !isTopic(subject) => Right.DeleteFile,
            (DecisionProperty.Erased, Erasure.Account) => Right.CloseAccount,
            (DecisionProperty.Erased, Erasure.Report) => Right.CloseReport,
            (DecisionProperty.Erased, Erasure.File) when reason == DecisionReader.UnusedFile => Right.DeleteFile,
            (DecisionProperty.SignedOut, _) when Has(DecisionProperty.Erased, Erasure.Account) => null,
            (GroupProperty.Members, _) when rows.Any(row => row.Table == CoreTables.GroupMember) => null,
            _ when IsOwn(subject) && IsPersonal(property, value) => Right.KeepAccount,
            _ => DecisionKinds.Of(property)?.Right ?? Right.Operate,
        };
        return right is null ? null : new(right, subject, value);
    }

    /// <summary>Reviews and reports go with their posts, and a merged topic is shown again when posts return.</summary>
    private bool IsPartOfMove(string property, string value) =>
        _isMove
        && (property, value)
            is
                (DecisionProperty.Review or DecisionProperty.Handled, _)
                or
                (DecisionProperty.MergedInto or DecisionProperty.Hidden, "")
                or
                (DecisionProperty.Erased, Erasure.Report);

    /// <summary>Asking to join, withdrawing that, and stepping down as an owner.</summary>
    private bool IsAboutOwnPlaceInGroup(string property, string value) =>
        NamedPeople.AccountOf(value) is { } account
        && account == actor.Account
        && (
            NamedPeople.IsProperty(property, GroupProperty.OfRequests)
            || (NamedPeople.IsProperty(property, GroupProperty.OfOwners) && value[0] == NamedPeople.Removed)
        );

    /// <summary>Applying, ending the wait for an address, removing the picture, and reading the own address.</summary>
    private bool IsPersonal(string property, string value) =>
        (property, value) switch
        {
            (DecisionProperty.Role, Roles.Reader) or (DecisionProperty.Avatar, "") or (StaffProperty.AddressShown, _) => true,
            (DecisionProperty.Role, Roles.Member) => Has(AccountProperty.Unconfirmed, ""),
            _ => false,
        };
}
