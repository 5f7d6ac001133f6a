using Connect.Node.Decisions;
using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// What staff know about members.
public static partial class CoreTables
{
    /// <summary>The longest note about a person, in characters.</summary>
    public const int MaxPersonNote = 4000;

    public static readonly Table LastVisit = new()
    {
        Name = "last_visit",
        Step = 20,
        Columns = [Id("account_id"), Number("visited_at", long.MaxValue)],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = ["account_id"],
        ChangedAt = "visited_at",
        Grants = Table.Never,
    };

    /// <summary>No decision, because the log and exports would show it to a moderator whom it is about.</summary>
    public static readonly Table PersonNote = new()
    {
        Name = "person_note",
        Step = 20,
        Columns = [Id("account_id"), Id("note_id"), Id("author_id"), Text("body", MaxPersonNote).Words()],
        Key = ["account_id", "note_id"],
        Owner = "account_id",
        Needs = (Right.NotePerson, null),
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };
}
