using Connect.Node.Decisions;
using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// Who is in a group. The group itself consists of decisions.
public static partial class CoreTables
{
    public static readonly Table GroupMember = new()
    {
        Name = "group_member",
        Step = 16,
        Columns = [Id("group_id"), Id("account_id"), Flag("present"), Id("author_id")],
        Key = ["group_id", "account_id"],
        Owner = "account_id",
        Needs = (Right.RunGroup, "group_id"),
        Place = Place.Board,
        Export = new("groupMember"),
        Erasure = [],
        Move = Move.Stays,
        Followed = ["group_id", "account_id", "present"],
        Grants = "x.present",
    };
}
